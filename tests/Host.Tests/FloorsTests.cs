using ArchUnitNET.Loader;
using Masterplan.Activities.Tests;
using Masterplan.Host.Setup;
using static ArchUnitNET.Fluent.ArchRuleDefinition;

namespace Masterplan.Host.Tests;

public sealed class FloorsTests
{
    private static readonly ArchUnitNET.Domain.Architecture Architecture = new ArchLoader()
        .LoadAssemblies(typeof(Runtime.Authoring.Activity).Assembly, typeof(Activities.Steps.DurableActivity).Assembly, typeof(DataFolder).Assembly)
        .Build();

    [Theory]
    [InlineData("Runtime")]
    [InlineData("Activities")]
    [InlineData("Host")]
    public void Rooms_refer_only_to_rooms_below_them(string project)
    {
        var rooms = Rooms(project);
        rooms.ShouldBe(Architecture.Types.Select(t => t.FullName.Split('.')).Where(n => n.Length > 3 && n[0] == "Masterplan" && n[1] == project).Select(n => n[2]).Distinct(), ignoreOrder: true);
        for (var floor = 0; floor < rooms.Length - 1; floor++)
        {
            var above = $@"^Masterplan\.{project}\.({string.Join('|', rooms[(floor + 1)..])})(\.|$)";
            var rule = Types().That().ResideInNamespaceMatching($@"^Masterplan\.{project}\.{rooms[floor]}(\.|$)")
                .Should().NotDependOnAny(Types().That().ResideInNamespaceMatching(above));
            rule.Evaluate(Architecture).Where(r => !r.Passed).Select(r => r.Description).ShouldBeEmpty();
        }
    }

    [Fact]
    public void No_line_is_longer_than_140_characters() =>
        Directory.EnumerateFiles(Repository.PathOf("src"), "*.cs", SearchOption.AllDirectories)
            .Concat(Directory.EnumerateFiles(Repository.PathOf("tools"), "*.cs", SearchOption.AllDirectories))
            .Where(file => !file.Contains("/obj/", StringComparison.Ordinal))
            .SelectMany(file => File.ReadLines(file).Select((line, number) => (line.Length, Place: $"{file}:{number + 1}")))
            .Where(line => line.Length > 140).Select(line => line.Place).ShouldBeEmpty();

    /// <summary>The order that the architecture's page promises.</summary>
    private static string[] Rooms(string project) =>
        File.ReadLines(Path.Combine(Repository.Root, "docs/architecture.md")).Single(l => l.StartsWith($"| `{project}` |", StringComparison.Ordinal)).Split('|')[2].Split(',', StringSplitOptions.TrimEntries);
}
