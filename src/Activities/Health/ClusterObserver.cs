using k8s.Models;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health;

/// <summary>Takes snapshots. It changes nothing, and judges nothing.</summary>
internal sealed partial class ClusterObserver(ClusterScope scope)
{
    private const string NoApiServer = "No API server is ready.";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>For a part that takes many requests in a large cluster.</summary>
    private static readonly TimeSpan LongPatience = TimeSpan.FromSeconds(60);

    /// <summary>The only nodes whose machines are asked. Empty for all.</summary>
    public IReadOnlyList<string> Focus { get; init; } = [];

    /// <summary>The server that has listed the nodes. All other objects are read from it too.</summary>
    public KubernetesApi? Api { get; private set; }

    /// <summary>The other parts are those of the earlier snapshot. Parts that need the API need the nodes too.</summary>
    public async Task<ClusterSnapshot> TakeAsync(SnapshotParts parts, ClusterSnapshot? earlier = null)
    {
        var snapshot = await BeginAsync(parts, earlier);
        if (parts.HasFlag(SnapshotParts.Records))
            snapshot = await WithRecordsAsync(snapshot);

        try
        {
            var read = await ReadAsync(parts, snapshot);
            if (read.Nodes.Value is null || read.Machines.Keys.Any(read.IsUnanswered))
                await scope.CheckBastionAsync();

            return read;
        }
        catch (RouteException fault) when (!scope.IsOfClusterStep)
        {
            // A step of this cluster waits for the route. Everybody else gets a finding.
            return snapshot with { RouteFault = fault.Message, Nodes = new(null, fault.Message) };
        }
    }

    private async Task<ClusterSnapshot> ReadAsync(SnapshotParts parts, ClusterSnapshot snapshot)
    {
        var listing = parts.HasFlag(SnapshotParts.Cloud) ? WithInstancesAsync(snapshot) : Task.FromResult(snapshot);
        if (parts.HasFlag(SnapshotParts.Nodes))
            snapshot = await WithNodesAsync(snapshot);

        var cloud = await listing;
        snapshot = snapshot with { Instances = cloud.Instances, Absent = cloud.Absent };

        var pods = parts.HasFlag(SnapshotParts.Drift)
            ? ReadApiAsync("The pods", PodList.ReadAsync)
            : Task.FromResult(default(Observed<IReadOnlyList<V1Pod>>));
        var asking = OverSshAsync(parts, snapshot, pods);
        var reading = OverHttpAsync(parts, snapshot);
        var comparing = parts.HasFlag(SnapshotParts.Drift)
            ? DriftReading.ReadAsync(scope, this, snapshot, asking, pods)
            : Task.FromResult(snapshot.Drift);
        var usage = TestUsageAsync(parts, snapshot);
        await Task.WhenAll(asking, reading, comparing, usage);
        var asked = await asking;
        return await reading with
        {
            Machines = asked.Machines,
            Keys = asked.Keys,
            Tunnels = asked.Tunnels,
            Drift = await comparing,
            Etcd = asked.Etcd,
            Traffic = asked.Traffic,
            Usage = await usage,
        };
    }

    /// <summary>One small request, unless the first master does not answer. Null if none does.</summary>
    public async Task<bool?> AreAllNodesReadyAsync()
    {
        var held = await scope.HeldAsync();
        foreach (var (_, address) in held.AddressesOf(scope.Plan.Masters))
        {
            var ready = await Observed.ReadAsync(scope, "The nodes", Patience,
                own => ApiAt(address).ReadyNodeNamesAsync(own.CancellationToken));
            if (ready.Value is { } names)
                return scope.Plan.AllNodes.All(node => names.Contains(node.Name));
        }

        return null;
    }

    public Task<Observed<T>> ReadApiAsync<T>(string subject, Func<ClusterScope, KubernetesApi, Task<T>> read)
        where T : class
    {
        if (Api is not { } api)
            return Task.FromResult(new Observed<T>(null, NoApiServer));

        return Observed.ReadAsync(scope, subject, LongPatience, own => read(own, api));
    }

