using System.Net;
using Masterplan.Host.Tests.Operations.Access;
using Masterplan.Operations.Access;

namespace Masterplan.Host.Tests.Operations.Steering;

/// <summary>Crosses each way to start or continue a run with each rule. <see cref="WayListTests"/> keeps the ways complete.</summary>
public sealed class WayRulesTests(SteeredServer fixture) : IClassFixture<SteeredServer>
{
    public static TheoryData<string> Ways => [.. Way.All.Select(way => way.Name)];

    public static TheoryData<string> WaysThatArrive => [.. Way.All.Where(way => way.Arrives).Select(way => way.Name)];

    public static TheoryData<string> StartsForCluster => [.. Way.All.Where(way => way.StartsForCluster).Select(way => way.Name)];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_repetition_is_a_marked_replay_and_another_request_is_refused(string way)
    {
        var (trial, call) = await ArrangeAsync(way);
        var key = await trial.KeyAsync(AccessRole.Admin, name: trial.Workflow);

        var first = await trial.SendAsync(call, key, trial.Workflow);
        (first.IsAccepted, first.IsReplay).ShouldBe((true, false), first.Text);
        if (Way.Named(way).Arrives)
            await TwoClusters.UntilAsync(trial.HasArrivedAsync);
        var runs = await trial.CountRunsAsync(call);
        var entries = await fixture.Get<AuditLog>().ReadAsync(null, 0, 20, TestContext.Current.CancellationToken);

        var repeated = await trial.SendAsync(call, key, trial.Workflow);
        var other = await trial.SendAsync(call.Other, key, trial.Workflow);

        (repeated.IsAccepted, repeated.IsReplay).ShouldBe((true, true), repeated.Text);
        (other.IsAccepted, other.IsReplay).ShouldBe((false, false), other.Text);
        other.Text.ShouldContain("Idempotency-Key");
        runs.ShouldBeGreaterThan(0);
        (await trial.CountRunsAsync(call)).ShouldBe(runs);
        entries.ShouldContain(entry => entry.Who == $"key {trial.Workflow}");
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_key_for_another_cluster_moves_no_run_on_this_one(string way)
    {
        var (trial, call) = await ArrangeAsync(way);
        var runs = await trial.CountRunsAsync(call);

        var answer = await trial.SendAsync(call, await trial.KeyAsync(AccessRole.Operator, limit: "unrelated"), trial.Workflow);

        answer.IsAccepted.ShouldBeFalse(answer.Text);
        (await trial.CountRunsAsync(call)).ShouldBe(runs);
        (await trial.HasArrivedAsync()).ShouldBeFalse();
    }

    [Theory]
    [MemberData(nameof(WaysThatArrive))]
    public async Task A_key_for_this_cluster_reaches_no_other_through_the_workflow(string way)
    {
        var (trial, call) = await ArrangeAsync(way);

        var answer = await trial.SendAsync(call, await trial.KeyAsync(AccessRole.Operator, limit: trial.Cluster));

        if (answer.IsAccepted)
            await TwoClusters.UntilAsync(async () => await trial.WasStoppedAsync() || await trial.HasArrivedAsync());
        else
            answer.Status.ShouldBe(HttpStatusCode.Forbidden, answer.Text);
        (await trial.HasArrivedAsync()).ShouldBeFalse();
    }

    [Theory]
    [MemberData(nameof(StartsForCluster))]
    public async Task Old_records_start_no_run_and_use_up_no_key(string way)
    {
        var (trial, call) = await ArrangeAsync(way);
        var (key, runs) = (await trial.KeyAsync(AccessRole.Admin), await trial.CountRunsAsync(call));
        fixture.Outdate(trial.Cluster);

        var answer = await trial.SendAsync(call, key, trial.Workflow);
        var other = await trial.SendAsync(call.Other, key, trial.Workflow);

        answer.IsAccepted.ShouldBeFalse(answer.Text);
        answer.Text.ShouldContain("a test says so");
        other.Text.ShouldNotContain("Idempotency-Key");
        (await trial.CountRunsAsync(call)).ShouldBe(runs);
    }

    private async Task<(Trial Trial, Call Call)> ArrangeAsync(string way)
    {
        var trial = await fixture.NewTrialAsync();
        return (trial, await Way.Named(way).ArrangeAsync(trial));
    }
}
