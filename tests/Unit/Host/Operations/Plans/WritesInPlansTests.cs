using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Repair;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Host.Tests.Web;

namespace Masterplan.Host.Tests.Operations.Plans;

public sealed class WritesInPlansTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_plan_refuses_changes_of_the_cloud_the_ledger_and_the_registry()
    {
        await using var server = await TestServer.StartWithCloudAsync();
        var plan = new ClusterPlan(ClusterSpecReader.Read("", "demo"));
        var scope = new ClusterScope(null, new Preview(server.Services, plan, stored: null), Token);
        Func<Task>[] writes =
        [
            () => scope.Cloud.Instances.DeleteAsync(Guid.NewGuid(), Token),
            () => scope.Ledger.RecordAsync("demo", ResourceKinds.Instance, "demo-worker-1", "run", "id", null, null, Token),
            () => scope.Registry.RememberAsync("demo", "demo-worker-1", row => row.Version = "v1.37.1", Token),
        ];

        foreach (var write in writes)
            await Should.ThrowAsync<ChangeInPlanException>(write);

        (await scope.HeldAsync()).ShouldBeEmpty();
        (await scope.NodesAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Later_steps_of_a_plan_see_its_records_and_nobody_else_does()
    {
        await using var server = await TestServer.StartWithCloudAsync();
        var plan = new ClusterPlan(ClusterSpecReader.Read("", "demo"));
        var run = new ClusterScope(server.Services, "run", plan, Token);
        run.Service<ReservationBook>().Save(new("demo", "planted", "deleted"), "stored");
        run.Service<ReservationBook>().Save(new("demo", "planted", "kept"), "stored");
        var preview = new Preview(server.Services, plan, stored: null);

        var step = new ClusterScope(null, preview, Token);
        await step.Databases.ChangeDocumentAsync<string>("planted", _ => "planned", Token);
        await step.ChangeRepairsAsync(record => record.Counted["run"] = DateTimeOffset.UnixEpoch);
        step.Service<ISecretStore>().Write("planted", "planned"u8);
        step.Service<ReservationBook>().Delete(new("demo", "planted", "deleted"));
        step.Service<ReservationBook>().TryAdd(new("demo", "planted", "kept"), "planned").ShouldBeFalse();
        step.Service<ReservationBook>().TryAdd(new("demo", "planted", "new"), "planned").ShouldBeTrue();

        (await ReadAsync(new(null, preview, Token))).ShouldBe("planned; 1; True; stored planned");
        (await ReadAsync(run)).ShouldBe("; 0; False; stored stored");

        static async Task<string> ReadAsync(ClusterScope scope)
        {
            var document = await scope.Databases.FindDocumentAsync<string>("planted", Token);
            var repairs = await scope.RepairsAsync();
            var hasSecret = scope.Service<ISecretStore>().Read("planted") is not null;
            var reservations = await scope.Service<ReservationBook>().ListAsync<string>("demo", "planted", Token);
            return $"{document}; {repairs.Counted.Count}; {hasSecret}; {string.Join(' ', reservations)}";
        }
    }
}
