using Masterplan.Host.Simulation;

namespace Masterplan.Scenarios.Simulation;

public sealed class SeedTests
{
    private static readonly int[] SixDaySeeds =
    [
        207, 208, 215, 217, 226, 230, 234, 239, 240, 247, 250, 253, 254, 263, 271, 278, 279, 291, 299, 314, 317, 318, 348, 355, 371,
        373, 379, 381, 384, 391, 392, 393, 401, 500, 507, 518, 526, 538,
    ];

    public static TheoryData<int, int> OfSixDays => [.. SixDaySeeds.Select(seed => (seed, 6))];

    [Theory]
    [Trait("Length", "long")]
    [InlineData(2, 4)]
    [InlineData(3, 4)]
    [InlineData(5, 4)]
    public Task History_keeps_every_promise_up_to_its_teardown(int seed, int days) =>
        PlayAsync(History.Of(seed, days, null));

    [Theory]
    [Trait("Length", "long")]
    [InlineData(18, 4)]
    [InlineData(103, 2)]
    [InlineData(925, 2)]
    [InlineData(1322, 2)]
    [InlineData(4281, 2)]
    [InlineData(6198, 2)]
    [InlineData(6654, 2)]
    [InlineData(7062, 2)]
    [InlineData(9998, 2)]
    [MemberData(nameof(OfSixDays))]
    public Task History_that_once_broke_a_promise_keeps_it(int seed, int days) =>
        PlayAsync(History.Of(seed, days, null));

