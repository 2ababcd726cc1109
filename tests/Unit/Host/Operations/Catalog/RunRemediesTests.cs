using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Commands;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Host.Tests.Operations.Catalog;

public sealed class RunRemediesTests
{
    private static readonly string[] OnlyShowing = ["status", "doctor", "logs", "ssh", "support-bundle", "artifacts", "runs"];

    /// <summary>Each cause, on a master and on a worker.</summary>
    private static IEnumerable<Incident> All =>
        from cause in Causes.All
        from node in (string[])["demo-master-1", "demo-worker-1"]
        select IncidentOf(cause.Detail is null ? cause.Code : $"{cause.Code}:Some") with { Subject = node };

    [Fact]
    public void Each_cause_has_its_own_code_and_is_read_as_it_was_written()
    {
        Causes.All.Select(cause => cause.Code).ShouldBeUnique();
        Causes.All.ShouldAllBe(cause => Causes.Read(Causes.Write(cause), "") == cause);
        Causes.Read("run-input:a:b", "demo").ShouldBe(new Cause.WrongRunInput("a:b"));
        Causes.Read("of-a-newer-release", "demo").ShouldBe(new Cause.Other());
    }

    [Fact]
    public void The_data_has_the_commands_of_the_text_and_each_of_them_parses()
    {
        var root = RootCommandFactory.Create();
        foreach (var incident in All)
        {
            var text = RunRemedies.Of([incident], "demo");
            var commands = RunRemedies.DataOf(incident, "demo", "r").SelectMany(remedy => remedy.Commands).ToList();
            var acting = text.Hints.Where(hint => !OnlyShowing.Contains(hint.Arguments[0]) && !hint.Arguments.Contains("--check"));

            $"{text}".ShouldEndWith(".", customMessage: incident.Cause);
            acting.Select(hint => hint.Line).ShouldBeSubsetOf(commands.Select(command => new Hint(command).Line), incident.Cause);
            commands[^1].ShouldBe(["runs", "retry", "r"]);
            commands.Concat(text.Hints.Select(hint => hint.Arguments)).SelectMany(command => root.Parse(command).Errors).ShouldBeEmpty();
        }
    }

    [Fact]
    public void No_remedy_is_refused_because_of_the_run_that_it_should_help()
    {
        var refused =
            from incident in All
            from suspended in Operation.Ids
            from remedy in RunRemedies.DataOf(incident with { RootWorkflow = suspended }, "demo", "r")
            where IsRefused(remedy, suspended)
            select $"{TextOf(remedy)} beside {suspended}";

        refused.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("cluster-upgrade", "run `masterplan master-replace demo demo-master-2`.")]
    [InlineData("master-replace", "run `masterplan runs cancel r`, then `masterplan master-replace demo demo-master-2`.")]
    public void The_text_names_a_cancel_only_if_the_run_is_in_the_way(string suspended, string advice)
    {
        var incident = IncidentOf("machine-deleted") with { Subject = "demo-master-2", RootWorkflow = suspended };

        $"{RunRemedies.Of([incident], "demo")}".ShouldStartWith($"To replace the master, {advice}");
    }

    [Theory]
    [InlineData("cluster-apply", "`masterplan apply demo --spec FILE`", "bootstrap")]
    [InlineData("cluster-bootstrap", "`masterplan bootstrap demo --spec FILE`", "apply")]
    public void A_wrong_spec_is_corrected_with_the_command_that_has_started_the_run(string root, string advised, string other)
    {
        var incident = IncidentOf("wrong-configuration") with { RootWorkflow = root };

        $"{RunRemedies.Of([incident], "demo")}".ShouldContain(advised);
        $"{RunRemedies.Of([incident], "demo")}".ShouldNotContain(other);
        RunRemedies.DataOf(incident, "demo", "r").Select(TextOf).ShouldAllBe(commands => !commands.Contains(other));
    }

    [Theory]
    [InlineData("cluster-upgrade", true)]
    [InlineData("os-maintenance", false)]
    public void Only_an_upgrade_is_offered_a_rollback(string root, bool isOffered) =>
        $"{RunRemedies.Of([IncidentOf("gate-fails") with { RootWorkflow = root }], "demo")}".Contains("rollback").ShouldBe(isOffered);

    [Theory]
    [InlineData("step-fails")]
    [InlineData("gate-fails")]
    [InlineData("hook-fails")]
    [InlineData("workload-at-risk")]
    [InlineData("unfit-image")]
    public void The_text_offers_no_skip_that_would_be_refused(string cause)
    {
        $"{RunRemedies.Of([IncidentOf(cause)], "demo")}".ShouldContain("skip");
        $"{RunRemedies.Of([IncidentOf(cause) with { SkipRefusal = "No." }], "demo")}".ShouldNotContain("skip");
    }

    private static Incident IncidentOf(string? cause) => new("i", "r", "r", "e", "s", "s", "", "Step", "It failed.", "", null, default) { Cause = cause };

    private static string TextOf(Remedy remedy) => string.Join("; ", remedy.Commands.Select(command => string.Join(' ', command)));

    private static bool IsRefused(Remedy remedy, string suspended)
    {
        var beside = remedy.Commands.TakeWhile(command => command is not ["runs", "cancel", ..]);
        var situation = new Situation([ClusterWorkflows.RunOf("r", suspended, RunPace.Halted, [])]);
        return beside
            .Where(command => !command.Contains("--unlock") && !command.Contains("--fetch"))
            .SelectMany(command => Operation.All.Where(operation => operation.Command == command[0]).Take(1))
            .Any(operation => !Arbiter.Decide(new Request.Start(operation.Id, operation.Footprint), situation).IsYes);
    }
}
