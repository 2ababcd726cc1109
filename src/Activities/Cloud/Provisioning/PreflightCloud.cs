using System.Net;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.InstanceTypes;
using Masterplan.Exoscale.PrivateNetworks;
using Masterplan.Exoscale.Quotas;
using Masterplan.Exoscale.Zones;

namespace Masterplan.Activities.Cloud.Provisioning;

internal static class CloudPreflight
{
    public static IEnumerable<ConfigurationFault> Check(
        ClusterPlan plan,
        IReadOnlyList<Zone> zones,
        IReadOnlyList<InstanceType> types,
        IReadOnlyList<Quota> quotas,
        int instancesHeld,
        int elasticIpsHeld) =>
    [
        .. Zone(plan, zones),
        .. Types(plan, types),
        .. Quotas(plan, quotas, instancesHeld, elasticIpsHeld),
        .. Ingress(plan),
    ];

    private static IEnumerable<ConfigurationFault> Zone(ClusterPlan plan, IReadOnlyList<Zone> zones)
    {
        if (zones.All(zone => zone.Name != plan.Spec.Zone))
            yield return new("zone",
                $"The cloud has no zone '{plan.Spec.Zone}'; "
                + $"it has {string.Join(", ", zones.Select(zone => zone.Name))}.");
    }

    internal static IEnumerable<ConfigurationFault> Types(ClusterPlan plan, IReadOnlyList<InstanceType> types)
    {
        var wantedTypes = plan.Spec
            .Pools()
            .Select(pool => ($"{pool.Path}.instanceType", pool.Pool.FullInstanceType()));
        foreach (var (path, wanted) in wantedTypes)
        {
            var type = types.FirstOrDefault(type => type.Name == wanted);
            if (type is null)
                yield return new(
                    path,
                    $"The cloud has no instance type '{wanted}'; "
                    + $"of the same family it has {FamilyOf(wanted, types)}.");
            else if (!type.Authorized || (type.Zones.Count > 0 && !type.Zones.Contains(plan.Spec.Zone)))
                yield return new(
                    path,
                    $"Instance type '{wanted}' is not open to this account in zone '{plan.Spec.Zone}'.");
            else if (type.Memory < 2L << 30)
                yield return new(
                    path,
                    $"Instance type '{wanted}' has {type.Memory >> 20} MiB of memory; "
                    + "a node needs 2048 at least.");
        }
    }

    public static IEnumerable<ConfigurationFault> Networks(
        ClusterPlan plan, IReadOnlyList<PrivateNetwork> networks) =>
        from item in Named(plan)
        let name = item.Name
        let count = networks.Count(network => network.Name == name)
        where count != 1
        let found = count == 0 ? "no private network" : $"{count} private networks"
        let all = string.Join(", ", networks.Select(network => network.Name).DefaultIfEmpty("none"))
        select new ConfigurationFault(
            item.Path, $"Zone '{plan.Spec.Zone}' has {found} called '{name}'; it has {all}.");

    internal static IEnumerable<(string Path, string Name)> Named(ClusterPlan plan) =>
    [
        .. plan.Spec.Network.Private is { Length: > 0 } name
            ? [("network.private", name)]
            : Array.Empty<(string, string)>(),
        .. plan.Spec
            .Pools()
            .SelectMany(pool =>
                pool.Pool.PrivateNetworks.Select(name => ($"{pool.Path}.privateNetworks", name))),
    ];

    /// <summary>Whether the nodes can reach each other, and the internet, over a network.</summary>
    public static IEnumerable<ConfigurationFault> OfNodes(ClusterPlan plan, PrivateNetwork network)
    {
        string[] others = [plan.Spec.Network.PodCidr, plan.Spec.Kubernetes.ServiceCidr];
        if (network.StartIp is not { Length: > 0 } first)
            yield return new(
                "network.private",
                $"Private network '{network.Name}' has no DHCP, so nodes would get no address there. "
                + "Give it a first and a last address.");
        else if (others.FirstOrDefault(cidr => IPNetwork.Parse(cidr).Contains(IPAddress.Parse(first)))
            is { } taken)
            yield return new(
                "network.private",
                $"Private network '{network.Name}' begins at {first}, "
                    + $"which {taken} of the pods or Services contains. "
                    + "Choose other ranges for these.");
        else if (network.Options is not { Routers.Count: > 0 }
            && plan.Spec.PoolsOfWorkers().FirstOrDefault(pool => !pool.Pool.PublicAddress).Path is { } path)
            yield return new(
                $"{path}.publicAddress",
                $"Private network '{network.Name}' names no router, "
                + "so nodes without a public address would not reach the internet. "
                + "Set its DHCP option 'routers' to your gateway.");
    }

    private static IEnumerable<ConfigurationFault> Ingress(ClusterPlan plan)
    {
        if (plan.Spec.AddOns.Ingress != "none" && plan.Workers.Count > 0
            && plan.Spec
                .PoolsOfWorkers()
                .All(pool =>
                    !pool.Pool.PublicAddress || (pool.Pool.Count == 0 && !pool.Pool.Autoscale.IsOn())))
            yield return new(
                "addOns.ingress",
                "No worker has a public address, so nothing would reach the ingress controller. "
                    + "Write none, or add workers with public addresses.");
    }

