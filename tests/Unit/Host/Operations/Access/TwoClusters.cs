using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Access;

/// <summary>A server with the specs of 'prod' and 'staging', but without machines. Only 'prod' demands a second person.</summary>
public sealed class TwoClusters : IAsyncLifetime
{
    private const string Prod = "secondPerson: true\ntriggers: [{name: nightly, workflow: cluster-backup, cron: '0 1 * * *'}]";

    internal TestServer Server { get; private set; } = null!;

    internal AdjustableClock Clock { get; } = new();

    internal IWorkflowInstances Runs => Server.Services.GetRequiredService<IWorkflowInstances>();

    public static JsonObject Ask(JsonObject? cluster = null) =>
        Activity("Masterplan.WaitForApproval", "ask", ("subject", Literal("May I?")), ("cluster", cluster ?? Literal("")));

    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var guard = new CancellationTokenSource(TestServer.Guard, TimeProvider.System);
        while (!await condition())
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, guard.Token);
    }

    public async ValueTask InitializeAsync()
    {
        Server = await TestServer.StartWithCloudAsync(replace: services => services.AddSingleton<TimeProvider>(Clock));
        var registry = Server.Services.GetRequiredService<ClusterRegistry>();
        await registry.AcceptAsync("prod", Prod, default);
        await registry.AcceptAsync("staging", "", default);
    }

    public ValueTask DisposeAsync() => Server.DisposeAsync();

    /// <summary>Returns the id of a workflow that runs these steps one after another.</summary>
    public async Task<string> PublishAsync(params JsonObject[] steps)
    {
        var id = $"flow-{Guid.NewGuid():N}";
        var model = JsonNode.Parse(Save(id, new() { ["incidentStrategyType"] = "ContinueWithIncidentsStrategy" }, steps))!["model"]!;
        model["inputs"] = JsonNode.Parse("""[{"name": "Cluster", "type": "String"}, {"name": "Run", "type": "String"}]""");
        await Server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(model.ToJsonString());
        return id;
    }

    /// <summary>A new key, which the admin creates unless a creator's token or key is given.</summary>
    public async Task<string> KeyAsync(string request, string? creator = null)
    {
        var made = await PostAsync($"/api/keys/{Guid.NewGuid():N}", request, creator ?? await Server.TokenAsync(AccessRole.Admin));
        made.Status.ShouldBe(HttpStatusCode.OK, made.Text);
        return $"{made.Json["key"]}";
    }

    public Task<string> StagingKeyAsync() => KeyAsync("""{"role": "Operator", "clusters": ["staging"]}""");

    public async Task<string> StartAsync(string workflow, string key, string input)
    {
        var started = await PostAsync($"/elsa/api/workflow-definitions/{workflow}/dispatch", $$"""{"input": {{input}} }""", key);
        started.Status.ShouldBe(HttpStatusCode.OK, started.Text);
        return $"{started.Json["workflowInstanceId"]}";
    }

    /// <summary>Waits until the run asks.</summary>
    public async Task<string> ApprovalOfAsync(string run)
    {
        var book = Server.Services.GetRequiredService<Activities.Safeguards.Approvals.ApprovalBook>();
        string? id = null;
        await UntilAsync(async () => (id = (await book.ListAsync(null, default)).FirstOrDefault(one => one.Run == run)?.Id) is not null);
        return id!;
    }

    public Task<Reply> PostAsync(string path, string body, string key) => SendAsync(HttpMethod.Post, path, body, key);

    public Task<Reply> GetAsync(string path, string key) => SendAsync(HttpMethod.Get, path, null, key);

    public async Task<Reply> SendAsync(HttpMethod method, string path, string? body, string key, string type = "application/json")
    {
        using var answer = await Server.SendAsync(method, path, body, key, type: type);
        return new(answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }
}

public sealed record Reply(HttpStatusCode Status, string Text)
{
    public JsonNode Json => JsonNode.Parse(Text)!;

    public void ShouldBe(HttpStatusCode status, string text = "")
    {
        Status.ShouldBe(status, Text);
        Text.ShouldContain(text);
    }
}
