using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Access;

/// <summary>No expression is evaluated. A policy allows everything, unless its binding denies a request for lack of parameters.</summary>
internal static class AdmissionPolicies
{
    /// <summary>Null if no policy refuses the request.</summary>
    public static string? Refusal(ApiCluster cluster, AccessRequest request)
    {
        var refusals =
            from binding in cluster.Objects.List("validatingadmissionpolicybindings")
            let policy = cluster.Objects.Find("validatingadmissionpolicies", "", binding.Text("spec", "policyName") ?? "")
            where policy is not null && policy.Text("spec", "failurePolicy") != "Ignore" && LacksParameters(cluster, policy, binding)
            where AdmissionWebhooks.Intercepts(cluster, policy.At("spec", "matchConstraints"), "resourceRules", request, labels: null)
            select $"ValidatingAdmissionPolicy '{policy.Name()}' with binding '{binding.Name()}' denied request: "
                + "failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction";
        return refusals.FirstOrDefault();
    }

    private static bool LacksParameters(ApiCluster cluster, JsonObject policy, JsonObject binding)
    {
        var reference = binding.At("spec", "paramRef");
        return policy.Text("spec", "paramKind", "kind") == "ConfigMap"
            && reference.Text("parameterNotFoundAction") == "Deny"
            && cluster.Objects.Find("configmaps", reference.Text("namespace") ?? "", reference.Text("name") ?? "") is null;
    }
}
