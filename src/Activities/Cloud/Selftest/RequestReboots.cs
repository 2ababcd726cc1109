using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Selftest;

[Activity("Masterplan", "Self-test",
    "Marks each node of the self-test as waiting for a reboot, as an update of Flatcar does.",
    DisplayName = "Request reboots")]
public sealed class RequestReboots : SelftestStep
{
    private protected override string StageOf(ActivityExecutionContext context) => Stages.Reboot;

    private protected override async Task<Progress> TestAsync(SelftestScope test)
    {
        var scope = await test.OfClusterAsync();
        foreach (var planned in scope.Plan.AllNodes)
        {
            await using var node = await scope.OpenAsync(planned.Name);
            await scope.UploadAsync(node, [TextFile.Readable(RebootNode.Flag, "\n")]);
        }

        return Progress.Done;
    }
}
