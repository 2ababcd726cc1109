using System.Reflection;
using Masterplan.Activities.Notifications;
using Masterplan.Activities.Records;
using Masterplan.Activities.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Host.Tests.Operations.Catalog;

public sealed class RunRemediesTests
{
    [Fact]
    public void No_remedy_is_refused_because_of_the_run_that_it_should_help()
    {
        var fields = typeof(Advice).GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic).Select(field => field.GetValue(null)).ToList();
        var advice = fields.OfType<Advice>().Concat(fields.OfType<Dictionary<string, Advice>>().SelectMany(table => table.Values));
        var remedies = advice.SelectMany(one => one.Ways).Where(way => way.Commands.Count > 0).DistinctBy(TextOf).ToList();

        var refused =
            from remedy in remedies
            from suspended in Operation.Ids
            where IsRefused(RunRemedies.AfterCancel(remedy, suspended, "RUN"), suspended)
            select $"{TextOf(remedy)} beside {suspended}";

        remedies.Count.ShouldBeGreaterThan(10);
        refused.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("cluster-upgrade", false)]
    [InlineData("master-replace", true)]
    public void The_text_names_a_cancel_only_if_the_run_is_in_the_way(string suspended, bool isInTheWay)
    {
        var incident = IncidentOf("Masterplan.WaitForEtcdQuorum", "NotInTimeException") with { RootWorkflow = suspended };

        RunRemedies.Of(incident, "demo").EndsWith("Cancel this run before you use `master-replace`.").ShouldBe(isInTheWay);
    }

    [Theory]
    [InlineData("cluster-apply", "`masterplan apply`", "bootstrap")]
    [InlineData("cluster-bootstrap", "`masterplan bootstrap demo --spec FILE`", "apply")]
    public void A_wrong_spec_is_corrected_with_the_command_that_has_started_the_run(string root, string advised, string other)
    {
        var incident = IncidentOf("Masterplan.ApplySettings", "ConfigurationException") with { RootWorkflow = root };

        RunRemedies.Of(incident, "demo").ShouldContain(advised);
        RunRemedies.Of(incident, "demo").ShouldNotContain(other);
        RunRemedies.DataOf(incident, "demo", "r").Select(TextOf).ShouldAllBe(commands => !commands.Contains(other));
    }

    [Theory]
    [InlineData("UnhandledOutcomeException")]
    [InlineData("RunbookException")]
    [InlineData("GateException")]
    [InlineData("HookException")]
    [InlineData("WorkloadException")]
    [InlineData("UnfitImageException")]
    public void The_text_offers_no_skip_that_would_be_refused(string fault)
    {
        var incident = IncidentOf("Masterplan.RunCommand", fault);

        RunRemedies.Of(incident, "demo").ShouldContain("skip");
        RunRemedies.Of(incident with { SkipRefusal = "No." }, "demo").ShouldNotContain("skip");
    }

    private static Incident IncidentOf(string step, string fault) => new("i", "r", "r", "e", "s", "s", step, "Step", "It failed.", fault, null, default);

    private static string TextOf(Remedy remedy) => string.Join("; ", remedy.Commands.Select(command => string.Join(' ', command)));

    private static bool IsRefused(Remedy remedy, string suspended)
    {
        var beside = remedy.Commands.TakeWhile(command => command is not ["runs", "cancel", ..]);
        var situation = new Situation([ClusterWorkflows.RunOf("RUN", suspended, RunPace.Halted, [])]);
        return beside
            .Where(command => !command.Contains("--unlock") && !command.Contains("--fetch"))
            .SelectMany(command => Operation.All.Where(operation => operation.Command == command[0]).Take(1))
            .Any(operation => !Arbiter.Decide(new Request.Start(operation.Id, operation.Footprint), situation).IsYes);
    }
}
