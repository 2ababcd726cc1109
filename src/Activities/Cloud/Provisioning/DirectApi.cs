using System.Net;
using System.Net.Sockets;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Certificates.Rotation;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Ingress;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.ElasticIps;

namespace Masterplan.Activities.Cloud.Provisioning;

/// <summary>An API without an elastic IP, which clients reach at the masters' own addresses.</summary>
internal static class DirectApi
{
    /// <summary>Throws if the elastic IP is due for release, but the way without it does not work.</summary>
    public static async Task ProveAsync(ClusterScope scope)
    {
        if (await scope.HoldsUnplannedApiAddressAsync() && await FaultsAsync(scope) is { Count: > 0 } faults)
            throw new ConfigurationException($"The spec of cluster '{scope.Cluster}'", faults);
    }

    public static async Task<Progress> ReleaseAddressAsync(ClusterScope scope)
    {
        if (await EntryAsync(scope) is not { } entry || (await scope.FootprintAsync()).IsRecovery)
            return Progress.Done;

        // The rest of this run may be what repairs a master.
        if (await FaultsAsync(scope) is [var fault, ..])
        {
            scope.Warn($"The elastic IP and its open port stay until the next `apply`. {fault}");
            return Progress.Done;
        }

        var owned = await CloudResources.ElasticIpsAsync(scope);
        var found = owned.FirstOrDefault(ip => $"{ip.Id}" == entry.ResourceId || ip.Description == entry.Name);
        if (found is not null && await ReleaseAsync(scope, found) is { IsDone: false } releasing)
            return releasing;

        await scope.ForgetAsync(ResourceKinds.ElasticIp, entry.Name);
        return Progress.Done;
    }

    public static async Task ReportNewMasterAsync(ClusterScope scope, PlannedNode master)
    {
        var built = (await scope.NodesAsync()).Where(row => row.ConfiguredAt is not null).ToList();
        if (built.Count == 0 || built.Exists(row => row.Name == master.Name))
            return;

        var remedy = scope.Plan.Spec.Kubernetes.EndpointName is { Length: > 0 } name
            ? $"Update the DNS records of {name}."
            : "Create kubeconfigs again.";
        scope.Warn($"Master '{master.Name}' gets a new address, and the API has no elastic IP. {remedy}");
    }

    /// <summary>Null if the API has no name, or if the name leads to all masters and nowhere else.</summary>
    public static async Task<string?> ProblemOfNameAsync(ClusterScope scope)
    {
        var name = scope.Plan.Spec.Kubernetes.EndpointName;
        var masters = await BuiltMastersAsync(scope);
        if (name.Length == 0 || masters.Count == 0)
            return null;
        if (!masters.TrueForAll(master => HasCertificateFor(scope, master.Name, name)))
            return $"The masters have no certificate for {name} yet. Apply this field alone first.";

        // No DNS server knows the addresses of a rehearsal.
        if (scope.Service<IClouds>().IsRehearsal)
            return null;

        return ProblemOfRecords(name, await ResolveAsync(name, scope.CancellationToken), masters);
    }

    internal static string? ProblemOfRecords(string name, List<string> records, List<LedgerEntry> masters)
    {
        var known = masters.SelectMany(master => new[] { master.Address, master.PrivateAddress });
        var hasAll = masters.TrueForAll(master =>
            records.Exists(address => address == master.Address || address == master.PrivateAddress));
        if (hasAll && !records.Except(known).Any())
            return null;

        var found = string.Join(", ", records.DefaultIfEmpty("no address"));
        var desired = string.Join(", ", masters.Select(master => master.Address));
        return $"{name} resolves to {found}. Point it at the masters: {desired}.";
    }

