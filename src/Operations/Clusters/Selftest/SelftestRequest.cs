using System.ComponentModel;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Clusters.Selftest;

internal sealed record SelftestRequest(
    [property: Description("A spec as YAML. Only its zone, operatorCidrs, versions, images, mirrors and add-ons are taken.")]
    string? Spec = null,
    [property: Description("Replaces the spec's zone.")] string? Zone = null,
    [property: Description("Replace the spec's access.operatorCidrs.")] IReadOnlyList<string>? OperatorCidrs = null,
    [property: Description("The version to upgrade to. Without it, the next patch.")] string? Version = null,
    [property: Description("A bucket in the zone, or https://SERVER/BUCKET, that may get one object.")]
    string? Bucket = null,
    [property: Description("Whether the cluster stays.")] bool Keep = false)
{
    /// <summary>Throws with every fault.</summary>
    public SelftestRecord ToRecord(string cluster, bool isRehearsal, bool hasBucketKey, DateTimeOffset now)
    {
        var faults = new List<ConfigurationFault>();
        var spec = SelftestSpec.Of(cluster, WithOptions(ReadSpec(faults)));
        var known = faults.ConvertAll(fault => fault.Path);
        faults.AddRange(ClusterSpecRules.Check(spec).Where(fault => !known.Contains(fault.Path)));
        if (!isRehearsal && spec.Access.OperatorCidrs.All(CloudChoice.IsRehearsalAddress))
            faults.Add(new("--operator-cidr", "Name this machine's public address, from which SSH reaches the nodes."));
        if (VersionFault(spec) is { } ofVersion)
            faults.Add(new("--to", ofVersion));

        var bucket = Bucket is null ? null : AddressOfBucket(spec, isRehearsal);
        if (Bucket is not null && bucket is null)
            faults.Add(new("--bucket", $"'{Bucket}' is neither the name of a bucket, nor https://SERVER/BUCKET."));
        if (Bucket is not null && !hasBucketKey && !isRehearsal)
            faults.Add(new("--bucket", $"It needs a key. Set {BucketKey.IdSetting} and {BucketKey.SecretSetting}."));
        if (faults.Count > 0)
            throw new ConfigurationException("The self-test", faults);

        var record = new SelftestRecord(cluster, SpecWriter.Write(spec), isRehearsal, now)
        {
            Version = Version ?? "",
            Bucket = $"{bucket}",
            KeepsCluster = Keep,
        };
        return spec.AddOns.Volumes ? record : record.Without(Stages.Volume, "The spec switches volumes off.");
    }

    private ClusterSpec ReadSpec(List<ConfigurationFault> faults)
    {
        var yaml = SpecText.IsBlank(Spec ?? "") ? "addOns: {ingress: traefik}" : Spec!;
        var name = ClusterSpecReader.NameIn(yaml) is { Length: > 0 } written ? written : WorkflowIds.Selftest;
        try
        {
            return ClusterSpecReader.Read(yaml, name);
        }
        catch (ConfigurationException refusal)
        {
            faults.AddRange(refusal.Faults);
            return ClusterSpecReader.Bind(yaml, name, isStored: false).Spec;
        }
    }

    private ClusterSpec WithOptions(ClusterSpec spec) => spec with
    {
        Zone = Zone ?? spec.Zone,
        Access = OperatorCidrs is [_, ..] ? spec.Access with { OperatorCidrs = OperatorCidrs } : spec.Access,
    };

    private string? VersionFault(ClusterSpec spec)
    {
        if (Version is null || !KubernetesVersion.TryParse(spec.Kubernetes.Version, out var first))
            return null;
        if (!KubernetesVersion.TryParse(Version, out var target))
            return $"'{Version}' is not a version; write it as {first with { Patch = first.Patch + 1 }}.";

        var isNext = target > first && target.Major == first.Major && target.Minor <= first.Minor + 1;
        return isNext ? null : $"The cluster begins with {first}. Name a newer patch, or the next minor version.";
    }

    private BucketAddress? AddressOfBucket(ClusterSpec spec, bool isRehearsal)
    {
        var url = Bucket!.Contains('/') ? Bucket : $"https://sos-{spec.Zone}.exo.io/{Bucket}";
        if (BucketAddress.Parse(url) is not { } address)
            return null;

        var named = spec with { Backup = new() { Bucket = address.Name } };
        var isValid = ClusterSpecRules.Check(named).All(fault => fault.Path != "backup.bucket");
        return isValid ? address with { IsRehearsal = isRehearsal } : null;
    }
}

/// <summary>What a self-test would order. If an earlier one is unfinished, a start continues that one instead.</summary>
/// <param name="Cloud"><c>rehearsal</c> or <c>exoscale</c>.</param>
/// <param name="Zone">The zone of its cluster.</param>
/// <param name="CostPerHour">In CHF, while the cluster has its largest size.</param>
/// <param name="KeepsCluster">Whether the cluster stays afterwards.</param>
/// <param name="Unfinished">The cluster of the earlier self-test.</param>
internal sealed record SelftestOffer(
    string Cloud, string Zone, decimal CostPerHour, bool KeepsCluster, string? Unfinished)
{
    private const decimal HoursPerMonth = 730;

    /// <summary>For the template, the volumes and their snapshots.</summary>
    private const decimal OfStorage = 0.01m;

    public static SelftestOffer Of(SelftestRecord test, bool isUnfinished)
    {
        var spec = ClusterSpecReader.Read(test.Spec, test.Cluster);
        var perHour = (ClusterCost.PerMonth(new(spec.WithThreeMasters()))!.Value / HoursPerMonth) + OfStorage;
        var cost = Math.Round(perHour, 2, MidpointRounding.ToPositiveInfinity);
        var unfinished = isUnfinished ? test.Cluster : null;
        return new(CloudName.Of(test.IsRehearsal)!, spec.Zone, cost, test.KeepsCluster, unfinished);
    }
}
