using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Activities.Http;

public sealed class HttpVerdictTests
{
    private const int NoAnswer = 0;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("Flow", 200, "200", "continues")]
    [InlineData("Flow", 503, "200", "stops")]
    [InlineData("Flow", 204, "200", "stops")]
    [InlineData("Flow", 404, "200", "stops")]
    [InlineData("Flow", NoAnswer, "200", "stops")]
    [InlineData("Flow", 503, null, "stops")]
    [InlineData("Flow", 204, null, "ends")]
    [InlineData("Flow", 404, "404", "continues")]
    [InlineData("Flow", 503, "Unmatched status code", "continues")]
    [InlineData("Flow", 204, "Done", "continues")]
    [InlineData("Flow", 503, "Done", "continues and warns")]
    [InlineData("Flow", NoAnswer, "Done", "stops")]
    [InlineData("", 204, null, "ends")]
    [InlineData("", 503, null, "stops")]
    [InlineData("", NoAnswer, null, "stops")]
    [InlineData("", 503, "Done", "continues and warns")]
    [InlineData("", NoAnswer, "Done", "continues and warns")]
    public async Task Reply_that_no_connection_takes_stops_the_run(string kind, int status, string? port, string expected)
    {
        await using var peer = await AnsweringAsync(status);
        await using var runtime = await TestRuntime.StartAsync();

        var run = await runtime.RunAsync(Sends(kind, peer, port));

        var warnings = await runtime.Instances.JournalAsync(run.Id, new() { EventNames = ["Warning"] }, cancellationToken: Token);
        var result = (run.SubStatus, run.IncidentCount, runtime.Lines.Length, warnings.TotalCount) switch
        {
            (WorkflowSubStatus.Suspended, 1, 0, 0) => "stops",
            (WorkflowSubStatus.Finished, 0, 0, 0) => "ends",
            (WorkflowSubStatus.Finished, 0, 1, 0) => "continues",
            (WorkflowSubStatus.Finished, 0, 1, 1) => "continues and warns",
            var other => $"{other}",
        };
        result.ShouldBe(expected);
    }

    [Fact]
    public async Task Skip_never_takes_the_port_of_a_status_code()
    {
        await using var peer = await AnsweringAsync(503);
        await using var runtime = await TestRuntime.StartAsync();
        var run = await runtime.RunAsync(Sends("Flow", peer, "200"));

        var refusal = await Should.ThrowAsync<RunStateException>(() => runtime.Runtime.SkipAsync(run.Id, cancellationToken: Token));

        refusal.Message.ShouldContain("Only its own result can take the port '200'");
        runtime.Lines.ShouldBeEmpty();
    }

    private static Task<WebPeer> AnsweringAsync(int status) => WebPeer.StartAsync((context, _) =>
    {
        if (status == NoAnswer)
            context.Abort();
        else
            context.Response.StatusCode = status;
        return Task.CompletedTask;
    });

    private static JsonObject Sends(string kind, WebPeer peer, string? port)
    {
        var send = Activity($"Elsa.{kind}SendHttpRequest", "S", ("url", Literal(peer.Address)));
        if (kind == "Flow")
            send["expectedStatusCodes"] = Input("Object", "[200,404]");
        return Definition("sends", port is null ? Chart([send]) : Chart([send, Write("W", "next")], $"S:{port}->W"));
    }
}
