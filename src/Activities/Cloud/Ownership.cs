using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.AntiAffinityGroups;
using Masterplan.Exoscale.SecurityGroups;
using Masterplan.Exoscale.Templates;

namespace Masterplan.Activities.Cloud;

/// <summary>These kinds of resources have no labels, and a name proves nothing. Their description or their content does.</summary>
internal static class Ownership
{
    public const string OfTemplates = "Registered by Masterplan";

    public static string OfSecurityGroup(ClusterScope scope, PlannedGroup group) =>
        $"{ClusterPlan.Word(group.Role)}s of cluster {scope.Cluster}";

    public static string OfAntiAffinityGroups(ClusterScope scope) => $"Nodes of cluster {scope.Cluster}";

    public static bool Owns(this ClusterScope scope, SecurityGroup group) =>
        scope.Plan.Groups.Any(planned => planned.Name == group.Name && group.Description == OfSecurityGroup(scope, planned));

    public static bool Owns(this ClusterScope scope, AntiAffinityGroup group) => group.Description == OfAntiAffinityGroups(scope);

    public static bool IsOurs(Template template) => template.Description == OfTemplates;

    /// <summary>The ledger vouches for the key of a cluster that has lost its secrets, or whose fingerprint has an unknown form.</summary>
    public static async Task<bool> OwnsAsync(this ClusterScope scope, Exoscale.SshKeys.SshKey key)
    {
        var isKnown = await scope.FindAsync(ResourceKinds.SshKey, key.Name) is not null;
        if (PublicKeyOf(scope) is not { } ours || key.Fingerprint?.Split(':').Length != MD5.HashSizeInBytes)
            return isKnown;
        var old = scope.Secrets.FindRotation(scope.Cluster)?.Old.Ssh.PublicKey;
        return KeyFingerprints.Recognize(scope, key.Fingerprint, ours)
            || (old is not null && KeyFingerprints.Recognize(scope, key.Fingerprint, old));
    }

    /// <summary>Null without the key ring, which a teardown must not need.</summary>
    private static string? PublicKeyOf(ClusterScope scope)
    {
        try
        {
            return scope.Secrets.FindSshKey(scope.Cluster)?.PublicKey;
        }
        catch (SecretException)
        {
            return null;
        }
    }

    /// <summary>An earlier release took over groups by their name. Their nodes are in them, so they are used but never deleted.</summary>
    public static async Task DemandAsync(ClusterScope scope, string kind, string name, Guid id, bool isOurs)
    {
        if (!isOurs && (await scope.FindAsync(kind, name))?.ResourceId != id.ToString())
            throw Foreign(scope, kind, name);
    }

    public static ConfigurationException Foreign(ClusterScope scope, string kind, string name) => new($"The {kind} '{name}'", "",
        $"Cluster '{scope.Cluster}' needs this name, but the existing one is not the cluster's, and was not touched. "
            + "Delete it if nobody needs it, or give the cluster another name.");
}
