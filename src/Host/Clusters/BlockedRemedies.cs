using Masterplan.Activities.Health;
using Masterplan.Host.Clusters.Operations;

namespace Masterplan.Host.Clusters;

/// <summary>A run that is suspended because of a lost machine would refuse the command that replaces it.</summary>
internal static class BlockedRemedies
{
    public static Finding Clear(Finding finding, ClusterWork work)
    {
        if (!finding.IsOfFailedNode || finding.Remedies is not [{ Commands: [[var command, ..]] } remedy])
            return finding;
        var operation = Operation.All.First(one => one.Command == command);
        if (work.Obstacle(operation.Id) is not { Pace: RunPace.Halted } run)
            return finding;

        IReadOnlyList<string> cancel = ["runs", "cancel", run.Id];
        var cleared = remedy with { Commands = [cancel, .. remedy.Commands] };
        return finding with { Text = $"{finding.Text} Run `masterplan runs cancel {run.Id}` first.", Remedies = [cleared] };
    }
}
