using Masterplan.Operations.Catalog;

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>The spec that a request asks for, and the saved plan that limits it.</summary>
internal sealed record ApplyRequest(string Spec, ReviewedPlan? Reviewed)
{
    public static ApplyRequest Of(OperationScope scope)
    {
        var spec = scope.Input.Text(ApplyOperation.Spec);
        if (!scope.Input.Values.ContainsKey(ApplyOperation.Plan.Name))
            return new(spec, null);

        var reviewed = scope.Get<PlanFiles>().Read(scope.Input.Text(ApplyOperation.Plan));
        if (reviewed.Cluster != scope.Cluster)
            throw PlanFiles.Refusal($"It was made for cluster '{reviewed.Cluster}', not '{scope.Cluster}'.");
        if (spec.Length > 0 && !ApplyOperation.Spec.AreSame(spec, reviewed.Spec))
            throw PlanFiles.Refusal("It was made for another spec.");

        return new(reviewed.Spec, reviewed);
    }
}