    private static IEnumerable<ConfigurationFault> Quotas(
        ClusterPlan plan, IReadOnlyList<Quota> quotas, int instancesHeld, int elasticIpsHeld) =>
    [
        .. Shortage(quotas, "workers.count", "instance", plan.AllNodes.Count() - instancesHeld),
        .. Shortage(quotas, "", "elastic-ip", plan.ElasticIps.Count - elasticIpsHeld),
    ];

    /// <summary>The names of the resources that exist are looked up by their kind.</summary>
    internal static IEnumerable<ConfigurationFault> TemplateAndKeyQuotas(
        ClusterPlan plan, IReadOnlyList<Quota> quotas, ILookup<string, string> made)
    {
        var missing = plan.Resources.Where(one => !made[one.Kind].Contains(one.Name)).ToLookup(one => one.Kind);
        return
        [
            .. Shortage(quotas, "", "template", missing[ResourceKinds.Template].Count()),
            .. Shortage(quotas, "", "iam-key", missing[ResourceKinds.ApiKey].Count()),
        ];
    }

    private static IEnumerable<ConfigurationFault> Shortage(
        IReadOnlyList<Quota> quotas, string path, string resource, int needed)
    {
        if (quotas.FirstOrDefault(quota => quota.Resource == resource) is { } quota && quota.Free < needed)
            yield return new(
                path,
                $"The quota of '{resource}' is {quota.Limit} with {quota.Usage} in use, "
                    + $"and {needed} more are needed. "
                    + "Have it raised, or plan less.");
    }

    private static string FamilyOf(string wanted, IEnumerable<InstanceType> types)
    {
        var names = types
            .Where(type => wanted.StartsWith(type.Family + '.', StringComparison.Ordinal))
            .Select(type => type.Name);
        return string.Join(", ", names.DefaultIfEmpty("none"));
    }
}

internal sealed class PlanChecks(IClouds clouds, ResourceLedger ledger)
{
    public async Task CheckAsync(ClusterPlan plan, CancellationToken cancellationToken = default)
    {
        var known = KnownZones.FirstToAsk(plan.Spec);
        var zones = await clouds.Zone(known).Zones.ListAsync(plan.Spec.Zone, cancellationToken);
        var cloud = clouds.Zone(zones.Any(zone => zone.Name == plan.Spec.Zone) ? plan.Spec.Zone : known);
        var held = await ledger.ListAsync(plan.Name, cancellationToken);
        var made = held.Where(entry => entry.IsMade).ToLookup(entry => entry.Kind, entry => entry.Name);
        var quotas = await cloud.Quotas.ListAsync(cancellationToken);
        var faults = CloudPreflight.Check(
            plan,
            zones,
            await cloud.InstanceTypes.ListAsync(cancellationToken),
            quotas,
            made[ResourceKinds.Instance].Count(name => plan.SpareCalled(name) is null),
            made[ResourceKinds.ElasticIp].Count(name => plan.ElasticIps.Contains(name))).ToList();
        if (CloudPreflight.TemplateAndKeyQuotas(plan, quotas, made).Any())
        {
            var usable = await WithSharedTemplatesAsync(made, cloud, cancellationToken);
            faults.AddRange(CloudPreflight.TemplateAndKeyQuotas(plan, quotas, usable));
        }

        if (plan.Spec.Network.Private.Length > 0
            || plan.Spec.Pools().Any(pool => pool.Pool.PrivateNetworks.Count > 0))
            faults.AddRange(await NetworksAsync(plan, cloud, cancellationToken));
        if (!clouds.IsRehearsal
            && plan.Spec.Access.SshNetworks().All(cidr => cidr.StartsWith("127.", StringComparison.Ordinal)))
            faults.Add(new("access.operatorCidrs",
                "Only loopback may reach the nodes over SSH, so nobody can. "
                + "Write the network that this program runs in, or name a bastion."));
        if (await VolumeFaultAsync(plan, cloud, held, cancellationToken) is { } problem)
            faults.Add(new("addOns.volumes", problem));
        if (faults.Count > 0)
            throw new ConfigurationException($"The plan of cluster '{plan.Name}'", faults);
    }

    /// <summary>A cluster uses the template that another one has registered, and needs no quota for it.</summary>
    private static async Task<ILookup<string, string>> WithSharedTemplatesAsync(
        ILookup<string, string> made, IExoscaleApi cloud, CancellationToken cancellationToken)
    {
        var listed = await cloud.Templates.ListAsync(Visibility.Private, cancellationToken: cancellationToken);
        var shared = listed.Where(Ownership.IsOurs).Select(template => (Kind: ResourceKinds.Template, template.Name));
        var own = made.SelectMany(names => names, (names, name) => (Kind: names.Key, Name: name));
        return own.Concat(shared).ToLookup(one => one.Kind, one => one.Name);
    }

