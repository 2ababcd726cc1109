using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Operations.Runs.Reservations;

public sealed class ClusterLocksTests
{
    private const string Waits = """{"definitionId":"waits","root":{"id":"go","type":"Elsa.Event","version":1,"eventName":{"typeName":"String","expression":{"type":"Literal","value":"Go"}}}}""";

    [Fact]
    public async Task The_disruption_lock_of_a_run_is_released_only_after_its_end()
    {
        var token = TestContext.Current.CancellationToken;
        await using var server = await TestServer.StartAsync();
        var (runtime, disruption) = (server.Services.GetRequiredService<IWorkflowRuntime>(), server.Services.GetRequiredService<DisruptionLock>());
        await server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("demo", "", token);
        await server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(Waits, token);
        var run = await runtime.StartAsync(new("waits"), token);
        await disruption.TakeAsync("demo", run, "an upgrade", token);
        using var refused = await server.SendAsync(HttpMethod.Delete, $"/api/clusters/demo/locks/{run}", token: await server.TokenAsync(AccessRole.Operator));
        refused.StatusCode.ShouldBe(HttpStatusCode.Conflict);
        ((string)JsonNode.Parse(await refused.Content.ReadAsStringAsync(token))!["detail"]!).ShouldContain("still under way");
        await runtime.CancelAsync(run, token);
        await runtime.WaitAsync(run, token);
        // As if the program had been killed before it released the lock.
        await disruption.TakeAsync("demo", run, "an upgrade", token);
        (await server.SendAsync(HttpMethod.Delete, $"/api/clusters/demo/locks/{run}", token: await server.TokenAsync(AccessRole.Operator))).StatusCode.ShouldBe(HttpStatusCode.NoContent);
        (await disruption.FindAsync("demo", token)).ShouldBeNull();
    }
}
