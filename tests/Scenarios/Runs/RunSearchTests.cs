using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Runs;

public sealed class RunSearchTests
{
    [Fact]
    public async Task A_run_is_found_by_its_version_its_nodes_and_its_incidents()
    {
        await using var stage = new Stage();
        var run = (await stage.BootstrapIntoQuotaAsync()).Run;
        foreach (var text in new[] { Pins.Kubernetes, "demo-master-1", "demo-worker", "quota" })
            (await stage.RunAsync("runs", "--search", text)).ShouldSucceed().Output.ShouldContain(run, customMessage: text);
        (await stage.RunAsync("runs", "--search", "demo-gpu")).ShouldSucceed().Output.ShouldNotContain(run);
    }
}
