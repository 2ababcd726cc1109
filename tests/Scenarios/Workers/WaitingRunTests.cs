using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Losses;
using Masterplan.Scenarios.Rules;

namespace Masterplan.Scenarios.Workers;

/// <summary>A run that waits for an approval hides no failed node.</summary>
[Trait("Length", "long")]
public sealed class WaitingRunTests
{
    private const string Worker = "demo-worker-2";

    [Theory]
    [InlineData(Worker, "A repair of cluster 'demo' waits for an approval")]
    [InlineData("demo-worker-1", "A repair of cluster 'demo' waits for an approval")]
    [InlineData("demo-master-3", "Master 'demo-master-3' is not Ready")]
    public async Task A_failed_node_is_reported_beside_a_repair_that_asks(string node, string subject)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(masters: 3, workers: 3, $"{Desk.Bare}\nrepair: {{maxUnhealthyPercent: 100}}"));
        await LossCase.AddLocalVolumeAsync(stage, Worker);
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();
        await drill.CutPathAsync(Worker);
        await Desk.OpenAsync(stage);
        await drill.ExpectAsync("event", $"Approval needed: Delete the local volumes of '{Worker}'");

        if (node != Worker)
            await drill.PowerOffAsync(node);

        (await drill.ProblemOfAsync(node)).ShouldBe(subject);
    }
}
