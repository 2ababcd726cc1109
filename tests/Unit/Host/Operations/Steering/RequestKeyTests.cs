using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Tests.Server.Formats;
using Masterplan.Operations.Access;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Host.Tests.Operations.Steering;

public sealed class RequestKeyTests(SteeredServer fixture) : IClassFixture<SteeredServer>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("""{"a": 1, "b": [2]}""", """{"b":[2],"a":1}""", true)]
    [InlineData("""{"a": 1}""", """{"a": "1"}""", false)]
    [InlineData("""{"a": 1}""", """{"a": 1, "b": null}""", false)]
    [InlineData("""[1, 2]""", """[2, 1]""", false)]
    [InlineData("""[[1], 2]""", """[[1, 2]]""", false)]
    [InlineData("""{"ab": "c"}""", """{"a": "bc"}""", false)]
    public void A_fingerprint_ignores_only_spaces_and_the_order_of_fields(string one, string other, bool isSame) =>
        (RequestKey.FingerprintOf(JsonNode.Parse(one)) == RequestKey.FingerprintOf(JsonNode.Parse(other))).ShouldBe(isSame);

    [Theory]
    [InlineData("own endpoint")]
    [InlineData("dispatch")]
    [InlineData("operation")]
    public async Task Equal_requests_at_the_same_time_start_one_run(string way)
    {
        var trial = await fixture.NewTrialAsync();
        var (call, key) = (await Way.Named(way).ArrangeAsync(trial), await trial.KeyAsync(AccessRole.Operator));
        var runs = await trial.CountRunsAsync(call);

        var answers = await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => trial.SendAsync(call, key, trial.Workflow)));

        answers.ShouldAllBe(answer => answer.IsAccepted);
        answers.Count(answer => !answer.IsReplay).ShouldBeLessThanOrEqualTo(1);
        (await trial.CountRunsAsync(call)).ShouldBe(runs + 1);
    }

    [Fact]
    public async Task A_request_that_has_joined_a_run_starts_none_after_its_end()
    {
        var trial = await fixture.NewTrialAsync();
        var (call, key) = (await Way.Named("run").ArrangeAsync(trial), await trial.KeyAsync(AccessRole.Operator));
        var run = $"{JsonNode.Parse((await trial.SendAsync(call, key)).Text)!["run"]}";
        (await trial.SendAsync(call, key, "joined")).Text.ShouldContain("\"rejoined\":true");
        await fixture.Get<IWorkflowRuntime>().CancelAsync(run, Token);
        await fixture.Get<IWorkflowRuntime>().WaitAsync(run, Token);

        var repeated = await trial.SendAsync(call, key, "joined");

        (repeated.IsReplay, repeated.Text.Contains(run)).ShouldBe((true, true), repeated.Text);
        (await trial.CountRunsAsync(call)).ShouldBe(1);
    }

    [Fact]
    public async Task A_replay_needs_the_rights_for_its_run()
    {
        var trial = await fixture.NewTrialAsync();
        var call = await Way.Named("dispatch").ArrangeAsync(trial);
        await trial.SendAsync(call, await trial.KeyAsync(AccessRole.Operator), "guessed");

        var guess = await trial.SendAsync(call, await trial.KeyAsync(AccessRole.Operator, limit: "unrelated"), "guessed");

        guess.Status.ShouldBe(HttpStatusCode.Forbidden, guess.Text);
    }

    [Fact]
    public async Task The_key_of_a_run_that_an_earlier_release_has_started_still_counts()
    {
        var trial = await fixture.NewTrialAsync();
        var (call, key) = (await Way.Named("own endpoint").ArrangeAsync(trial), await trial.KeyAsync(AccessRole.Operator));
        var request = new HttpRequestData { Id = "old", Method = "POST", Path = call.Path, Content = JsonNode.Parse(call.Body) };
        var start = new StartRequest(trial.Workflow) { IdempotencyKey = $"{trial.Workflow} build-1", Input = request.ToInput(), TriggerActivityId = "hook" };
        var run = await fixture.Get<IWorkflowRuntime>().StartAsync(start, Token);
        await Format11Tests.MigrateAsync(fixture.Get<IServiceProvider>());

        var other = await trial.SendAsync(call.Other, key, "build-1");
        var repeated = await trial.SendAsync(call, key, "build-1");

        other.Status.ShouldBe(HttpStatusCode.BadRequest, other.Text);
        (repeated.IsReplay, repeated.Text.Contains(run)).ShouldBe((true, true), repeated.Text);
    }

    [Fact]
    public async Task After_a_crash_in_the_middle_a_start_is_completed_and_a_continuation_is_refused()
    {
        var (receipts, acts) = (fixture.Get<Receipts>(), 0);
        var requester = Requester.Masterplan with { Key = new($"{Guid.NewGuid()}", "same") };
        await Should.ThrowAsync<OperationCanceledException>(() => receipts.OnceAsync(requester, () => throw new OperationCanceledException()));

        var refusal = await Should.ThrowAsync<RunStateException>(() => receipts.OnceAsync(requester, ActAsync));
        await receipts.UntilDoneAsync(requester, ActAsync);

        refusal.Message.ShouldContain("Check whether it took effect");
        (await receipts.UntilDoneAsync(requester, ActAsync)).IsReplay.ShouldBeTrue();
        acts.ShouldBe(1);

        Task<Receipt> ActAsync() => Task.FromResult(new Receipt([$"run-{++acts}"]));
    }

    [Theory]
    [InlineData("", typeof(OperationCanceledException))]
    [InlineData(" 0", typeof(OperationCanceledException))]
    [InlineData("", typeof(IOException))]
    public async Task A_run_without_a_receipt_never_answers_another_request(string index, Type fault)
    {
        var trial = await fixture.NewTrialAsync();
        await trial.PublishAsync();
        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        var receipts = ActivatorUtilities.CreateInstance<Receipts>(fixture.Server.Services, clock);
        var (key, start) = ($"{Guid.NewGuid()}", new StartRequest(trial.Workflow));
        await Assert.ThrowsAsync(fault, () => receipts.UntilDoneAsync(Requester.Masterplan with { Key = new(key, "first") }, async () =>
        {
            await fixture.Get<IWorkflowRuntime>().StartAsync(start with { IdempotencyKey = key + index }, Token);
            throw (Exception)Activator.CreateInstance(fault)!;
        }));

        clock.Advance(TimeSpan.FromDays(2));
        await receipts.DeleteOldAsync(Token);

        var other = Requester.Masterplan with { Key = new(key, "second") };
        var refusal = await Should.ThrowAsync<ConfigurationException>(() => fixture.Get<RunStarting>().StartAsync(other, new RunRequest(start), Token));
        refusal.Message.ShouldContain("another request");
    }

    [Fact]
    public async Task A_key_lasts_as_long_as_its_run_and_at_least_a_day()
    {
        var trial = await fixture.NewTrialAsync();
        await trial.PublishAsync();
        var run = await trial.StartAsync();
        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddDays(-2));
        var receipts = ActivatorUtilities.CreateInstance<Receipts>(fixture.Server.Services, clock);
        foreach (var (key, runs) in new (string, string[])[] { ("stored", [run]), ("deleted", ["gone"]), ("none", []) })
            await receipts.OnceAsync(Requester.Masterplan with { Key = new(key, "") }, () => Task.FromResult(new Receipt(runs)));

        (await UsedAfterAsync(TimeSpan.FromHours(23))).ShouldBe(["stored", "deleted", "none"]);
        (await UsedAfterAsync(TimeSpan.FromHours(2))).ShouldBe(["stored"]);

        async Task<IEnumerable<string>> UsedAfterAsync(TimeSpan time)
        {
            clock.Advance(time);
            await receipts.DeleteOldAsync(Token);
            return new List<string> { "stored", "deleted", "none" }.FindAll(receipts.IsUsed);
        }
    }
}
