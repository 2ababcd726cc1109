using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;
using Microsoft.Extensions.Time.Testing;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Triggers;

public sealed class AddressedEventsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(null)]
    [InlineData("order")]
    public async Task Early_events_wait_for_their_run_in_order_and_outlast_its_host(string? correlationId)
    {
        var first = await TestRuntime.StartAsync(new FakeTimeProvider());
        var id = await StartAsync(first, [Event("Gate", "Open"), .. Receive("A"), .. Receive("B"), .. Receive("C")]);
        foreach (var payload in Enumerable.Range(1, 2))
            await first.Runtime.PublishEventAsync("Paid", payload, correlationId, correlationId is null ? id : null, Token);
        await first.IdleAsync(id);
        await first.StopAsync();

        await using (var second = await TestRuntime.StartAsync(folder: first.Folder))
        {
            await SendAsync(second, id, "Open");
            await second.IdleAsync(id);
            second.Lines.ShouldBe(["A 1", "B 2"]);
        }

        Directory.Delete(first.Folder, recursive: true);
    }

    [Fact]
    public async Task Second_event_for_one_waiting_step_is_kept_for_the_next()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var id = await StartAsync(runtime, [.. Receive("A"), .. Receive("B")]);
        await runtime.Runtime.PauseAsync(id, Token);
        await SendAsync(runtime, id, "Paid", 1);
        await SendAsync(runtime, id, "Paid", 2);

        await runtime.Runtime.ResumeAsync(id, Token);
        await runtime.IdleAsync(id);

        runtime.Lines.ShouldBe(["A 1", "B 2"]);
    }

    [Fact]
    public async Task Local_event_waits_for_a_later_step()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var publish = Activity(
            "Elsa.PublishEvent", "P", ("eventName", Literal("Paid")), ("isLocalEvent", Literal(true)), ("payload", Literal(1)));

        await StartAsync(runtime, [publish, .. Receive("A")]);

        runtime.Lines.ShouldBe(["A 1"]);
    }

    [Fact]
    public async Task Run_warns_only_of_unused_events_that_were_meant_for_it()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var id = await StartAsync(runtime, [Event("Gate", "Open")]);
        await runtime.Runtime.PublishEventAsync("ForAll", cancellationToken: Token);
        await runtime.Runtime.PublishEventAsync("ForOthers", correlationId: "order", cancellationToken: Token);
        await SendAsync(runtime, id, "Paid");
        await SendAsync(runtime, id, "Open");
        await runtime.WaitAsync(id);

        var journal = await runtime.Instances.JournalAsync(id, cancellationToken: Token);
        journal.Items.Where(entry => entry.EventName == "Warning").ShouldHaveSingleItem().Message!.ShouldContain("'Paid'");
    }

    [Fact]
    public async Task Event_for_an_unknown_or_ended_run_is_refused()
    {
        await using var runtime = await TestRuntime.StartAsync();
        var id = await StartAsync(runtime, []);

        await Should.ThrowAsync<RunNotFoundException>(() => SendAsync(runtime, "unknown", "Paid"));
        (await Should.ThrowAsync<RunStateException>(() => SendAsync(runtime, id, "Paid"))).Message.ShouldEndWith("has ended.");
    }

    [Theory]
    [InlineData(AddressedEvents.MostEvents, 1)]
    [InlineData(1, AddressedEvents.MostCharacters)]
    public async Task Full_run_takes_only_the_event_that_it_waits_for(int count, int length)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var id = await StartAsync(runtime, [Event("Gate", "Open")]);
        await Task.WhenAll(Enumerable.Range(0, count).Select(_ => SendAsync(runtime, id, "Paid", new string('x', length))));

        await Should.ThrowAsync<RunStateException>(() => SendAsync(runtime, id, "Paid"));
        await SendAsync(runtime, id, "Open");

        (await runtime.WaitAsync(id)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
    }

    private static JsonObject[] Receive(string id) =>
    [
        Activity("Elsa.Event", id, ("eventName", Literal("Paid")), ("result", To("v-got"))),
        WriteJs($"Write{id}", $"`{id} ${{getGot()}}`"),
    ];

    private static Task<int> SendAsync(TestRuntime runtime, string id, string name, object? payload = null) =>
        runtime.Runtime.PublishEventAsync(name, payload, instanceId: id, cancellationToken: Token);

    private static async Task<string> StartAsync(TestRuntime runtime, JsonObject[] steps)
    {
        await runtime.Definitions.ImportAsync(Definition("waits", Sequence(steps), variables: ["got"]).ToJsonString(), Token);
        var id = await runtime.Runtime.StartAsync(new StartRequest("waits") { CorrelationId = "order" }, Token);
        await runtime.IdleAsync(id);
        return id;
    }
}