    private static async Task<List<ConfigurationFault>> FaultsAsync(ClusterScope scope)
    {
        var faults = new List<ConfigurationFault>();
        foreach (var master in await BuiltMastersAsync(scope))
        {
            var api = await scope.ApiServerAsync(master.Name);
            if (await api.IsReadyAsync(scope.CancellationToken))
                continue;

            var problem = $"The API server of '{master.Name}' is not ready at {api.Server}. "
                + $"`masterplan status {scope.Cluster}` names the cause.";
            faults.Add(new("access.apiElasticIp", problem));
        }

        if (await ProblemOfNameAsync(scope) is { } ofName)
            faults.Add(new("kubernetes.endpointName", ofName));
        return faults;
    }

    private static async Task<Progress> ReleaseAsync(ClusterScope scope, ElasticIp ip)
    {
        var text = $"The address {ip.Ip} of the API is released. Every kubeconfig that names it stops working.";
        await DataLoss.OfResource("Release the address of the API", new(LossKind.Address, $"{ip.Id}", text)).ConfirmAsync(scope);
        await scope.ForecastAsync(() => ReportUsersAsync(scope));

        // Lists do not show which elastic IPs an instance has.
        var (cloud, token) = (scope.Cloud, scope.CancellationToken);
        var listed = await CloudResources.InstancesAsync(scope);
        var masters = await Task.WhenAll(listed
            .Where(instance => scope.Plan.FindNode(instance.Name) is not { Role: NodeRole.Worker })
            .Select(instance => cloud.Instances.GetAsync(instance.Id, token)));
        var detaching = await CloudOrders.ChangeAllAsync(
            scope,
            Array.FindAll(masters, master => master.Has(ip.Id)),
            master => cloud.ElasticIps.DetachAsync(ip.Id, master.Id, token),
            master => Change.Of(Verbs.Detach, Subjects.ElasticIp, Subjects.OfApi, master.Name));
        if (!detaching.IsDone)
            return detaching;

        var release = Change.Of(Verbs.Release, Subjects.ElasticIp, Subjects.OfApi);
        return await CloudOrders.ChangeAsync(scope, release, () => cloud.ElasticIps.DeleteAsync(ip.Id, token));
    }

    /// <summary>Masterplan keeps no kubeconfig, but the audit logs name those that were used.</summary>
    private static async Task ReportUsersAsync(ClusterScope scope)
    {
        var users = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var master in await BuiltMastersAsync(scope))
        {
            await using var node = await scope.Until(scope.CancellationToken).OpenAsync(master);
            var uses = await AuditedUse.ReadAsync(node, scope.CancellationToken);
            users.UnionWith(uses.Select(use => use.User).Where(user => !OldCredentials.IsOfCluster(user)));
        }

        foreach (var user in users)
            scope.Warn($"The kubeconfig of '{user}' stops working, unless it names a master or a DNS name.");
    }

    private static bool HasCertificateFor(ClusterScope scope, string master, string name) =>
        scope.Secrets.Certificates(scope.Cluster, master).TryGetValue(CertificateProfiles.ApiServer, out var own)
        && CertificateFacts.Read(own.Certificate).AlternativeNames.Contains(name);

    private static async Task<List<string>> ResolveAsync(string name, CancellationToken token)
    {
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(name, AddressFamily.InterNetwork, token);
            return [.. addresses.Select(address => $"{address}")];
        }
        catch (SocketException)
        {
            return [];
        }
    }

    private static async Task<List<LedgerEntry>> BuiltMastersAsync(ClusterScope scope)
    {
        var built = (await scope.NodesAsync()).Where(row => row.ConfiguredAt is not null);
        var names = scope.Plan.Masters.Select(master => master.Name).Intersect(built.Select(row => row.Name));
        var machines = (await scope.HeldAsync()).Where(entry => entry.Kind == ResourceKinds.Instance);
        return [.. machines.IntersectBy(names, entry => entry.Name)];
    }

    private static Task<LedgerEntry?> EntryAsync(ClusterScope scope) =>
        scope.FindAsync(ResourceKinds.ElasticIp, scope.Plan.ElasticIpDescription);
}
