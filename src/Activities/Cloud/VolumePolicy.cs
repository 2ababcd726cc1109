using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Exoscale.Iam;

namespace Masterplan.Activities.Cloud;

/// <summary>The calls that the volume driver needs (exoscale-csi-driver, README.md).</summary>
internal static partial class VolumePolicy
{
    private static readonly string[] Anywhere = ["list-zones", "list-quotas"];

    private static readonly string[] InZone =
    [
        "get-block-storage-volume", "list-block-storage-volumes",
        "create-block-storage-volume", "delete-block-storage-volume",
        "attach-block-storage-volume-to-instance", "detach-block-storage-volume",
        "update-block-storage-volume-labels", "resize-block-storage-volume",
        "get-block-storage-snapshot", "list-block-storage-snapshots",
        "create-block-storage-snapshot", "delete-block-storage-snapshot",
    ];

    public static IamPolicy Of(ClusterSpec spec) => spec.LimitsVolumeKey()
        ? Of(spec.Zone)
        : Allowing(OneOf([Anywhere[0], .. InZone, Anywhere[1]]));

    /// <summary>Exoscale skips an invalid rule, so the limit is part of a rule that allows.</summary>
    public static IamPolicy Of(string zone) => Allowing(OneOf(Anywhere), $"zone == '{zone}' && {OneOf(InZone)}");

    /// <summary>The cloud may format an expression differently, so spaces and quotes do not count.</summary>
    public static bool AreSame(IamPolicy policy, IamPolicy desired) =>
        policy.DefaultServiceStrategy == desired.DefaultServiceStrategy
        && policy.Services is { Count: 1 }
        && RulesOf(policy).SequenceEqual(RulesOf(desired));

    private static IamPolicy Allowing(params string[] expressions) => new("deny", new Dictionary<string, IamServicePolicy>
    {
        ["compute"] = new("rules", [.. expressions.Select(expression => new IamRule("allow", expression))]),
    });

    private static string OneOf(string[] operations)
    {
        var names = string.Join("', '", operations);
        return $"operation in ['{names}']";
    }

    private static IEnumerable<string> RulesOf(IamPolicy policy)
    {
        var rules = policy.Services?.GetValueOrDefault("compute")?.Rules ?? [];
        return rules.Select(rule => Formatting().Replace($"{rule.Action}:{rule.Expression}", ""));
    }

    [GeneratedRegex("""[\s'"()]""")]
    private static partial Regex Formatting();
}
