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
    public void The_commands_are_current() => ShouldBeInPage(CommandReference.Generate(), "reference/commands.md");

    [Fact]
    public void The_spec_fields_are_current() => ShouldBeInPage(SpecReference.Generate(), "reference/spec.md");

    [Fact]
    public void The_operations_are_current() => ShouldBeInPage(OperationReference.Generate(), "reference/operations.md");

    [Fact]
    public void The_conflicts_are_current() => ShouldBeInPage(OperationReference.Conflicts(), "reference/conflicts.md");

    [Fact]
    public async Task The_activities_are_current()
    {
        await using var server = await TestServer.StartWithCloudAsync();
        var activities = server.Services.GetRequiredService<IActivityRegistry>().Descriptors;
        ShouldBeInPage(ActivityReference.Generate(activities), "reference/activities.md");
    }

    [Fact]
    public void The_outline_of_the_workflows_is_current() => ShouldBeInPage(WorkflowOutline.Generate(), "../workflows/README.md");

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
        var listed = FirstCells("trial-runs.md").SelectMany(cell => cell.Split(", ")).Select(name => name.Trim('`'));
        listed.ShouldBe(FaultNames.All, ignoreOrder: true);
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

    private static IEnumerable<string> FirstCells(string page) =>
        File.ReadLines(Repository.PathOf("docs", page))
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal))
            .Select(line => line.Split('|')[1].Trim());

    private static void ShouldBeInPage(Markdown generated, string page) => ShouldBeInPage(generated.ToString(), page);

    private static void ShouldBeInPage(string generated, string page)
    {
        var path = Repository.PathOf("docs", page);
        var text = File.ReadAllText(path);
        text.ShouldContain(Begin);
        var from = text.IndexOf(Begin, StringComparison.Ordinal) + Begin.Length;
        var to = text.IndexOf(End, from, StringComparison.Ordinal);
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
            File.WriteAllText(path, text[..from] + generated + text[to..]);
        else
            text[from..to].ShouldBe(generated, $"docs/{page} is out of date. Run this test with UPDATE_GOLDEN=1.");
    }

    [GeneratedRegex(@"\b(MASTERPLAN|EXOSCALE|EXO|XDG|OTEL)(_[A-Z]+)+\b")]
    private static partial Regex Setting();

    [GeneratedRegex("""Create\w*(?:Gauge|Counter|Histogram)(?:<\w+>)?\(\s*"(masterplan\.[a-z._]+)""")]
    private static partial Regex Metric();

    /// <summary>The exporter appends these to the names in the code.</summary>
    [GeneratedRegex("(_bytes|_seconds)?(_total)?$")]
    private static partial Regex UnitSuffix();
}
