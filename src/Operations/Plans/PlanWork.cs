using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Operations.Catalog;

namespace Masterplan.Operations.Plans;

/// <summary>The content of a plan without the details that differ from one minute to the next, so that plans can be compared.</summary>
internal static class PlanWork
{
    public static List<string> Of(RunPreview plan)
    {
        var troubled =
            from workload in plan.Workloads
            where workload.Outcome != WorkloadForecast.Moves && workload.Kind != "Job"
            select $"{workload.Kind} '{workload.Namespace}/{workload.Name}': {workload.Outcome}";
        var steps = plan.Steps.Where(IsLasting);

        // The step of a user's workflow may put the time into a name or a command.
        var isOperation = Operation.Find(plan.Workflow) is not null;
        var work = isOperation ? steps.SelectMany(InDetail) : steps.Select(step => $"{step.Verb} {step.SubjectKind} {step.Node}");
        return [.. plan.Changes, .. troubled, .. work];
    }

    /// <summary>Changes with the stored spec, the work and the losses. Pods of Jobs come and go, so their data does not count.</summary>
    public static string DigestOf(RunPreview plan)
    {
        var losses = plan.LossItems.Where(loss => !loss.IsOfJob).Select(loss => loss.Id);
        var lines = Of(plan).Concat(losses).Distinct().Order(StringComparer.Ordinal);

        // With the hidden values in it, the digest would let an operator test guesses of a password.
        var stored = plan.StoredSpec is null ? "" : HiddenValues.Hide(SpecWriter.Write(plan.StoredSpec));
        return DigestOf([plan.Cluster, stored, .. lines]);
    }

    public static string DigestOf(IEnumerable<string> lines) =>
        Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(lines)), 0, 12);

    /// <summary>
    /// Pods come and go, so drains count by their nodes, and by their effects on workloads.
    /// The changed fields stand for the changes of the records.
    /// </summary>
    private static bool IsLasting(PlannedStep step) =>
        step.Data is not ({ DependsOnTheMoment: true } or { FreesVolumes: true } or { Verb: Verbs.Store });

    private static IEnumerable<string> InDetail(PlannedStep step) =>
        step.Fields.Select(field => $"{step.What}: {field}").DefaultIfEmpty(step.What);
}
