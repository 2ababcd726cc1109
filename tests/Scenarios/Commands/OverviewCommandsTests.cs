using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Commands;

public sealed class OverviewCommandsTests
{
    [Fact]
    public async Task Status_and_runs_show_a_suspended_run_as_suspended()
    {
        await using var stage = new Stage();
        var run = (await stage.BootstrapIntoQuotaAsync()).Run;

        var all = (await stage.RunPlainAsync("status")).ShouldSucceed().Output;
        all.ShouldMatch(@"demo +incomplete +\d/5 +v1.36.8 +rehearsal +1 suspended");
        all.ShouldContain($"Suspended: cluster-bootstrap {run}");
        (await stage.RunPlainAsync("status", "demo")).ShouldSucceed().Output.ShouldContain($"Suspended: cluster-bootstrap {run}");

        (await stage.RunAsync("runs", "list", "--cluster", "demo", "--status", "suspended")).ShouldSucceed().Summary["id"].ShouldBe(run);
        (await stage.RunAsync("runs", "--cluster", "other")).ShouldSucceed().Output.Trim().ShouldBeEmpty();
        (await stage.RunAsync("runs", "--status", "running")).ShouldSucceed().Output.Trim().ShouldBeEmpty();
        (await stage.RunAsync("runs", "--status", "asleep")).ShouldExitWith(2).Errors.ShouldContain("suspended");
    }

    [Fact]
    public async Task Status_shows_health_and_pending_reboots()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();

        await stage.ShouldBeAsPlannedAsync();
        var reboots = (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary.Json.GetProperty("pendingReboots");
        reboots.GetProperty("nodes").EnumerateArray().Select(name => name.GetString()).ShouldBe(["demo-master-1", "demo-worker-1"]);
        (await stage.RunAsync("status")).ShouldSucceed().Summary.Json[0].GetProperty("health").GetString().ShouldBe("healthy");
    }

    [Fact]
    public async Task Commands_say_why_they_have_nothing_to_do()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        (await stage.SucceedAsync("recover demo --dry-run")).Output.ShouldContain("No master is lost");
        (await stage.SucceedAsync("schedules run repair-check")).Summary["next"].ShouldContain("none needed a run");
    }

    [Fact]
    public async Task Users_and_keys_confirm_each_change_beside_the_output_that_scripts_read()
    {
        await using var stage = new Stage();

        var none = await stage.SucceedAsync("keys");
        var added = (await stage.PipeAsync("a long enough password", "users", "add", "reader")).ShouldSucceed();
        var removed = await stage.SucceedAsync("users remove reader");

        none.Errors.ShouldContain("There are no keys");
        added.Errors.ShouldContain("'reader' was added");
        removed.Errors.ShouldContain("'reader' was removed");
        (none.Output + added.Output + removed.Output).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_paused_schedule_stays_paused_and_can_be_run_by_its_name()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        (await stage.RunAsync("schedules", "pause", "cluster-backup")).ShouldSucceed();
        var run = (await stage.RunAsync("schedules", "run", "Back up a cluster")).ShouldSucceed().Run;

        var listed = (await stage.RunAsync("schedules")).ShouldSucceed().Lines.Single(line => line["id"] == "cluster-backup").Json;
        listed.GetProperty("isPaused").GetBoolean().ShouldBeTrue();
        listed.GetProperty("last").GetProperty("id").GetString().ShouldBe(run);
        (await stage.RunAsync("schedules", "resume", "nightly")).ShouldExitWith(2).Errors.ShouldContain("No schedule is called 'nightly'");
    }
}
