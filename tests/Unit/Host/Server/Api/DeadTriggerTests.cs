using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Api;

/// <summary>A published trigger can start its workflow, or its author gets a refusal or a warning.</summary>
public sealed class DeadTriggerTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_endpoint_that_no_request_can_reach_is_refused()
    {
        string[][] rows =
        [
            ["deploy", "deploy"],
            ["deploy", "/Deploy/"],
            ["deploy/{app}", "deploy/{name}"],
            ["deploy/{app:int}", "deploy/{app:alpha}"],
            ["deploy/{*rest}", "deploy/{**rest}"],
            ["deploy/{app}", "deploy/{app=shop}"],
            ["deploy", "deploy/{app}", "deploy/{app?}"],
            ["deploy/../shop"],
        ];
        await using var server = await TestServer.StartAsync();
        var published = new List<string>();
        foreach (var (row, paths) in rows.Index())
        {
            var own = paths.Select((path, index) => Endpoint($"e{index}", $"own{row}/{path.Trim('/')}", starts: true));
            if (await PublishAsync(server, $"own{row}", [.. own]))
                published.Add($"in one workflow: {string.Join(' ', paths)}");

            var isPublished = true;
            foreach (var (index, path) in paths.Index())
                isPublished &= await PublishAsync(server, $"each{row}-{index}", Endpoint("e", $"each{row}/{path.Trim('/')}", starts: true));
            if (isPublished)
                published.Add($"in several workflows: {string.Join(' ', paths)}");
        }

        published.ShouldBeEmpty();
    }

    [Fact]
    public async Task The_narrower_of_two_paths_gets_its_requests()
    {
        (string Wide, string Narrow, string Request)[] rows =
        [
            ("{app}", "shop", "shop"),
            ("{*rest}", "{app}", "shop"),
            ("{*rest}", "{app}/{version}", "shop/2"),
            ("{app?}", "{app}", "shop"),
            ("{file}", "{name}.json", "shop.json"),
        ];
        await using var server = await TestServer.StartAsync();
        var answers = new List<string>();
        foreach (var (index, row) in rows.Index())
        {
            (await PublishAsync(server, $"a{index}", Endpoint("e", $"{index}/{row.Wide}", starts: true), Response("r", "'wide'"))).ShouldBeTrue();
            (await PublishAsync(server, $"b{index}", Endpoint("e", $"{index}/{row.Narrow}", starts: true), Response("r", "'narrow'"))).ShouldBeTrue();
            using var answer = await server.SendAsync(HttpMethod.Post, $"/workflows/{index}/{row.Request}", "{}");
            answers.Add(await answer.Content.ReadAsStringAsync(Token));
        }

        answers.ShouldBe(rows.Select(_ => "narrow"));
    }

    [Fact]
    public async Task A_schedule_or_event_that_never_starts_a_run_gets_a_warning()
    {
        (string Type, string Input, string Value, int Count, string? Strategy, string Warning)[] rows =
        [
            ("Cron", "cronExpression", "0 0 30 2 *", 1, null, "never comes"),
            ("StartAt", "dateTime", "2020-01-01T00:00:00Z", 1, null, "has passed"),
            ("Event", "eventName", "Go", 2, "SingletonStrategy", "only one run"),
            ("Cron", "cronExpression", "0 0 * * *", 2, "SingletonStrategy", "only one run"),
            ("Timer", "interval", "01:00:00", 2, "SingletonStrategy", "only one run"),
            ("Cron", "cronExpression", "0 0 29 2 *", 1, null, ""),
            ("StartAt", "dateTime", "2200-01-01T00:00:00Z", 1, null, ""),
            ("Event", "eventName", "Go", 2, null, ""),
            ("Event", "eventName", "Go", 2, "QueuedSingletonStrategy", ""),
        ];
        await using var server = await TestServer.StartAsync();
        var definitions = server.Services.GetRequiredService<IWorkflowDefinitions>();

        var warnings = rows.Select(row =>
        {
            var triggers = Enumerable.Range(0, row.Count).Select(index =>
                Activity($"Elsa.{row.Type}", $"t{index}", (row.Input, Literal(row.Value)), ("canStartWorkflow", true)));
            var saved = Save("late", new() { ["activationStrategyType"] = row.Strategy }, [.. triggers]);
            return string.Concat(definitions.Warnings(JsonNode.Parse(saved)!["model"]!.DeepClone().AsObject()).Texts());
        });

        rows.Zip(warnings).Where(pair => !Fits(pair.Second, pair.First.Warning)).ShouldBeEmpty();

        static bool Fits(string warning, string expected) => expected.Length == 0 ? warning.Length == 0 : warning.Contains(expected);
    }

    private static async Task<bool> PublishAsync(TestServer server, string id, params JsonObject[] steps)
    {
        var token = await server.TokenAsync(AccessRole.Admin);
        using var answer = await server.SendAsync(HttpMethod.Post, "/elsa/api/workflow-definitions", Save(id, null, steps), token);
        return answer.IsSuccessStatusCode;
    }
}
