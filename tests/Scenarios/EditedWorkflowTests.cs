using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios;

public sealed class EditedWorkflowTests
{
    [Fact]
    public async Task An_upgrade_that_lost_its_steps_in_the_designer_is_no_success_and_keeps_no_lock()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await using (var records = stage.Records)
        {
            var document = (await records.Definitions.FindAsync("cluster-upgrade", cancellationToken: TestContext.Current.CancellationToken))!.Document;
            var connections = document["root"]!["connections"]!.AsArray();
            connections.Remove(connections.Single(one => (string?)one!["source"]!["activity"] == "TakeLock"));
            await records.Definitions.ImportAsync(document.ToJsonString(), TestContext.Current.CancellationToken);
        }

        var ended = (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1")).ShouldExitWith(15);
        ended.Summary["next"].ShouldContain("cluster 'demo' still has Kubernetes v1.36");
        (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary["disruptionLock"].ShouldBe("");
        var remote = await stage.ServeAsync(TestContext.Current.CancellationToken);
        (await remote.RunAsync("upgrade", "demo", "--to", "v1.37.1")).ShouldExitWith(15).Summary["next"].ShouldContain("cluster 'demo' still has Kubernetes v1.36");
        await remote.StopAsync();
    }
}
