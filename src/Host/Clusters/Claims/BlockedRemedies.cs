using Masterplan.Activities.Health;
using Masterplan.Activities.Notifications;

namespace Masterplan.Host.Clusters.Claims;

/// <summary>A run that is suspended because of a fault may prevent the command that repairs the fault.</summary>
internal static class BlockedRemedies
{
    public static Finding Clear(Finding finding, ClusterWork work)
    {
        if (!finding.IsOfFailedNode || finding.Remedies.Select(remedy => Blocker(remedy, work)).Max() is not { } run)
            return finding;
        return finding with
        {
            Text = $"{finding.Text} Before that command, run `masterplan runs cancel {run}`.",
            Remedies = [.. finding.Remedies.Select(remedy => Clear(remedy, work))],
        };
    }

    public static Remedy Clear(Remedy remedy, ClusterWork work) =>
        Blocker(remedy, work) is { } run ? remedy with { Commands = [["runs", "cancel", run], .. remedy.Commands] } : remedy;

    private static string? Blocker(Remedy remedy, ClusterWork work)
    {
        if (remedy.Commands is not [[var command, ..], ..])
            return null;
        var operation = Operation.All.FirstOrDefault(one => one.Command == command);
        return operation is not null && work.Obstacle(operation.Id) is { Pace: RunPace.Halted } run ? run.Id : null;
    }
}
