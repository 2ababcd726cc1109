using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Host.Tests.Operations.Access;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Steering;

/// <summary>A server whose clusters have specs, but no machines. A test can declare the records of a cluster old.</summary>
public sealed class SteeredServer : IAsyncLifetime
{
    private readonly Generations _generations = new();

    internal TestServer Server { get; private set; } = null!;

    internal IWorkflowInstances Runs => Get<IWorkflowInstances>();

    public async ValueTask InitializeAsync() =>
        Server = await TestServer.StartWithCloudAsync(replace: services => services.AddSingleton<IGenerations>(_generations));

    public ValueTask DisposeAsync() => Server.DisposeAsync();

    public void Outdate(string cluster) => _generations.Old[cluster] = true;

    internal T Get<T>() where T : notnull => Server.Services.GetRequiredService<T>();

    internal async Task<Trial> NewTrialAsync()
    {
        var trial = new Trial(this, $"t{Guid.NewGuid():N}"[..10]);
        await Get<ClusterRegistry>().AcceptAsync(trial.Cluster, "", default);
        return trial;
    }

    private sealed class Generations : IGenerations
    {
        public ConcurrentDictionary<string, bool> Old { get; } = new();

        public Task CheckAsync(ClusterScope scope) =>
            Old.ContainsKey(scope.Cluster) ? throw new OldRecordsException(scope.Cluster, "a test says so") : Task.CompletedTask;

        public Task BeforeChangeAsync(ClusterScope scope, Func<Task<bool>>? hasBegun = null) => CheckAsync(scope);

        public Task SettleAsync(ClusterScope scope) => Task.CompletedTask;
    }
}

/// <summary>A request with its body, and another body that asks for something else.</summary>
internal sealed record Call(string Path, string Body = "", string? OtherBody = null)
{
    public HttpMethod Method { get; init; } = HttpMethod.Post;

    /// <summary>The workflow whose runs the request starts, if that is not the trial's own.</summary>
    public string? Starts { get; init; }

    /// <summary>Without a body, the other request differs in its query.</summary>
    public Call Other => OtherBody is null ? this with { Path = $"{Path}{(Path.Contains('?') ? '&' : '?')}other=1" } : this with { Body = OtherBody };
}

internal sealed record Answer(HttpStatusCode Status, bool IsReplay, string Text)
{
    public bool IsAccepted => Status is < HttpStatusCode.BadRequest;
}

/// <summary>
/// One cluster and one workflow. The workflow ends with two steps on a second cluster, whose name it computes.
/// The last asks for an approval, so each approval of the second cluster shows that a run has got there.
/// </summary>
internal sealed class Trial(SteeredServer fixture, string id)
{
    private int _version;

    public SteeredServer Fixture => fixture;

    public string Workflow => id;

    public string Cluster => $"{id}-a";

    public string Elsewhere => $"{id}-b";

    public string StartingInput => $$"""{"Cluster": "{{Cluster}}"}""";

    /// <summary>Publishes these steps, followed by those on the second cluster.</summary>
    public Task PublishAsync(params JsonObject[] steps) => PublishAsync(id, [.. steps, OnElsewhere("Masterplan.WaitForOtherRuns", "work"), AskElsewhere()]);

    public JsonObject AskElsewhere() => OnElsewhere("Masterplan.WaitForApproval", "last", ("subject", Literal($"Here, in version {++_version}?")));

    public async Task PublishAsync(string workflow, JsonObject[] steps)
    {
        var model = JsonNode.Parse(Save(workflow, new() { ["incidentStrategyType"] = "ContinueWithIncidentsStrategy" }, steps))!["model"]!;
        model["inputs"] = JsonNode.Parse("""[{"name": "Cluster", "type": "String"}, {"name": "Note", "type": "String"}]""");
        await fixture.Get<IWorkflowDefinitions>().ImportAsync(model.ToJsonString());
    }

    public Task CreateElsewhereAsync() => fixture.Get<ClusterRegistry>().AcceptAsync(Elsewhere, "", default);

    /// <summary>An admin starts the workflow. Returns when the run waits or has an incident.</summary>
    public async Task<string> StartAsync(string? workflow = null)
    {
        var call = new Call($"/elsa/api/workflow-definitions/{workflow ?? id}/dispatch", $$"""{"input": {{StartingInput}} }""");
        var started = await SendAsync(call, await KeyAsync(AccessRole.Admin));
        var run = $"{JsonNode.Parse(started.Text)!["workflowInstanceId"]}";
        await TwoClusters.UntilAsync(async () =>
            (await fixture.Runs.BookmarksAsync(run)).Count > 0 || (await fixture.Runs.IncidentsAsync(run)).Count > 0);
        return run;
    }

    public Task<string> KeyAsync(AccessRole role, string? limit = null, string? name = null) => fixture.Server.Accounts.AddKeyAsync(
        name ?? $"{Guid.NewGuid():N}", role, terms: limit is null ? null : new("Admin", new([limit], known: [limit])));

    public async Task<Answer> SendAsync(Call call, string credential, string? idempotencyKey = null)
    {
        using var request = new HttpRequestMessage(call.Method, call.Path);
        if (call.Body.Length > 0)
            request.Content = new StringContent(call.Body, Encoding.UTF8, call.Body[0] == '{' ? "application/json" : "application/x-www-form-urlencoded");
        request.Headers.Authorization = new("ApiKey", credential);
        if (idempotencyKey is not null)
            request.Headers.Add("Idempotency-Key", idempotencyKey);

        using var answer = await fixture.Server.Client.SendAsync(request);
        return new(answer.StatusCode, answer.Headers.Contains("Idempotent-Replayed"), await answer.Content.ReadAsStringAsync());
    }

    public async Task<long> CountRunsAsync(Call call) => (await fixture.Runs.ListAsync(new() { DefinitionId = call.Starts ?? id })).TotalCount;

    public async Task<IReadOnlyList<Approval>> ApprovalsAsync(string cluster) => await fixture.Get<ApprovalBook>().ListAsync(cluster, default);

    public async Task<bool> HasArrivedAsync() => (await ApprovalsAsync(Elsewhere)).Count > 0;

    public async Task<bool> WasStoppedAsync() =>
        (await fixture.Runs.OpenIncidentsAsync()).Any(incident => incident.Message.Contains($"'{Elsewhere}', and") && incident.Message.Contains("is limited to"));

    private JsonObject OnElsewhere(string type, string step, params (string, JsonNode?)[] inputs) =>
        Activity(type, step, [("cluster", Input("JavaScript", $"'{id}' + '-b'")), .. inputs]);
}