    private async Task<ClusterSnapshot> BeginAsync(SnapshotParts parts, ClusterSnapshot? earlier)
    {
        var (plan, now) = (scope.Plan, scope.Clock.GetUtcNow());
        var rows = await scope.NodesAsync();
        var configured = rows.Where(row => row.ConfiguredAt is not null).Select(row => row.Name);
        var joined = rows.Where(row => row.WasConfigured()).Select(row => row.Name);
        var nodes = Focus.Count > 0 ? Focus.Select(plan.Node) : plan.AllNodes;

        earlier ??= new(plan, now);
        return earlier with
        {
            Plan = plan,
            At = now,
            RouteFault = null,
            Parts = earlier.Parts | parts,
            Held = await scope.HeldAsync(),
            Built = [.. nodes.IntersectBy(configured, node => node.Name)],
            Members = [.. plan.Masters.Select(master => master.Name).Intersect(joined)],
        };
    }

    private async Task<ClusterSnapshot> WithRecordsAsync(ClusterSnapshot snapshot) => snapshot with
    {
        Runs = await scope.ActiveRunsAsync(),
        LockOwner = (await scope.DisruptionLock.FindAsync(scope.Cluster, scope.CancellationToken))?.Owner,
        Version = (await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken))?.Version,
        Upgrade = scope.FindUpgrade(),
        AwaitedReboot = await AwaitedReboot.FindAsync(scope),
        UpdateTrials = await UpdateTrial.ListAsync(scope),
        AuthoritiesExpire = scope.Secrets.AuthoritiesExpire(scope.Cluster),
        Jobs = await JobChecks.FindLastAsync(scope),
    };

    private async Task<ClusterSnapshot> WithInstancesAsync(ClusterSnapshot snapshot)
    {
        if (scope.FindService<IClouds>() is null)
            return snapshot with { Instances = new(null, "This process has no key for the cloud.") };

        var instances = await Observed.ReadAsync(scope, "The instances", Patience,
            own => CloudLists.InstancesAsync(own.Cloud, snapshot.Held, own.CancellationToken));
        var absent = instances.Value is { } listed
            ? AbsentMachine.AllOf(scope.Plan, snapshot.Held, listed)
            : [];
        return snapshot with { Instances = instances, Absent = absent };
    }

    /// <summary>A server that was just cut off may still be ready, so the next one is asked if it lists no nodes.</summary>
    private async Task<ClusterSnapshot> WithNodesAsync(ClusterSnapshot snapshot)
    {
        var masters = snapshot.Held.AddressesOf(scope.Plan.Masters).ToList();
        var answers = await Task.WhenAll(masters.Select(master => IsReadyAsync(master.Value)));
        var ready = masters.Where((_, index) => answers[index]).ToList();

        Api = null;
        var nodes = new Observed<IReadOnlyDictionary<string, V1Node>>(null, NoApiServer);
        foreach (var api in ready.Select(master => ApiAt(master.Value)))
        {
            nodes = await Observed.ReadAsync(scope, "The nodes", Patience, own => ClusterObjects.NodesAsync(own, api));
            if (nodes.Value is null)
                continue;

            Api = api;
            break;
        }

        var names = ready.ConvertAll(master => master.Key);
        return snapshot with { ReadyApiServers = names, ApiServer = Api?.Server, Nodes = nodes };
    }

    private async Task<bool> IsReadyAsync(string address)
    {
        try
        {
            return await ApiAt(address).IsReadyAsync(scope.CancellationToken);
        }
        catch (KubernetesException)
        {
            // The cluster has no certificates yet.
            return false;
        }
    }

    private KubernetesApi ApiAt(string address) =>
        scope.Service<IKubernetesClients>().At(scope.Cluster, address, scope.Plan.Spec.Kubernetes.ApiPort);

    /// <summary>A machine runs one command at a time, so these parts would use up each other's deadlines.</summary>
    private async Task<ClusterSnapshot> OverSshAsync(
        SnapshotParts parts, ClusterSnapshot snapshot, Task<Observed<IReadOnlyList<V1Pod>>> pods)
    {
        if (scope.FindService<INodeConnector>() is null)
            return snapshot;

        if (parts.HasFlag(SnapshotParts.Machines))
        {
            snapshot = snapshot with { Machines = await MachineReader.ReadAllAsync(scope, snapshot) };
            snapshot = snapshot with { Keys = await KeyReading.ReadAllAsync(scope, snapshot) };
            snapshot = snapshot with { Tunnels = await TunnelReading.ReadAsync(scope, snapshot) };
        }

        if (parts.HasFlag(SnapshotParts.Etcd))
            snapshot = snapshot with { Etcd = await EtcdReading.ReadAllAsync(scope, snapshot) };
        if (parts.HasFlag(SnapshotParts.Traffic))
            snapshot = snapshot with { Traffic = await ProbeAsync(snapshot, (await pods).Value) };

        return snapshot;
    }

    private Task<Observed<TrafficReading>> ProbeAsync(ClusterSnapshot snapshot, IReadOnlyList<V1Pod>? pods)
    {
        var mute = snapshot.Machines.Keys.Where(node => snapshot.FactsOf(node) is null);
        var nodes = (snapshot.Nodes.Value?.Values ?? [])
            .Where(node => node.IsReady() && scope.Plan.FindNode(node.Name()) is not null)
            .ExceptBy(mute, node => node.Name())
            .ToList();
        var focus = Focus is [var only] ? only : null;
        var request = new TrafficRequest(nodes, focus) { HasVisits = snapshot.Parts.HasFlag(SnapshotParts.Usage), Pods = pods };
        return ReadApiAsync("The traffic", (own, api) => TrafficProbe.RunAsync(own, api, request));
    }

    private Task<Observed<IReadOnlyList<TrafficPath>>> TestUsageAsync(
        SnapshotParts parts, ClusterSnapshot snapshot)
    {
        if (!parts.HasFlag(SnapshotParts.Usage))
            return Task.FromResult(snapshot.Usage);

        var nodes = snapshot.Built.Select(node => node.Name);
        return ReadApiAsync("The paths of users", (own, api) => new UsageProbe(own, api)
        {
            Held = snapshot.Held,
            Masters = snapshot.ReadyApiServers,
            TriesCommands = parts.HasFlag(SnapshotParts.Drift),
            ReadyNodes = [.. nodes.Where(node => snapshot.IsReady(node) && !snapshot.IsAbsent(node))],
        }.RunAsync());
    }

    private async Task<ClusterSnapshot> OverHttpAsync(SnapshotParts parts, ClusterSnapshot snapshot)
    {
        if (parts.HasFlag(SnapshotParts.Workloads))
        {
            var pods = ReadApiAsync("The static pods", ClusterObjects.UnreadyStaticPodsAsync);
            var workloads = ReadApiAsync("The workloads", ClusterObjects.WorkloadsAsync);
            var webhooks = ReadApiAsync("The webhooks", ClusterObjects.DeadWebhooksAsync);
            var services = ReadApiAsync("The APIServices", ClusterObjects.DeadApiServicesAsync);
            var drivers = ReadApiAsync("The CSINodes", ClusterObjects.NodesWithoutDriverAsync);
            snapshot = snapshot with
            {
                UnreadyStaticPods = await pods,
                Workloads = await workloads,
                DeadWebhooks = await webhooks,
                DeadApiServices = await services,
                NodesWithoutDriver = await drivers,
            };
        }

        if (parts.HasFlag(SnapshotParts.Care))
            snapshot = await WithCareAsync(snapshot);
        if (parts.HasFlag(SnapshotParts.Checks) && snapshot.Built.Count > 0)
            snapshot = snapshot with { FailedRequests = [.. await new RequestChecks(scope, Api).RunAsync()] };

        return snapshot;
    }
}
