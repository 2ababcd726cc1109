using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Triggers;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Operations.Triggers;

public sealed class TriggerTests
{
    private const string Zone = "Europe/Zurich";
    private static readonly DateTimeOffset Noon = new(2027, 1, 4, 12, 0, 0, TimeSpan.Zero);
    private static readonly TriggerSpec Evening = new() { Cron = "0 20 * * *" };

    [Theory]
    [InlineData("inputs: {}", "cron")]
    [InlineData("cron: '@daily', finding: disk", "cron")]
    [InlineData("cron: '0 0 3 * * *'", "cron")]
    [InlineData("cron: '0 3 30 2 *'", "cron")]
    [InlineData("cron: '@daily', perDay: 1", "perDay")]
    [InlineData("cron: '@daily', startingDeadlineMinutes: soon", "startingDeadlineMinutes")]
    [InlineData("cron: '@daily', startingDeadlineMinutes: 90s", "startingDeadlineMinutes")]
    [InlineData("cron: '@daily', startingDeadlineMinutes: -1", "startingDeadlineMinutes")]
    [InlineData("cron: '@daily', startingDeadlineMinutes: 527041", "startingDeadlineMinutes")]
    [InlineData("finding: disk, startingDeadlineMinutes: 5", "startingDeadlineMinutes")]
    [InlineData("finding: presure", "finding")]
    [InlineData("finding: pressure/NODE", "finding")]
    [InlineData("finding: disk, perDay: 0", "perDay")]
    [InlineData("finding: disk, inputs: {cluster: prod}", "inputs['cluster']")]
    [InlineData("finding: disk, inputs: {Token: '${secret:a}'}", "inputs['Token']")]
    public void A_bad_trigger_is_refused_with_its_path(string fields, string path)
    {
        var yaml = $"triggers: [{{name: a, workflow: b, {fields}}}]";

        var refusal = Should.Throw<ConfigurationException>(() => ClusterSpecReader.Read(yaml, "demo"));

        refusal.Faults.ShouldHaveSingleItem().Path.ShouldBe($"triggers[0].{path}");
    }

    [Fact]
    public void A_trigger_without_a_deadline_keeps_the_text_that_open_approvals_have_hashed()
    {
        var spec = ClusterSpecReader.Read("triggers: [{name: a, workflow: b, cron: '@daily'}]", "demo");

        SpecField.AllOf(spec).Single(field => field.Key == "triggers").Text
            .ShouldBe("""[{"Name":"a","Workflow":"b","Cron":"@daily","Finding":"","PerDay":3,"Inputs":{}}]""");
    }

    [Fact]
    public void Every_documented_finding_can_start_a_workflow()
    {
        var page = File.ReadAllText(Repository.PathOf("docs/reference/findings.md"));
        var keys =
            from row in page.Split("## Findings")[1].Split('\n')
            where row.StartsWith("| `", StringComparison.Ordinal) && !Regex.IsMatch(row, "could not be (read|tested)")
            from key in Regex.Matches(row.Split('|')[1], "`([a-z-]+)")
            select key.Groups[1].Value;

        keys.Except(["key"]).ShouldBe(TriggerRules.Findings, ignoreOrder: true);
    }

    [Fact]
    [Trait("Needs", "system")]
    public void The_last_missed_time_replaces_the_others_unless_the_trigger_was_paused()
    {
        var state = new TriggerState().At(Noon, Evening, Zone);

        var late = state.At(Noon.AddDays(3), Evening, Zone);
        var paused = (state with { PausedAt = Noon }).At(Noon.AddDays(3), Evening, Zone);

        state.FindDue().ShouldBeNull();
        late.Occurrences.ShouldHaveSingleItem().At.ShouldBe(Noon.AddDays(2).AddHours(7));
        (paused with { PausedAt = null }).FindDue().ShouldBeNull();
    }

    /// <summary>Each letter is one look: the part fails, is unknown, or works.</summary>
    [Theory]
    [InlineData("fwfwf", 0)]
    [InlineData("fffff", 1)]
    [InlineData("ffuff", 1)]
    [InlineData("ffwff", 2)]
    public void A_finding_is_due_once_for_each_time_that_it_lasts(string looks, int runs)
    {
        var state = new TriggerState();
        foreach (var (minute, look) in looks.Index())
        {
            var now = Noon.AddMinutes(minute);
            Occurrence[] seen = look == 'f' ? [new(now, "disk/demo-master-1")] : [];
            state = state.Seeing(seen, isOver: _ => look == 'w', tolerance: TimeSpan.FromMinutes(1));
            if (state.FindDue() is { } due)
                state = state.Started(due, $"run {minute}", now);
        }

        state.Starts.Count.ShouldBe(runs);
    }
}
