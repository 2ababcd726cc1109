using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Monitoring;

public sealed class NotificationTests
{
    [Fact]
    public async Task A_suspended_run_is_reported_once_and_again_when_it_is_over()
    {
        await using var stage = new Stage();
        using var receiver = await ListenAsync(stage);
        var run = (await stage.BootstrapIntoQuotaAsync()).Run;

        await CheckAsync(stage, "problem-check:Runs");
        await CheckAsync(stage, "problem-check:Runs");
        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed();
        await CheckAsync(stage, "problem-check:Runs");

        var problem = await NextAsync(receiver, "problem", "The run of 'cluster-bootstrap' for cluster 'demo' is suspended");
        $"{problem["message"]}".ShouldContain($"masterplan runs retry {run}");
        await NextAsync(receiver, "resolved", $"{problem["subject"]}");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Drift_and_an_overdue_backup_are_reported_until_they_are_repaired()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var receiver = await ListenAsync(stage);
        await CheckAsync(stage, "drift-check");
        using (var portal = new Portal(stage))
            await portal.DeleteAsync("demo-worker-1");

        await CheckAsync(stage, "drift-check");
        $"{(await NextAsync(receiver, "problem", "Cluster 'demo' differs from its spec"))["message"]}".ShouldContain("demo-worker-1");
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        await CheckAsync(stage, "drift-check");
        await NextAsync(receiver, "resolved", "Cluster 'demo' differs from its spec");

        stage.Pass(TimeSpan.FromDays(2));
        await CheckAsync(stage, "problem-check:Clusters");
        await NextAsync(receiver, "problem", "The backup of cluster 'demo' is overdue");
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        await CheckAsync(stage, "problem-check:Clusters");
        await NextAsync(receiver, "resolved", "The backup of cluster 'demo' is overdue");
    }

    private static async Task<Receiver> ListenAsync(Stage stage)
    {
        var receiver = new Receiver(stage);
        (await stage.PipeAsync(receiver.Url, "notifications", "add", "hook", "--kind", "webhook")).ShouldSucceed();
        (await stage.RunAsync("notifications", "test")).ShouldSucceed();
        await NextAsync(receiver, "event", "Test message");
        return receiver;
    }

    private static async Task CheckAsync(Stage stage, string schedule) => (await stage.RunAsync("schedules", "run", schedule)).ShouldSucceed();

    private static async Task<JsonNode> NextAsync(Receiver receiver, string kind, string subject)
    {
        var notice = JsonNode.Parse((await receiver.NextAsync()).Body)!;
        ($"{notice["kind"]}", $"{notice["subject"]}").ShouldBe((kind, subject), notice.ToJsonString());
        return notice;
    }
}