    private static async Task<string?> VolumeFaultAsync(
        ClusterPlan plan,
        IExoscaleApi cloud,
        IEnumerable<LedgerEntry> held,
        CancellationToken cancellationToken)
    {
        if (!plan.Spec.AddOns.Volumes && held.Any(entry => entry.Kind == ResourceKinds.ApiKey)
            && await ClusterVolumes.FindAsync(cloud, plan, cancellationToken) is { Count: > 0 } volumes)
            return $"Volumes cannot be switched off while some exist: {string.Join(", ", volumes)}. "
                + "Delete their PVCs and snapshots first.";
        if (plan.Spec.AddOns.Volumes && !await MayManageKeysAsync(cloud, cancellationToken))
            return "Volumes need an API key and a role of their own, "
                + "and Masterplan's API key may not list roles. "
                + "Allow it what docs/exoscale.md lists for the class iam, or write false here.";

        return null;
    }

    private static async Task<IEnumerable<ConfigurationFault>> NetworksAsync(
        ClusterPlan plan, IExoscaleApi cloud, CancellationToken cancellationToken)
    {
        var networks = await cloud.PrivateNetworks.ListAsync(cancellationToken);
        var faults = CloudPreflight.Networks(plan, networks).ToList();
        return faults.Count == 0
            && networks.FirstOrDefault(network => network.Name == plan.Spec.Network.Private) is { } found
            ? CloudPreflight.OfNodes(plan, await cloud.PrivateNetworks.GetAsync(found.Id, cancellationToken))
            : faults;
    }

    private static async Task<bool> MayManageKeysAsync(
        IExoscaleApi cloud, CancellationToken cancellationToken)
    {
        try
        {
            await cloud.Iam.ListRolesAsync(cancellationToken);
            return true;
        }
        catch (ExoscaleException exception) when (exception.Kind == ExoscaleErrorKind.Credentials)
        {
            return false;
        }
    }
}

[Activity("Masterplan", "Cloud",
    "Checks whether the plan can be built on the cloud: credentials, zone, instance types, quotas. "
    + "Creates nothing.",
    DisplayName = "Check cloud")]
public sealed class PreflightCloud : ClusterActivity, IPreviewed
{
    [Input(DisplayName = "Start empty", DefaultValue = false,
        Description = "Whether a cluster that has lost all masters starts without its objects. "
            + "Its backups are kept.")]
    public Input<bool> StartEmpty { get; set; } = new(false);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        await scope.Service<PlanChecks>().CheckAsync(scope.Plan, scope.CancellationToken);
        await CheckMastersAsync(scope, scope.Context.Get(StartEmpty));
        await ReportUnknownAsync(scope);
        return Progress.Done;
    }

    /// <summary>The checks before a start include those of the plan.</summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        await CheckMastersAsync(scope, scope.Context.Get(StartEmpty));
        await ReportUnknownAsync(scope);
    }

    private static async Task ReportUnknownAsync(ClusterScope scope)
    {
        var held = await scope.HeldAsync();
        // This run adopts the machines of the plan.
        var left = (await scope.Cloud.Instances.ListAsync(cancellationToken: scope.CancellationToken))
            .Where(instance => scope.FindDeleted(instance.Name) is null)
            .Where(instance => scope.Plan.AllNodes.All(node => node.Name != instance.Name));
        foreach (var unknown in UnknownMachines.Of(scope.Plan, held, left))
            scope.ReportDrift(unknown);
    }

    internal static async Task CheckMastersAsync(ClusterScope scope, bool startsEmpty)
    {
        if (startsEmpty)
            Protection.Guard(scope.SpecBeforePlan ?? scope.Plan.Spec, "A start with an empty cluster");
        // A restore has given its new masters their data by now.
        if (scope.PlannedFootprint?.Reach == Reach.Alone)
            return;
        var (built, lost) = await LostMasters.FindAsync(scope);
        if (await MovedMachines.FindMembersAsync(scope) is [var first, ..] moved)
        {
            var (command, effect) = MovedMachines.RemedyOf(scope.Cluster, lost.Count == 0 ? built.Count : 0, moved);
            var problem = $"{first} `masterplan {command}` {effect}.";
            throw new ConfigurationException($"Cluster '{scope.Cluster}'", "", problem);
        }

        if (lost.Count == 0 || lost.Count * 2 < built.Count)
            return;
        var areAllLost = lost.Count == built.Count;
        if (!areAllLost || !startsEmpty)
        {
            var which = areAllLost ? "No master is left" : "Most masters are lost";
            throw LostMasters.Refusal(scope.Cluster, $"{which}: {string.Join(", ", lost)}.", areAllLost);
        }

        await DataLoss.OfEtcd(scope.Cluster, EtcdLosses.Everything(scope.Cluster)).ConfirmAsync(scope);
        scope.Service<EtcdBackups>().KeepPresent(scope.Cluster);
        foreach (var master in built)
            await scope.RememberAsync(
                master, row => (row.FirstMasters, row.ConfiguredAt, row.EtcdJoins) = (null, null, null));
    }
}
