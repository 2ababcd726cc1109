using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Exoscale.Iam;

namespace Masterplan.Operations.Monitoring.Doctor;

/// <summary>Policies are programs in CEL. Only rules that are a plain list of operations are judged.</summary>
internal static partial class KeyPolicy
{
    private static readonly string[] Always =
    [
        "list-instance-types", "list-quotas", "list-templates", "register-template", "delete-template", "get-ssh-key",
        "register-ssh-key", "delete-ssh-key", "list-security-groups", "get-security-group", "create-security-group",
        "delete-security-group", "add-rule-to-security-group", "delete-rule-from-security-group", "attach-instance-to-security-group",
        "list-anti-affinity-groups", "create-anti-affinity-group", "delete-anti-affinity-group", "list-instances", "get-instance",
        "create-instance", "start-instance", "stop-instance", "reboot-instance", "delete-instance", "list-elastic-ips",
        "get-elastic-ip", "create-elastic-ip", "update-elastic-ip", "delete-elastic-ip", "attach-instance-to-elastic-ip",
        "detach-instance-from-elastic-ip",
    ];

    private static readonly string[] ForNetworks =
    [
        "list-private-networks", "get-private-network", "attach-instance-to-private-network", "detach-instance-from-private-network",
    ];

    private static readonly string[] ForProtection = ["add-instance-protection", "remove-instance-protection"];

    private static readonly string[] ForVolumes =
    [
        "list-block-storage-volumes", "detach-block-storage-volume", "delete-block-storage-volume", "list-block-storage-snapshots",
        "delete-block-storage-snapshot",
    ];

    private static readonly string[] ForSnapshots =
        ["create-block-storage-snapshot", "create-block-storage-volume"];

    private static readonly string[] ForVolumeKeys =
    [
        "list-iam-roles", "get-iam-role", "create-iam-role", "update-iam-role-policy", "delete-iam-role", "list-api-keys",
        "create-api-key", "delete-api-key",
    ];

    public static List<(string Service, string Operation)> NeededBy(ClusterPlan plan)
    {
        var compute = Always.ToList();
        if (plan.AllNodes.Any(node => plan.PrivateNetworksOf(node).Count > 0))
            compute.AddRange(ForNetworks);
        if (plan.Spec.Protected)
            compute.AddRange(ForProtection);
        if (plan.Spec.AddOns.Volumes)
            compute.AddRange(ForVolumes);
        if (plan.Spec.SavedVolumes().Count > 0)
            compute.AddRange(ForSnapshots);

        var iam = plan.Spec.AddOns.Volumes ? ForVolumeKeys : [];
        return [.. compute.Select(name => ("compute", name)), .. iam.Select(name => ("iam", name))];
    }

    /// <summary>Null if the answer depends on a rule that is not judged.</summary>
    public static bool? Allows(IamPolicy? policy, string service, string operation)
    {
        if (policy is null)
            return null;
        if (policy.Services?.GetValueOrDefault(service) is not { } own)
            return policy.DefaultServiceStrategy == "allow";
        if (own.Type != "rules")
            return own.Type == "allow";

        // The first true rule decides, and without one the call is refused.
        bool? verdict = false;
        foreach (var rule in (own.Rules ?? []).Reverse())
        {
            var (matches, allows) = (Matches(rule.Expression.Trim(), operation), rule.Action == "allow");
            if (matches == true)
                verdict = allows;
            else if (matches is null && verdict != allows)
                verdict = null;
        }

        return verdict;
    }

    private static bool? Matches(string expression, string operation)
    {
        if (expression is "true" or "false")
            return expression == "true";

        var match = PlainList().Match(expression.Replace('"', '\''));
        return match.Success ? match.Groups["name"].Captures.Any(name => name.Value == operation) : null;
    }

    [GeneratedRegex(@"\Aoperation(\s*==\s*'(?<name>[\w-]+)'|\s+in\s*\[\s*('(?<name>[\w-]+)'\s*(,\s*|(?=\])))*\])\z")]
    private static partial Regex PlainList();
}
