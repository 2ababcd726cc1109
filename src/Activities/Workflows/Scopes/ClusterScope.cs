using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Workflows.Scopes;

public sealed class ClusterScope
{
    private readonly ActivityExecutionContext? _context;
    private readonly IServiceProvider? _services;

    internal ClusterScope(
        ActivityExecutionContext context, ClusterPlan plan, CancellationToken cancellationToken) =>
        (_context, Plan, Run, CancellationToken) = (context, plan, RunOf(context), cancellationToken);

    /// <summary>Checks outside of a workflow have no context.</summary>
    internal ClusterScope(
        ActivityExecutionContext? context, Preview preview, CancellationToken cancellationToken) =>
        (_context, Preview, _services, Plan, Run, CancellationToken) =
            (context, preview, preview.Services, preview.Plan, "", cancellationToken);

    /// <summary>For work outside of a step. Changes are recorded for the run.</summary>
    internal ClusterScope(
        IServiceProvider services, string run, ClusterPlan plan, CancellationToken cancellationToken) =>
        (_services, Plan, Run, CancellationToken) = (services, plan, run, cancellationToken);

    public ActivityExecutionContext Context =>
        _context ?? throw new InvalidOperationException("This work is no part of a step.");

    internal bool IsInStep => _context is not null;

    /// <summary>Collects the warnings of work that has no journal.</summary>
    internal List<string>? Warnings { get; init; }

    internal bool HasChanged { get; private set; }

    /// <summary>Null in a run.</summary>
    internal Preview? Preview { get; }

    internal ClusterPlan Plan { get; }

    public string Cluster => Plan.Name;

    public string Run { get; private init; }

    /// <summary>
    /// Child workflows receive the run that a person or schedule started as their input "Run".
    /// </summary>
    public static string RunOf(ActivityExecutionContext context) =>
        context.TryGetWorkflowInput<string>("Run", out var run) && run is { Length: > 0 }
            ? run
            : context.WorkflowExecutionContext.Id;

    /// <summary>
    /// An awaited child that declares the input "Run" is part of its parent's run, unless the step names its
    /// cluster. So is the bootstrap of the first release, which declares "Spec" but no "Run".
    /// </summary>
    public static IReadOnlyDictionary<string, string> InheritedInput(
        ActivityExecutionContext parent, IEnumerable<string> declared, IEnumerable<string> given)
    {
        var inherited = new Dictionary<string, string>();
        if (Turn.AroundOrCalling(parent) is { } turn && !ReadingTurn.Surrounds(parent))
            inherited[Turn.CallerInput] = turn;
        if (OwedDrain.Around(parent, RunOf(parent)).FirstOrDefault().Drain is { } owed)
            inherited[Turn.DrainInput] = $"{owed}";
        if (!declared.Any(name => name is "Run" or "Spec") || given.Contains("Cluster"))
            return inherited;

        var cluster = Turn.ClusterOf(parent);
        if (cluster is not null || parent.TryGetWorkflowInput("Cluster", out cluster))
            (inherited["Cluster"], inherited["Run"]) = (cluster ?? "", RunOf(parent));
        if (Turn.NodeOf(parent) is { } node && declared.Except(given).Contains("Node"))
            inherited["Node"] = node;

        return inherited;
    }

    /// <summary>Whether the step is in a child workflow that does one phase of its parent's run.</summary>
    internal bool IsInPhase => RunOf(Context) != Context.WorkflowExecutionContext.Id;

    public string Step => Context.Activity.Id ?? Context.Activity.Type;

    public CancellationToken CancellationToken { get; }

    internal Tempo Tempo => FindService<Tempo>() ?? new();

    public TimeProvider Clock => Service<TimeProvider>();

    internal IExoscaleApi Cloud => Service<IClouds>().Zone(Plan.Spec.Zone);

    internal ResourceLedger Ledger => Service<ResourceLedger>();

    internal ClusterRegistry Registry => Service<ClusterRegistry>();

    internal DisruptionLock DisruptionLock => Service<DisruptionLock>();

    internal ClusterSecrets Secrets => Preview?.Secrets ?? Service<ClusterSecrets>();

    internal IInterlock Interlock => Service<IInterlock>();

    /// <summary>Identifies this execution of the step, among all runs.</summary>
    internal string Execution => $"{Context.WorkflowExecutionContext.Id}/{Context.Id}";

    internal IDbContextFactory<ClusterDatabase> Databases => Service<IDbContextFactory<ClusterDatabase>>();

    /// <summary>
    /// For a reading with its own deadline. It sees the cluster as it is, also in a preview.
    /// </summary>
    internal ClusterScope Until(CancellationToken deadline) =>
        new(Service<IServiceProvider>(), Run, Plan, deadline) { IsReading = true };

    /// <summary>For work that a step does on behalf of a calling run, which owns the resulting reservations.</summary>
    internal ClusterScope OnBehalfOf(string run) => run == Run ? this : new(Context, Plan, CancellationToken) { Run = run };

    internal bool IsReading { get; private init; }

    internal T Service<T>() where T : notnull =>
        _services is null ? Context.GetRequiredService<T>() : _services.GetRequiredService<T>();

