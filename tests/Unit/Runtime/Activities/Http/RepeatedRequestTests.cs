using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Activities.Http;

public sealed class RepeatedRequestTests
{
    private const string Key = "Idempotency-Key";

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 3)]
    public async Task A_stop_lets_a_request_end_or_repeats_it_with_its_key(bool endsInTime, int requests)
    {
        var folder = Directory.CreateTempSubdirectory("repeated-").FullName;
        var (arrived, mayAnswer) = (new TaskCompletionSource(), new TaskCompletionSource());
        await using var peer = await WebPeer.StartAsync((_, count) =>
        {
            arrived.TrySetResult();
            return count == 1 ? mayAnswer.Task : Task.CompletedTask;
        });
        var first = await TestRuntime.StartAsync(folder: folder, options: options => options with
        {
            StopGrace = TimeSpan.FromSeconds(endsInTime ? 2 : 0),
            RequestGrace = endsInTime ? TestRuntime.Guard : TimeSpan.Zero,
        });
        var run = await first.StartRunAsync(Definition("orders", Sequence(Send("A", peer, "POST"), Send("B", peer, "POST"))));
        await arrived.Task;

        var stopping = first.StopAsync();
        if (endsInTime)
        {
            // The time for other steps passes.
            var stopped = stopping.WaitAsync(TimeSpan.FromSeconds(2.2), TestContext.Current.CancellationToken);
            await Should.ThrowAsync<TimeoutException>(stopped);
            mayAnswer.SetResult();
        }

        await stopping;
        mayAnswer.TrySetResult();
        await using (var second = await TestRuntime.StartAsync(folder: folder))
            (await second.WaitAsync(run)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);

        peer.Requests.Length.ShouldBe(requests);
        peer.Requests.Select(request => request.Headers[Key]).Distinct().Count().ShouldBe(2);
        Directory.Delete(folder, recursive: true);
    }

    [Theory]
    [InlineData("GET", "{}", null)]
    [InlineData("PUT", """{"idempotency-key": "mine"}""", "mine")]
    public async Task A_reading_gets_no_key_and_an_own_key_stays(string method, string headers, string? key)
    {
        await using var peer = await WebPeer.StartAsync((_, _) => Task.CompletedTask);
        await using var runtime = await TestRuntime.StartAsync();
        var send = Send("A", peer, method);
        send["requestHeaders"] = Input("Object", headers);

        await runtime.RunAsync(Definition("keys", send));

        var sent = new Dictionary<string, string>(peer.Requests.ShouldHaveSingleItem().Headers, StringComparer.OrdinalIgnoreCase);
        sent.GetValueOrDefault(Key).ShouldBe(key);
    }

    private static JsonObject Send(string id, WebPeer peer, string method) =>
        Activity("Elsa.FlowSendHttpRequest", id, ("url", Literal(peer.Address)), ("method", Literal(method)));
}
