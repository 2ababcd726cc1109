using System.Text.RegularExpressions;
using Masterplan.Activities.Tests;

namespace Masterplan.Host.Tests.Floors;

public sealed class FloorsTests
{
    private const string Compatibility = "src/Activities/Compatibility";

    private static readonly SourceMap Sources = new();

    [Theory]
    [InlineData("src/Runtime")]
    [InlineData("src/Activities")]
    [InlineData("src/Host")]
    [InlineData("src/Host/Clusters")]
    public void Folders_refer_only_to_folders_that_are_drawn_below_them(string root)
    {
        var floors = DrawnFloors(root);
        var folders = Sources.Types.Select(type => type.FolderBelow(root)).OfType<string>();
        floors.Keys.ShouldBe(folders.Distinct(), ignoreOrder: true);

        var crossings = (
            from reference in Sources.References
            let user = reference.From.FolderBelow(root)
            let used = reference.To.FolderBelow(root)
            where user is not null && used is not null && user != used
            select (Reference: reference, IsDownward: floors[used] < floors[user]))
            .ToLookup(crossing => crossing.IsDownward, crossing => crossing.Reference);

        crossings[true].ShouldNotBeEmpty();
        crossings[false].ShouldBeEmpty();
    }

    [Theory]
    [InlineData("src/Activities")]
    [InlineData("src/Host/Clusters")]
    public void No_folders_form_a_cycle_at_any_depth(string root)
    {
        var edges = Sources.References
            .Where(reference => reference.From.IsIn(root) && reference.From.Folder != reference.To.Folder)
            .DistinctBy(reference => (reference.From.Folder, reference.To.Folder))
            .ToList();
        edges.ShouldNotBeEmpty();

        // Each edge of a cycle has one before it and one after it.
        while (edges.Find(IsLooseEnd) is { } loose)
            edges.Remove(loose);

        edges.ShouldBeEmpty();

        bool IsLooseEnd(Reference edge) =>
            !edges.Exists(before => before.To.Folder == edge.From.Folder)
            || !edges.Exists(after => after.From.Folder == edge.To.Folder);
    }

    [Fact]
    public void An_internal_type_has_the_namespace_of_its_folder() =>
        Sources.Types
            .Where(type => !type.Definition.IsPublic)
            .Where(type => type.Folder != SourceMap.FolderOf(type.Definition.Namespace))
            .ShouldBeEmpty();

    [Fact]
    public void Our_own_code_does_not_use_what_remains_for_compatibility()
    {
        Sources.Types.ShouldContain(type => type.IsIn(Compatibility));
        Sources.References
            .Where(reference => reference.To.IsIn(Compatibility) && !reference.From.IsIn(Compatibility))
            .ShouldBeEmpty();
    }

    [Fact]
    public void No_project_imports_our_namespaces_for_all_its_files() =>
        Directory.GetDirectories(Repository.PathOf("src"))
            .SelectMany(project => Directory.GetFiles(project, "*.csproj"))
            .SelectMany(File.ReadLines)
            .ShouldNotContain(line => line.Contains("<Using Include=\"Masterplan", StringComparison.Ordinal));

    [Fact]
    public void No_line_is_longer_than_140_characters() =>
        Directory.EnumerateFiles(Repository.PathOf("src"), "*.cs", SearchOption.AllDirectories)
            .Concat(Directory.EnumerateFiles(Repository.PathOf("tools"), "*.cs", SearchOption.AllDirectories))
            .Where(file => !file.Contains("/obj/", StringComparison.Ordinal))
            .SelectMany(file =>
                File.ReadLines(file).Select((line, number) => (line.Length, Place: $"{file}:{number + 1}")))
            .Where(line => line.Length > 140).Select(line => line.Place).ShouldBeEmpty();

    /// <summary>In the drawing, the indented lines below a root are its floors, the highest first.</summary>
    private static Dictionary<string, int> DrawnFloors(string root)
    {
        var lines = File.ReadLines(Repository.PathOf("docs/architecture.md"))
            .SkipWhile(line => line != root)
            .Skip(1)
            .TakeWhile(line => line.StartsWith(' '));

        var folders =
            from line in lines.Reverse().Index()
            from name in Regex.Matches(line.Item, @"[A-Z]\w+")
            select (name.Value, line.Index);
        return folders.ToDictionary();
    }
}
