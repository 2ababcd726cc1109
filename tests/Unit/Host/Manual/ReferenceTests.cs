using System.Text.RegularExpressions;
using Masterplan.Host.Tests.Web;
using Masterplan.Rehearsal.Faults;
using Masterplan.Runtime.Definitions;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Manual;

/// <summary>Holds the manual's reference to the code. UPDATE_GOLDEN=1 rewrites the generated parts.</summary>
public sealed partial class ReferenceTests
{
    private const string Begin = "<!-- Generated from the code. UPDATE_GOLDEN=1 lets ReferenceTests rewrite it. -->\n\n";
    private const string End = "<!-- End of the generated part. -->";

    [Fact]
    public void The_commands_are_current() => ShouldBeInPage("reference/commands.md", CommandReference.Generate());

    [Fact]
    public void The_spec_fields_are_current() => ShouldBeInPage("reference/spec.md", SpecReference.Generate());

    [Fact]
    public void The_operations_are_current() => ShouldBeInPage("reference/operations.md", OperationReference.Generate());

    [Fact]
    public void The_conflicts_are_current() => ShouldBeInPage("reference/conflicts.md", OperationReference.Conflicts());

    [Fact]
    public void The_sizes_are_current() => ShouldBeInPage("reference/sizes.md", SizeReference.Generate());

    [Fact]
    public void The_safeguards_are_current() =>
        ShouldBeInPage("reference/safeguards.md", SafeguardReference.Turns(), SafeguardReference.Operations());

    [Fact]
    public void The_invariants_are_current() => ShouldBeInPage("reference/simulation.md", NameReference.Invariants());

    [Fact]
    public void The_tables_of_the_command_line_are_current() =>
        ShouldBeInPage("reference/command-line.md", ConfirmationReference.Generate(), NameReference.Remedies(), NameReference.Incidents());

    [Fact]
    public async Task The_activities_are_current()
    {
        await using var server = await TestServer.StartWithCloudAsync();
        var activities = server.Services.GetRequiredService<IActivityRegistry>().Descriptors;
        ShouldBeInPage("reference/activities.md", ActivityReference.Generate(activities));
    }

    [Fact]
    public void The_outline_of_the_workflows_is_current() => ShouldBeInPage("../workflows/README.md", WorkflowOutline.Generate());

    [Fact]
    public void The_page_of_settings_lists_exactly_those_that_exist()
    {
        var service = Directory.GetFiles(Repository.PathOf("ops", "systemd"));
        string[] files = [.. Sources(), .. service, Repository.PathOf("docker-compose.yml")];
        var used = files.SelectMany(file => Setting().Matches(File.ReadAllText(file))).Select(WithoutFileSuffix);
        var listed = FirstCells("reference/settings.md").SelectMany(cell => Setting().Matches(cell)).Select(match => match.Value);
        listed.Order().ShouldBe(used.Distinct().Order());
    }

    [Fact]
    public void Every_fault_of_a_rehearsal_is_listed()
    {
        var listed = NamesIn("reference/simulation.md", "Faults");
        listed.ShouldBe(FaultNames.All, ignoreOrder: true);
    }

    [Fact]
    public void Every_invariant_has_its_exact_conditions()
    {
        var listed = NamesIn("../contributing/simulator.md", "Invariants");
        listed.ShouldBe(NameReference.Promises.Select(promise => promise.Id), ignoreOrder: true);
    }

    [Fact]
    public void Every_metric_is_listed()
    {
        var declared = Sources().SelectMany(file => Metric().Matches(File.ReadAllText(file))).Select(match => match.Groups[1].Value);
        var listed = FirstCells("tasks/monitoring.md").Select(cell => UnitSuffix().Replace(cell.Trim('`'), ""));
        listed.Order().ShouldBe(declared.Select(name => name.Replace('.', '_')).Order());
    }

    private static string WithoutFileSuffix(Match setting) => setting.Value.Replace("_FILE", "", StringComparison.Ordinal);

    private static IEnumerable<string> Sources() =>
        Directory.GetFiles(Repository.PathOf("src"), "*.cs", SearchOption.AllDirectories)
            .Where(path => !path.Contains("/obj/", StringComparison.Ordinal));

    private static IEnumerable<string> FirstCells(string page) => FirstCells(File.ReadLines(Repository.PathOf("docs", page)));

    private static IEnumerable<string> FirstCells(IEnumerable<string> lines) =>
        lines.Where(line => line.StartsWith("| `", StringComparison.Ordinal)).Select(line => line.Split('|')[1].Trim());

    private static IEnumerable<string> NamesIn(string page, string heading)
    {
        var section = File.ReadLines(Repository.PathOf("docs", page))
            .SkipWhile(line => line != $"## {heading}")
            .Skip(1)
            .TakeWhile(line => !line.StartsWith('#'));
        return FirstCells(section).SelectMany(cell => cell.Split(", ")).Select(name => name.Trim('`'));
    }

    private static void ShouldBeInPage(string page, params Markdown[] parts) =>
        ShouldBeInPage(page, Array.ConvertAll(parts, part => part.ToString()));

    private static void ShouldBeInPage(string page, params string[] parts)
    {
        var path = Repository.PathOf("docs", page);
        var text = File.ReadAllText(path);
        var pieces = text.Split(Begin);
        pieces.Length.ShouldBe(parts.Length + 1, $"docs/{page} needs a pair of comments for each generated part.");

        var written = pieces.Skip(1).Select(piece => piece[piece.IndexOf(End, StringComparison.Ordinal)..]);
        var current = pieces[0] + string.Concat(parts.Zip(written, (part, rest) => Begin + part + rest));
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
            File.WriteAllText(path, current);
        else
            text.ShouldBe(current, $"docs/{page} is out of date. Run this test with UPDATE_GOLDEN=1.");
    }

    [GeneratedRegex(@"\b(MASTERPLAN|EXOSCALE|EXO|XDG|OTEL)(_[A-Z]+)+\b")]
    private static partial Regex Setting();

    [GeneratedRegex("""Create\w*(?:Gauge|Counter|Histogram)(?:<\w+>)?\(\s*"(masterplan\.[a-z._]+)""")]
    private static partial Regex Metric();

    /// <summary>The exporter appends these to the names in the code.</summary>
    [GeneratedRegex("(_bytes|_seconds)?(_total)?$")]
    private static partial Regex UnitSuffix();
}
