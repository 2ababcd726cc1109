using System.Text.RegularExpressions;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Layers;

public sealed class LayersTests
{
    private const string Compatibility = "src/Activities/Workflows/Compatibility";

    private static readonly SourceMap Sources = new();

    public static TheoryData<string> Projects => [.. LayerOrder.Projects];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Folders_refer_only_to_the_layers_below_them(string project)
    {
        var heights = LayerOrder.Of(project);
        var layers = Sources.Types.Where(type => type.IsBelow(project))
            .Select(type => type.Folder)
            .Distinct()
            .ToDictionary(folder => folder, LayerOrder.Around);
        heights.Keys.ShouldBe(layers.Values.Distinct(), ignoreOrder: true);

        var crossings = (
            from reference in Sources.References
            let user = layers.GetValueOrDefault(reference.From.Folder)
            let used = layers.GetValueOrDefault(reference.To.Folder)
            where user is not null && used is not null && user != used
            select (Reference: reference, IsDownward: heights[used] < heights[user]))
            .ToLookup(crossing => crossing.IsDownward, crossing => crossing.Reference);

        crossings[true].ShouldNotBeEmpty();
        crossings[false].ShouldBeEmpty();
    }

    [Fact]
    public void Operations_know_neither_the_command_line_nor_the_pages()
    {
        using var module = UsedTypes.Read("Masterplan.Operations");
        var libraries = module.AssemblyReferences.Select(library => library.Name).ToList();

        libraries.ShouldContain("Masterplan.Activities");
        libraries.ShouldNotContain(name => Regex.IsMatch(name, "CommandLine|Spectre|Razor|AspNetCore.Components"));
    }

    [Fact]
    public void The_architecture_page_has_a_line_for_each_top_folder()
    {
        var page = File.ReadAllText(Repository.PathOf("contributing/architecture.md"));
        var projects = Sources.Types.Select(type => type.Folder.Split('/')).GroupBy(parts => parts[1]);

        foreach (var project in projects)
        {
            var folders = project.Where(parts => parts.Length > 2).Select(parts => parts[2]).Distinct().ToList();
            var section = page.Split($"### `src/{project.Key}`")[1].Split("\n#")[0];
            var rows = Regex.Matches(section, @"^\| `(\w+)` \|", RegexOptions.Multiline).Select(row => row.Groups[1].Value);

            rows.ShouldBe(folders, ignoreOrder: true, project.Key);
            folders.Count.ShouldBeLessThanOrEqualTo(15, project.Key);
        }
    }

    [Fact]
    public void The_files_that_the_architecture_page_names_exist()
    {
        var page = File.ReadAllText(Repository.PathOf("contributing/architecture.md"));
        var paths = Regex.Matches(page, @"`(\w+/[\w/-]+\.(cs|json))`").Select(path => path.Groups[1].Value).ToList();

        paths.ShouldNotBeEmpty();
        paths.Where(path => !File.Exists(Repository.PathOf(path)) && !File.Exists(Repository.PathOf("src", path))).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("src/Activities")]
    [InlineData("src/Operations")]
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
    public void Our_own_code_does_not_use_what_remains_for_compatibility()
    {
        Sources.Types.ShouldContain(type => type.IsIn(Compatibility));
        Sources.References
            .Where(reference => reference.To.IsIn(Compatibility) && !reference.From.IsIn(Compatibility))
            .ShouldBeEmpty();
    }

    [Fact]
    public void Only_one_type_builds_the_paths_of_the_Kubernetes_API() =>
        Sources.Types
            .Where(type => type.IsIn("src/Activities") && Regex.IsMatch(type.Code, "\"/apis?[/\"](?!v1/query)|/namespaces/{|Selector={|%3D"))
            .Select(type => type.Definition.Name)
            .Distinct()
            .ShouldBe(["ApiPath", "Selection"], ignoreOrder: true, "Selection names keys of etcd, and /api/v1/query is Prometheus'.");

    [Fact]
    public void No_project_imports_our_namespaces_for_all_its_files() =>
        Directory.GetDirectories(Repository.PathOf("src"))
            .SelectMany(project => Directory.GetFiles(project, "*.csproj"))
            .Append(Repository.PathOf("src/Program.props"))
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
}