    [Theory]
    [InlineData("chart-moves")]
    [InlineData("replicas-leave")]
    [InlineData("foreign-release")]
    [InlineData("exported-secret")]
    [InlineData("lone-webhook")]
    [InlineData("local-volume")]
    [Trait("Length", "long")]
    public async Task Application_is_installed_and_survives_its_change_among_other_events(string kind)
    {
        var history = Enumerable.Range(1, 1000)
            .Select(seed => History.Of(seed, 25, null))
            .Select(whole => whole with { Episodes = [.. whole.Episodes.Where(episode => episode.Lead!.Kind.Name == kind)] })
            .First(one => one.Episodes.Count == 2 && one.Spec is { Masters.Count: 1, Workers.Count: 3 });

        var outcome = await Simulating.PlayAsync(history);

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Played.Count(played => played.Kind.Name == kind).ShouldBe(2, outcome.Told());
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_operator_completes_a_cancelled_apply()
    {
        var outcome = await Simulating.PlayAsync(Script.Of(masters: 1, "apply#1; apply#4 host-killed@20; apply#1 cancel@12"));

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Told().ShouldContain("The operator runs `masterplan apply", customMessage: outcome.Told());
    }

    [Theory]
    [InlineData("masters-lost", "cluster-recovery")]
    [InlineData("namespace-deleted", "object-undelete")]
    [InlineData("rotation", "cluster-rotation")]
    [InlineData("apply", "worker-remove")]
    [InlineData("ingress-address", "cluster-bootstrap")]
    [InlineData("os-pin", "cluster-bootstrap")]
    [InlineData("protection", "cluster-unprotect")]
    [Trait("Length", "long")]
    public async Task Cluster_survives_a_rare_episode_among_other_events(string kind, string workflow)
    {
        var history = Enumerable.Range(1, 1000)
            .Select(seed => History.Of(seed, 25, null))
            .Select(whole => whole with { Episodes = [.. whole.Episodes.Where(episode => episode.Lead!.Kind.Name == kind)] })
            .First(one => one.Episodes.Count == 2 && one.Spec is { Masters.Count: 3, AddOns.Volumes: true });

        var outcome = await Simulating.PlayAsync(history);

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Story.ShouldContain(line => line.Text == $"The run of {workflow} has succeeded.", outcome.Told());
    }

    [Fact]
    [Trait("Length", "long")]
    public Task A_history_gets_the_gateway_api_without_a_download()
    {
        var whole = History.Of(3001, 400, null);
        var episode = whole.Episodes.First(one => one.Lead!.Kind.Name == "ingress-address") with { At = whole.Start.AddHours(2) };
        return PlayAsync(whole with { Days = 2, Episodes = [episode], Teardown = whole.Teardown with { At = whole.Start.AddDays(2) } });
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(3025, 157, 1)]
    [InlineData(40, 169, 2)]
    public Task Episodes_that_once_broke_a_promise_keep_it(int seed, int lastDay, int count)
    {
        var whole = History.Of(seed, 400, null);
        var episodes = whole.Episodes.Where(one => whole.DayOf(one.At) <= lastDay).TakeLast(count).ToList();
        var start = whole.Start.AddDays(whole.DayOf(episodes[0].At) - 1);
        var teardown = whole.Teardown with { At = start.AddDays(count + 1), Strikes = [] };

        return PlayAsync(whole with { Start = start, Days = count + 1, Episodes = episodes, Teardown = teardown });
    }

    [Theory]
    [InlineData(1, "upgrade cancel@10")] // Seed 29
    [InlineData(3, "backup; masters-lost#2 cancel@9")] // Seed 31
    [InlineData(3, "backup; masters-lost#1 cancel@20")] // Seeds 32 and 80
    [InlineData(3, "master-replace#1; master-remove; spec-flag; spec-masters")] // Seed 36
    [InlineData(1, "backup; backup cloud-away masters-lost")] // Seed 39
    [InlineData(5, "backup cloud-away@9 master-remove@9")] // Seed 46
    [InlineData(1, "backup; masters-lost cancel@9")]
    [InlineData(1, "backup; spec-masters cancel@21 master-dies#3@21")]
    public Task Events_that_once_broke_a_promise_keep_it(int masters, string episodes) =>
        PlayAsync(Script.Of(masters, episodes));

    [Theory]
    [InlineData("own-drain maintenance@1", "own-drain")]
    [InlineData("own-reboot#1 worker-dies@2", "own-reboot")]
    public async Task Users_workflow_succeeds_beside_other_events(string episode, string workflow)
    {
        var outcome = await Simulating.PlayAsync(Script.Of(masters: 1, episode));

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Story.ShouldContain(line => line.Text == $"The run of {workflow} has succeeded.", outcome.Told());
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, "own-runbook host-killed@4; own-runbook#1 maintenance@4", "own-runbook has succeeded")]
    [InlineData(3, "own-runbook#1 etcd-stops@3; own-runbook cancel@4", "own-runbook has succeeded")]
    [InlineData(1, "own-runbook worker-dies@3; own-runbook#1 worker-dies#1@4", "own-runbook has succeeded")]
    [InlineData(1, "cutting-command", "cutting-command has failed")]
    public async Task A_runbook_keeps_the_promises_beside_other_events(int masters, string episodes, string end)
    {
        var outcome = await Simulating.PlayAsync(Script.Of(masters, episodes));

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Story.ShouldContain(line => line.Text.Contains(end), outcome.Told());
    }

    [Fact]
    public Task Status_shows_a_scheduler_that_does_not_start() => PlayAsync(Script.Of(masters: 1, "scheduler-fails"));

    [Fact]
    public Task A_stopped_etcd_member_is_reported_beside_a_dead_master() =>
        PlayAsync(Script.Of(masters: 3, "backup; etcd-stops master-dies#3@1"));

    [Theory]
    [Trait("Length", "long")]
    [InlineData("backup; etcd-stops")]
    [InlineData("backup; etcd-stops upgrade@1")]
    [InlineData("backup; etcd-stops master-replace#1@1")]
    public Task A_stopped_etcd_member_is_reported_and_its_remedy_helps(string episodes) =>
        PlayAsync(Script.Of(masters: 3, episodes));

    internal static async Task PlayAsync(History history)
    {
        var outcome = await Simulating.PlayAsync(history);

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Story.ShouldContain(line => line.Text == "The run of cluster-teardown has succeeded.");
    }
}
