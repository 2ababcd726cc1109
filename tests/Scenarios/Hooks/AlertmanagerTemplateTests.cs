using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Runbooks;
using Masterplan.Tests.Support;
using Microsoft.AspNetCore.Http;

namespace Masterplan.Scenarios.Hooks;

public sealed class AlertmanagerTemplateTests
{
    private readonly JsonArray _silences = [];
    private readonly List<string> _deleted = [];

    [Fact]
    [Trait("Length", "long")]
    public async Task It_ends_every_silence_of_its_turn_and_no_other()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var file = Repository.PathOf("runbooks", "alertmanager-silence.json");
        await Runbook.ImportAsync(stage, await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken));
        var url = stage.Listen(AnswerAsync).TrimEnd('/');

        foreach (var (phase, turn) in new[] { ("before", "a"), ("before", "b"), ("before", "a"), ("after", "a"), ("after", "c") })
        {
            string[] inputs = [$"Url={url}", "Node=demo-worker-1", "Reason=reboot", $"Phase={phase}", $"Turn={turn}"];
            var options = inputs.SelectMany(input => Runbook.Words("--input", input));
            (await stage.RunAsync(["run", "alertmanager-silence", "demo", .. options])).ShouldSucceed();
        }

        _silences[0]!["matchers"]!.ToJsonString().ShouldBe("""[{"name":"node","value":"demo-worker-1","isRegex":false}]""");
        _deleted.ShouldBe(["/api/v2/silence/0", "/api/v2/silence/2"]);
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var request = context.Request;
        if (request.Method == "POST")
        {
            var silence = (await JsonNode.ParseAsync(request.Body))!;
            (silence["id"], silence["status"]) = ($"{_silences.Count}", new JsonObject { ["state"] = "active" });
            _silences.Add(silence);
        }
        else if (request.Method == "DELETE")
        {
            _deleted.Add(request.Path);
        }
        else if (request.Query["filter"] == "node=\"demo-worker-1\"")
        {
            await context.Response.WriteAsJsonAsync(_silences);
        }
    }
}
