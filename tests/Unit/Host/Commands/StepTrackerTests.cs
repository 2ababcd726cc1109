using Masterplan.Host.Commands;
using Masterplan.Runtime.Authoring.State;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Host.Tests.Commands;

public sealed class StepTrackerTests
{
    private static readonly DateTimeOffset Start = new(2026, 11, 22, 12, 0, 0, TimeSpan.Zero);

    private readonly StepTracker tracker = new(_ => "demo-worker-1", "run", new FakeTimeProvider(Start));

    [Fact]
    public void A_step_is_shown_under_its_node_from_its_start_to_its_end()
    {
        var step = Take("Started").ShouldNotBeNull();
        (step.Node, step.Step, step.Status).ShouldBe(("demo-worker-1", "Launch node", "running"));
        tracker.Active.ShouldBe([step]);
        Take("Completed", at: 3).ShouldBe(step);
        (step.Status, step.Elapsed(Start.AddSeconds(9))).ShouldBe(("done", "3.0 s"));
        tracker.Active.ShouldBeEmpty();
    }

    [Fact]
    public void Attempts_errors_and_the_next_wait_are_told()
    {
        Take("Started");
        var step = Take("Attempt failed", data: new() { ["Attempt"] = 2, ["Error"] = "the port is held", ["NextIn"] = "1.5 s" }).ShouldNotBeNull();
        (step.Attempts, step.Status, step.Message, step.IsError, step.NextIn).ShouldBe((2, "waiting", "the port is held", true, "1.5 s"));
        Take("Attempt failed", data: new() { ["Attempt"] = 3, ["Error"] = "the port is held", ["NextIn"] = "2 s" }).ShouldNotBeNull().Attempts.ShouldBe(3);
        Take("Suspended").ShouldBeNull();
        Take("Completed", data: new() { ["Attempt"] = 3, ["NextIn"] = "2 s" }).ShouldNotBeNull().NextIn.ShouldBeEmpty();
    }

    [Fact]
    public void Waiting_is_no_error_and_the_same_wait_is_shown_once()
    {
        Take("Started");
        var step = Take("Waiting", data: new() { ["Waiting"] = "booting" }).ShouldNotBeNull();
        (step.Status, step.Message, step.IsError).ShouldBe(("waiting", "booting", false));
        Take("Waiting", data: new() { ["Waiting"] = "booting" }).ShouldBeNull();
    }

    [Theory]
    [InlineData("Faulted", "failed")]
    [InlineData("Canceled", "cancelled")]
    public void A_step_can_end_badly(string happened, string status)
    {
        Take("Started");
        Take(happened)!.Status.ShouldBe(status);
        tracker.Active.ShouldBeEmpty();
    }

    [Fact]
    public void A_step_that_is_retried_by_hand_runs_again()
    {
        Take("Faulted");
        Take("Started")!.Status.ShouldBe("running");
        tracker.Active.ShouldHaveSingleItem();
    }

    [Fact]
    public void Forks_markers_and_other_runs_are_not_shown()
    {
        tracker.Take(Event("Started") with { ActivityType = "Elsa.FlowFork" }).ShouldBeNull();
        tracker.Take(Event("Started") with { RootInstanceId = "other" }).ShouldBeNull();
        tracker.Take(Event("WorkflowStarted") with { ActivityInstanceId = null }).ShouldBeNull();
    }

    [Fact]
    public void The_current_step_of_each_working_node_is_active_and_errors_come_first()
    {
        var nodes = new StepTracker(instance => instance, "run", new FakeTimeProvider(Start));
        foreach (var (node, step, happened) in new[] { ("a", "1", "Completed"), ("a", "2", "Started"), ("b", "3", "Started"), ("b", "4", "Started"), ("c", "5", "Completed") })
            nodes.Take(Event(happened) with { InstanceId = node, ActivityInstanceId = step, DisplayName = step, Timestamp = Start.AddSeconds(int.Parse(step)) });
        nodes.Active.Select(step => step.Step).ShouldBe(["2", "4"]);
        nodes.Take(Event("Attempt failed") with { InstanceId = "b", ActivityInstanceId = "4", Data = new Dictionary<string, object?> { ["Error"] = "held" } });
        nodes.Active.Select(step => step.Step).ShouldBe(["4", "2"]);
    }

    [Fact]
    public void A_log_gets_a_line_for_a_failure_a_long_wait_and_the_end()
    {
        var clock = new FakeTimeProvider(Start);
        var view = new PlainView(new StepTracker(_ => "demo-worker-1", "run", clock));
        view.Take(Event("Started")).ShouldBeEmpty();
        view.Take(Event("Attempt failed") with { Data = new Dictionary<string, object?> { ["Error"] = "held" } }).ShouldHaveSingleItem().ShouldContain("retrying");
        view.Take(Event("Attempt failed") with { Data = new Dictionary<string, object?> { ["Error"] = "held" } }).ShouldBeEmpty();
        view.Take(Event("Waiting") with { Data = new Dictionary<string, object?> { ["Waiting"] = "booting" } }).ShouldBeEmpty();
        view.LongWaits().ShouldBeEmpty();

        clock.Advance(TimeSpan.FromMinutes(1));
        view.LongWaits().ShouldBe(["demo-worker-1  Launch node  waiting (60.0 s): booting"]);
        clock.Advance(TimeSpan.FromMinutes(1));
        view.LongWaits().ShouldBeEmpty();
        view.Take(Event("Completed") with { Timestamp = clock.GetUtcNow() }).ShouldBe(["demo-worker-1  Launch node  done (120.0 s)"]);
    }

    [Theory]
    [InlineData(7)]
    [InlineData(-7)]
    public void A_step_is_timed_on_the_clock_of_its_host(int daysAhead)
    {
        var clock = new FakeTimeProvider(Start.AddDays(-daysAhead));
        var view = new PlainView(new StepTracker(_ => "demo-worker-1", "run", clock, hostNow: Start));
        view.Take(Event("Started"));

        clock.Advance(TimeSpan.FromSeconds(3));

        view.Take(Event("Attempt failed") with { Data = new Dictionary<string, object?> { ["Error"] = "held" } })
            .ShouldBe(["demo-worker-1  Launch node  retrying (3.0 s): held"]);
    }

    [Fact]
    public void A_wait_for_a_command_is_shown_at_once()
    {
        var view = new PlainView(new StepTracker(_ => "demo", "run", new FakeTimeProvider(Start)));
        var data = new Dictionary<string, object?> { ["Waiting"] = "approve", ["NeedsCommand"] = true };

        view.Take(Event("Waiting") with { Data = data });

        view.LongWaits().ShouldHaveSingleItem();
    }

    [Fact]
    public void Attempts_that_fail_alike_are_counted() =>
        RunDetailText.Condense([("1: full", "full"), ("2: full", "full"), ("3: away", "away")])
            .ShouldBe(["1: full", "The same happened 1 more time.", "3: away"]);

    private StepState? Take(string name, double at = 0, Dictionary<string, object?>? data = null) =>
        tracker.Take(Event(name) with { Timestamp = Start.AddSeconds(at), Data = data });

    private static RunEvent Event(string name) => new()
    {
        EventName = name,
        InstanceId = "child",
        RootInstanceId = "run",
        DefinitionId = "node-launch",
        ActivityInstanceId = "1",
        ActivityId = "Launch",
        ActivityType = "Masterplan.LaunchCoreOsNode",
        DisplayName = "Launch node",
        Timestamp = Start,
    };
}