    internal T? FindService<T>() where T : class =>
        _services is null ? Context.GetService<T>() : _services.GetService<T>();

    /// <summary>
    /// A step with the retired input "Node" means one node. An empty value is an error, and never means all.
    /// </summary>
    internal IReadOnlyList<PlannedNode> NamedOrAll(Input<string>? node, IEnumerable<PlannedNode> all) =>
        node is null ? [.. all] : [NodeNamed(Context.Get(node) ?? "")];

    /// <summary>Takes demo-worker-1 or worker-1. Throws if the cluster has no such node.</summary>
    internal PlannedNode NodeNamed(string name)
    {
        var typed = name.Trim();
        if ((Plan.FindNode(typed) ?? Plan.FindNode($"{Cluster}-{typed}")) is { } node)
            return node;

        var problem = $"It does not exist. `masterplan status {Cluster}` lists the nodes.";
        throw new ConfigurationException($"Node '{name}'", "", problem) { Value = name };
    }

    /// <summary>The full name of the node that an optional input names. Empty if it names none.</summary>
    internal string OptionalNode(Input<string> input) =>
        Context.Get(input) is { Length: > 0 } name ? NodeNamed(name).Name : "";

    /// <summary>The same, but an input that is left empty means the node of the turn around the step.</summary>
    internal string NamedOrCurrentNode(Input<string> input)
    {
        var named = OptionalNode(input);
        if (named.Length > 0 || !input.IsWritten() || Turn.NodeOf(Context) is not { } current)
            return named;

        return NodeNamed(current).Name;
    }

    /// <summary>The full names of the nodes that an input lists.</summary>
    internal List<string> NodesNamed(Input<List<string>> input) =>
        (Context.Get(input) ?? []).ConvertAll(name => NodeNamed(name).Name);

    internal Task ChangeAsync(IReadOnlyCollection<Change> changes, Func<Task> make) => ChangeAsync(
        changes,
        async () =>
        {
            await make();
            return true;
        });

    /// <summary>A preview lists the changes, and returns the default value.</summary>
    internal async Task<T> ChangeAsync<T>(
        IReadOnlyCollection<Change> changes, Func<Task<T>> make, Func<T, bool>? isMade = null)
    {
        if (changes.Count > 0)
            HasChanged = true;
        if (Preview is null)
            return await MakeAsync(changes, make, isMade);

        foreach (var change in changes)
            Preview.Changes.Enqueue(change);
        return default!;
    }

    /// <summary>Lists a change of the records, and makes it. In a preview, the function must store nothing for good.</summary>
    internal async Task StoreAsync(Change change, Func<Task> store)
    {
        HasChanged = true;
        if (Preview is not null)
        {
            Preview.RecordChanges.Enqueue(change);
            await store();
            return;
        }

        await Service<ChangeLog>().MakeAsync(Run, Cluster, [change], async () =>
        {
            await store();
            return true;
        }, cancellationToken: CancellationToken);

        if (FindService<ILossApprovals>() is { } approvals)
            await approvals.ExpireOutdatedAsync(Cluster, CancellationToken);
    }

    internal Task StoreAsync(Change change, Action store) => StoreAsync(change, () =>
    {
        store();
        return Task.CompletedTask;
    });

    private async Task<T> MakeAsync<T>(IReadOnlyCollection<Change> changes, Func<Task<T>> make, Func<T, bool>? isMade)
    {
        if (changes.Count == 0)
            return await make();

        var watcher = FindService<IChangeWatcher>();
        if (watcher is not null)
            await watcher.BeforeAsync(this, changes);

        if (FindService<IGenerations>() is { } generations)
            await generations.BeforeChangeAsync(this, () => BegunChanges.IncludeAsync(this, changes));
        await Interlock.PassAsync(this, changes);
        var answer = await Service<ChangeLog>().MakeAsync(Run, Cluster, changes, make, isMade, CancellationToken);

        if (watcher is not null)
            await watcher.AfterAsync(this, changes);
        return answer;
    }

    public async Task RecordAsync(
        string kind, string name, string id, string? address = null, string? privateAddress = null)
    {
        if (Preview is null)
        {
            await Ledger.RecordAsync(
                Cluster, kind, name, Run, id, address, privateAddress, CancellationToken);
            return;
        }

        var known = await this.FindAsync(kind, name);
        var entry = new LedgerEntry(kind, name, id, address ?? known?.Address, Run);
        Preview.Put(kind, name, entry with { PrivateAddress = privateAddress ?? known?.PrivateAddress });
    }

    internal Task<LedgerEntry?> FindInstanceAsync(string node) => this.FindAsync(ResourceKinds.Instance, node);

    internal void Warn(string warning)
    {
        if (Warnings is not null)
            Warnings.Add(warning);
        else if (Preview is null)
            Context.AddExecutionLogEntry("Warning", warning);
        else
            Preview.Warnings.Enqueue(warning);
    }

    /// <summary>A difference from the spec that the run leaves as it is.</summary>
    internal void ReportDrift(string drift)
    {
        if (Preview is null)
            Warn(drift);
        else
            Preview.Drift.Enqueue(drift);
    }
}

internal interface IClouds
{
    bool IsRehearsal { get; }

    IExoscaleApi Zone(string zone);
}
