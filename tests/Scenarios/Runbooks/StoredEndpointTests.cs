using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Scheduling;
using Microsoft.Data.Sqlite;
using static Masterplan.Scenarios.Scheduling.Flows;

namespace Masterplan.Scenarios.Runbooks;

[Trait("Needs", "time")]
public sealed class StoredEndpointTests
{
    [Theory]
    [InlineData(null, HttpStatusCode.Unauthorized)]
    [InlineData(false, HttpStatusCode.Accepted)]
    public async Task An_endpoint_that_an_earlier_release_has_stored_as_open_stays_open_only_if_it_says_so(bool? authorize, HttpStatusCode status)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var start = Endpoint("start", authorize);
        start["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        await stage.PublishChoreAsync(start, Endpoint("later", authorize), Step("Elsa.Event", new { eventName = "never" }));
        await StartRunAsync(stage);
        await StoreAsOpenAsync(stage);

        using var host = await ServingHost.StartAsync(stage, "1", Token);
        using var http = stage.Http(host.Http.BaseAddress);

        foreach (var path in (string[])["later", "start"])
        {
            using var content = new StringContent("{}", null, "application/json");
            using var answer = await http.PostAsync($"/workflows/{path}", content, Token);
            answer.StatusCode.ShouldBe(status, path);
        }
    }

    private static JsonObject Endpoint(string path, bool? authorize)
    {
        var endpoint = Step("Elsa.HttpEndpoint", new { path, authorize, supportedMethods = Runbook.Words("POST") });
        if (authorize is null)
            endpoint.Remove("authorize");
        return endpoint;
    }

    private static async Task StartRunAsync(Stage stage)
    {
        var key = await stage.KeyAsync();
        using var host = await ServingHost.StartAsync(stage, "1", Token);
        host.Use(key);
        using var answer = await host.Http.PostAsync("/workflows/start?cluster=demo", null, Token);
        answer.StatusCode.ShouldBe(HttpStatusCode.Accepted);
        host.Stop();
        (await host.EndAsync()).ShouldSucceed();
    }

    /// <summary>As release 0.7.0 has stored the trigger and the bookmark.</summary>
    private static async Task StoreAsOpenAsync(Stage stage)
    {
        await using var database = new SqliteConnection($"Data Source={Path.Combine(stage.Data, "masterplan.db")};Pooling=false");
        await database.OpenAsync(Token);
        await using var update = database.CreateCommand();
        update.CommandText = """
            UPDATE Triggers SET Payload=replace(Payload, '"authorize":true', '"authorize":false') WHERE DefinitionId='chore';
            UPDATE Bookmarks SET Payload=replace(Payload, '"authorize":true', '"authorize":false') WHERE Name='Elsa.HttpEndpoint';
            """;
        (await update.ExecuteNonQueryAsync(Token)).ShouldBe(2);
    }
}
