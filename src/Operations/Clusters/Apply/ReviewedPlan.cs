using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>What a saved plan allows. Less is fine, so the same file can complete an interrupted apply.</summary>
internal sealed record ReviewedPlan(
    string Cluster,
    string? Cloud,
    DateTimeOffset? ClusterCreatedAt,
    string Spec,
    IReadOnlyList<string> Losses,
    IReadOnlyList<string> Work)
{
    private const int MostNamed = 20;

    /// <summary>A key for plans cannot list the objects of changed manifests and charts. The review of the spec covers them.</summary>
    public bool LacksApplications { get; init; }

    public static ReviewedPlan Of(string spec, ApplyPlan plan)
    {
        var preview = plan.Plan;
        return new(preview.Cluster, preview.Cloud, plan.ClusterCreatedAt, spec, preview.LossIds, WorkOf(plan))
        {
            LacksApplications = UntrustedPlan.IsUnderWay && preview.ChangedFields.Any(change => ApplicationRules.Concerns(change.Path)),
        };
    }

    public void Check(ApplyPlan now)
    {
        if (Cloud != now.Plan.Cloud)
            throw PlanFiles.Refusal($"It was made for the cloud '{Cloud}'.");
        if (ClusterCreatedAt is not null && ClusterCreatedAt != now.ClusterCreatedAt)
            throw PlanFiles.Refusal("It was made for another cluster of this name.");

        if (LacksApplications)
            now = now with { Plan = now.Plan with { Steps = [.. now.Plan.Steps.Where(step => !IsOfApplication(step))] } };

        var newChanges = now.Plan with { Changes = [.. now.Plan.Changes.Except(Work)] };
        List<string> beyond =
        [
            .. now.LossesBeyond(Losses),
            .. PlanFolding.Changes(newChanges),
            .. WorkOf(now).Except(Work).Except(now.Plan.Changes),
        ];
        if (beyond.Count == 0)
            return;

        var named = beyond.Take(MostNamed).Select(one => $"\n- {Printable.Line(one)}");
        var more = beyond.Count > MostNamed ? $"\n- and {beyond.Count - MostNamed} more" : "";
        var details = $" It does not list these changes:{string.Concat(named)}{more}";
        throw PlanFiles.Refusal("It is outdated, because the cluster has changed since.", details);
    }

    private static bool IsOfApplication(PlannedStep step) =>
        step.SubjectKind == Subjects.Chart || step.Cause?.Split(' ')[0] is "manifest" or "chart";

    private static List<string> WorkOf(ApplyPlan plan) => [.. PlanWork.Of(plan.Plan), .. plan.Plan.NotPreviewed, .. plan.Plan.Unreached];
}
