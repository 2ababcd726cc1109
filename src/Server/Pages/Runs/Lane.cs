using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;
using Masterplan.Server.Pages.Parts;

namespace Masterplan.Server.Pages.Runs;

/// <summary>The steps that a run has executed on one node, or on the cluster as a whole.</summary>
internal sealed record Lane(string Name, IReadOnlyList<RunStep> Steps, Status Status)
{
    private static readonly char[] Digits = [.. "0123456789"];

    /// <summary>The cluster comes first, then its masters, then each pool. Shorter names come first, so that 2 is before 10.</summary>
    public static IReadOnlyList<Lane> Of(RunView view)
    {
        var failed = view.Failures.Select(incident => incident.ActivityInstanceId).ToHashSet(StringComparer.Ordinal);
        var ofRun = RunDetail.NodeOf(view.Instance);
        var isNamedById = ofRun == view.Instance.DefinitionId;
        var masters = $"{ofRun}-{ClusterPlan.Word(NodeRole.Master)}-";
        return
        [
            .. from step in view.Detail.Steps
               group step by step.Node into steps
               let pool = steps.Key.TrimEnd(Digits)
               orderby steps.Key != ofRun, pool != masters, pool, steps.Key.Length, steps.Key
               let name = steps.Key == ofRun && isNamedById ? view.Run.Workflow : steps.Key
               select new Lane(name, [.. steps], StatusOf([.. steps], failed)),
        ];
    }

    public static Status StatusOf(RunStep step, DateTimeOffset now) => step switch
    {
        { IsSkipped: true } => Status.Idle("skipped"),
        { BadOutcome: { } outcome } => Status.Warn(outcome.ToLowerInvariant()),
        { Status: "completed" } => Status.Good(Words.Took((step.CompletedAt ?? now) - step.StartedAt)),
        { Status: "faulted" } => Status.Bad("failed"),
        { IsUnderWay: true, Error: not null } => Status.Warn($"retrying for {Words.Took(now - step.StartedAt)}"),
        { IsUnderWay: true } => Status.Busy($"running for {Words.Took(now - step.StartedAt)}"),
        _ => Status.Idle("cancelled"),
    };

    private static Status StatusOf(List<RunStep> steps, HashSet<string> failed)
    {
        if (steps.Find(step => failed.Contains(step.Execution)) is { } stopped)
            return Status.Bad(stopped.Name);
        if (steps.Find(step => step.IsUnderWay) is { } running)
            return running.Error is null ? Status.Busy(running.Name) : Status.Warn(running.Name);
        var isDone = steps.TrueForAll(step => step.Status == "completed");
        if (!isDone && steps.Find(step => step.BadOutcome is not null) is { BadOutcome: { } outcome })
            return Status.Warn(outcome.ToLowerInvariant());
        return isDone ? Status.Good(Plural.Of(steps.Count(step => !step.IsSkipped), "step")) : Status.Idle("cancelled");
    }
}
