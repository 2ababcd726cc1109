using System.Collections.Concurrent;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>
/// With a preview in its scope, a step decides as in a run, but its changes are only listed. The records and
/// secrets that it would store are kept here, so that later steps decide as if the changes were made.
/// </summary>
internal sealed class Preview(IServiceProvider services, ClusterPlan plan, ClusterSpec? stored)
{
    public const string Api = "The Kubernetes API";

    private readonly ConcurrentDictionary<(string Kind, string Name), LedgerEntry?> _entries = new();
    private readonly ConcurrentDictionary<string, bool> _assumedIds = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Type, object> _parts = new();
    private readonly ConcurrentDictionary<string, bool> _newMachines = new(StringComparer.Ordinal);
    private readonly List<ClusterPlan> _plans = [plan];
    private int _addresses;

    public IServiceProvider Services { get; } = services;

    public IServiceProvider ServicesOfSteps { get; } = new ServicesOfPlan(services);

    /// <summary>The cluster's spec before the run. Null for a new cluster.</summary>
    public ClusterSpec? Stored { get; } = stored;

    /// <summary>The cluster as the run would have stored it by now.</summary>
    public ClusterPlan Plan => _plans[^1];

    /// <summary>With the nodes that the run removes, and its surge nodes.</summary>
    public IEnumerable<string> AllNodes => _plans
        .SelectMany(one => one.AllNodes)
        .Select(node => node.Name)
        .Union(_newMachines.Keys.Order(StringComparer.Ordinal));

    public Footprint Footprint { get; init; } = Footprint.Routine;

    /// <summary>False in the plan of an operation.</summary>
    public bool IsOfUsersWorkflow { get; set; }

    /// <summary>
    /// In a plan of several runs: the checked spec of the next bootstrap, which the stored one would refuse.
    /// </summary>
    public ClusterSpec? NextSpec { get; set; }

    public UnsavedSecrets Unsaved { get; } = new(services.GetRequiredService<ISecretStore>());

    public ClusterSecrets Secrets =>
        field ??= new(Unsaved, Services.GetRequiredService<CertificateFactory>());

    public ConcurrentDictionary<string, NodeRow> Nodes { get; } = new(StringComparer.Ordinal);

    /// <summary>What the planned spec asks of existing machines.</summary>
    public IReadOnlySet<(string Node, MachineChange Change)> Due { get; private set; } = DueOf(stored, plan);

    /// <summary>Machines that a run would start or adopt first. Their files cannot be read before.</summary>
    public ConcurrentDictionary<string, string> Closed { get; } = new(StringComparer.Ordinal);

    /// <summary>The existing machines that a run would delete, in its order.</summary>
    public ConcurrentQueue<LedgerEntry> Deleted { get; } = new();

    /// <summary>By what could not be reached: the reason. It is not asked again.</summary>
    public ConcurrentDictionary<string, string> Unreached { get; } = new(StringComparer.Ordinal);

    public ConcurrentQueue<string> Obstacles { get; } = new();

    public ConcurrentQueue<string> Effects { get; } = new();

    public ConcurrentQueue<string> NotPreviewed { get; } = new();

    public ConcurrentQueue<Change> Changes { get; } = new();

    /// <summary>Apart from the other changes, because they end no wait for the cluster.</summary>
    public ConcurrentQueue<Change> RecordChanges { get; } = new();

    /// <summary>The types of the steps that the plan has passed.</summary>
    public ConcurrentDictionary<Type, bool> Visited { get; } = new();

    public ConcurrentQueue<Loss> Losses { get; } = new();

    public ConcurrentQueue<string> Drift { get; } = new();

    public ConcurrentQueue<string> Warnings { get; } = new();

    /// <summary>The resources that a run would create.</summary>
    public IEnumerable<LedgerEntry> Assumed => _entries.Values
        .OfType<LedgerEntry>()
        .Where(entry => IsAssumed(entry.ResourceId));

    public static string SubjectOf(string node) => $"Node '{node}'";

    public static async Task<Preview> OfAsync(
        IServiceProvider services, ClusterPlan plan, Footprint footprint, CancellationToken cancellationToken)
    {
        var known = await services
            .GetRequiredService<ClusterRegistry>()
            .FindAsync(plan.Name, cancellationToken);
        return new(services, plan, known?.ReadSpec().LastKnown) { Footprint = footprint };
    }

    public void Accept(ClusterSpec spec)
    {
        _plans.Add(new(spec) { CreatedAt = Plan.CreatedAt });
        Due = DueOf(Stored, Plan);
    }

    /// <summary>Later steps fail at once when they need this node.</summary>
    public void NoteSilence(string node, string reason)
    {
        Closed.TryAdd(node, reason);
        Unreached.TryAdd(SubjectOf(node), reason);
    }

    public LedgerEntry? FindDeleted(string node) => Deleted.FirstOrDefault(machine => machine.Name == node);

    /// <summary>Also if the run deletes that machine again.</summary>
    public bool GetsNewMachine(string node) => _newMachines.ContainsKey(node);

    /// <summary>What steps of a higher floor keep during the preview.</summary>
    public T Part<T>() where T : class, new() => (T)_parts.GetOrAdd(typeof(T), _ => new T());

    public bool IsAssumed(string? id) => id is not null && _assumedIds.ContainsKey(id);

    public bool IsNew(string kind, string name) =>
        IsAssumed(_entries.GetValueOrDefault((kind, name))?.ResourceId);

    public bool IsGone(string kind, string name) =>
        _entries.TryGetValue((kind, name), out var entry) && entry is null;

    public LedgerEntry Assume(string kind, string name)
    {
        var id = Guid.NewGuid().ToString();
        _assumedIds[id] = true;
        if (kind == ResourceKinds.Instance)
            _newMachines[name] = true;

        var hasAddress = kind is ResourceKinds.Instance or ResourceKinds.ElasticIp;
        var address = hasAddress ? NextAddress() : null;
        var entry = new LedgerEntry(kind, name, id, address, "");
        Put(kind, name, entry);
        return entry;
    }

    /// <summary>
    /// From the range for benchmarks, so it differs from every real address. Nothing connects to it.
    /// </summary>
    public string NextAddress()
    {
        var number = Interlocked.Increment(ref _addresses);
        return $"198.18.{number / 256}.{number % 256}";
    }

    /// <summary>Null removes the entry.</summary>
    public void Put(string kind, string name, LedgerEntry? entry) => _entries[(kind, name)] = entry;

    public LedgerEntry? Over(string kind, string name, LedgerEntry? stored) =>
        _entries.GetValueOrDefault((kind, name), stored);

    public IReadOnlyList<LedgerEntry> Over(IEnumerable<LedgerEntry> stored)
    {
        var untouched = stored.Where(entry => !_entries.ContainsKey((entry.Kind, entry.Name)));
        return [.. untouched, .. _entries.Values.OfType<LedgerEntry>()];
    }

    private static HashSet<(string, MachineChange)> DueOf(ClusterSpec? stored, ClusterPlan plan) =>
        stored is null ? [] : [.. MachineChanges.Between(new(stored), plan)];
}
