using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Host.Tests.Web;

namespace Masterplan.Host.Tests.Operations.Plans;

public sealed class WritesInPlansTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_plan_refuses_each_write_that_a_step_forgets_to_guard()
    {
        await using var server = await TestServer.StartWithCloudAsync();
        var plan = new ClusterPlan(ClusterSpecReader.Read("", "demo"));
        var scope = new ClusterScope(null, new Preview(server.Services, plan, stored: null), Token);
        Func<Task>[] writes =
        [
            () => scope.Cloud.Instances.DeleteAsync(Guid.NewGuid(), Token),
            () => scope.Ledger.RecordAsync("demo", ResourceKinds.Instance, "demo-worker-1", "run", "id", null, null, Token),
            () => scope.Registry.RememberAsync("demo", "demo-worker-1", row => row.Version = "v1.37.1", Token),
            () => scope.Databases.ChangeDocumentAsync<string>("planted", _ => "text", Token),
        ];

        foreach (var write in writes)
            await Should.ThrowAsync<ChangeInPlanException>(write);

        (await scope.HeldAsync()).ShouldBeEmpty();
        (await scope.NodesAsync()).ShouldBeEmpty();
        (await scope.Databases.FindDocumentAsync<string>("planted", Token)).ShouldBeNull();
    }
}
