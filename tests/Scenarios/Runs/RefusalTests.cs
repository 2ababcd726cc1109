using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Runs;

public sealed class RefusalTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_command_that_reads_a_secret_stops_at_the_limit()
    {
        await using var stage = new Stage();
        string[] commands = ["secrets set demo a", "users add ann", "users password ann", "registry-login demo quay.io --username a", "notifications add a --kind slack"];

        foreach (var command in commands)
            (await stage.PipeAsync(new('a', 300_000), command.Split(' '))).ShouldExitWith(2).Errors.ShouldContain("more than 262,144");
    }

    [Fact]
    public async Task Every_route_says_why_it_refuses_a_body()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var remote = await stage.ServeAsync(Token, "admin");
        remote.Host.Use(remote.Key!);
        var http = remote.Host.Http;
        var routes = JsonNode.Parse(await http.GetStringAsync("api/openapi.json", Token))!["paths"]!.AsObject()
            .Where(route => route.Value!["post"]?["requestBody"] is not null)
            .Select(route => Regex.Replace(route.Key, "{.*?}", "demo")).ToList();

        routes.Count.ShouldBeGreaterThan(10);
        foreach (var route in routes)
        {
            (await RefusalAsync(route, "[1]")).ShouldNotBeEmpty(route);
            (await RefusalAsync(route, "{")).ShouldNotBeEmpty(route);
            (await RefusalAsync(route, "a", "text/plain")).ShouldNotBeEmpty(route);
        }

        (await RefusalAsync("/api/clusters/demo/secrets/pin", """{"value": 1234}""")).ShouldContain("\"value\":[\"Expected a string");
        (await RefusalAsync("/api/notifications/channels/a", """{"to": "b"}""")).ShouldContain("\"to\":[\"Expected a list");

        async Task<string> RefusalAsync(string route, string body, string type = "application/json")
        {
            using var content = new StringContent(body, Encoding.UTF8, type);
            using var answer = await http.PostAsync(route, content, Token);
            ((int)answer.StatusCode).ShouldBeInRange(400, 499, route);
            return await answer.Content.ReadAsStringAsync(Token);
        }
    }
}
