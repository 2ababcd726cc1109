using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;

namespace Masterplan.Operations.Runs.Reservations;

/// <summary>A run that is suspended because of a fault may prevent the command that repairs the fault.</summary>
internal static class BlockedRemedies
{
    public static Condition Clear(Condition finding, ClusterWork work)
    {
        // No retry helps a run while it lacks a machine.
        var isOfMachine = finding.IsOfFailedNode || finding.Remedies is [{ When: Remedy.AddressChanged }];
        if (!isOfMachine && finding is not { IsFinding: true, Remedies: [{ When: Remedy.Always }] })
            return finding;
        if (finding.Remedies.Select(remedy => Blocker(remedy, work)).Max() is not { } run)
            return finding;

        if (!isOfMachine)
        {
            var lastResort = Clear(finding.Remedies[0], work) with { When = Remedy.StillFails };
            HintedText advice = $"{finding.HintedAdvice} If run '{run}' cannot finish before that, cancel it.";
            return finding.Advise(advice, finding.Remedies[0], lastResort);
        }

        var cleared = finding with { Remedies = [.. finding.Remedies.Select(remedy => Clear(remedy, work))] };
        return cleared.AdviseAlso($"Before that command, run {new Hint("runs", "cancel", run)}.");
    }

    public static Remedy Clear(Remedy remedy, ClusterWork work)
    {
        if (Blocker(remedy, work) is not { } run)
            return remedy;

        return remedy with { Commands = [["runs", "cancel", run], .. remedy.Commands] };
    }

    private static string? Blocker(Remedy remedy, ClusterWork work)
    {
        if (remedy.Commands is not [[var command, ..], ..])
            return null;
        if (Operation.All.FirstOrDefault(one => one.Command == command) is not { } operation)
            return null;

        return work.Obstacle(operation.Id) is { Pace: RunPace.Halted } run ? run.Id : null;
    }
}
