using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;
using Masterplan.Exoscale;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Records;

public sealed class ClusterScope
{
    private readonly ActivityExecutionContext? _context;
    private readonly IServiceProvider? _services;

    public ClusterScope(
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

    public ClusterPlan Plan { get; }

    public string Cluster => Plan.Name;

    public string Run { get; }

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
        if (!declared.Any(name => name is "Run" or "Spec") || given.Contains("Cluster"))
            return inherited;

        var cluster = Turn.ClusterOf(parent);
        if (cluster is not null || parent.TryGetWorkflowInput("Cluster", out cluster))
            (inherited["Cluster"], inherited["Run"]) = (cluster ?? "", RunOf(parent));
        if (Turn.NodeOf(parent) is { } node && declared.Except(given).Contains("Node"))
            inherited["Node"] = node;

        return inherited;
    }

    public string Step => Context.Activity.Id ?? Context.Activity.Type;

    public CancellationToken CancellationToken { get; }

    public Tempo Tempo => FindService<Tempo>() ?? new();

    public TimeProvider Clock => Service<TimeProvider>();

    public IExoscaleApi Cloud => Service<IClouds>().Zone(Plan.Spec.Zone);

    public ResourceLedger Ledger => Service<ResourceLedger>();

    public ClusterRegistry Registry => Service<ClusterRegistry>();

    public DisruptionLock DisruptionLock => Service<DisruptionLock>();

    public ClusterSecrets Secrets => Preview?.Secrets ?? Service<ClusterSecrets>();

    internal IDbContextFactory<ClusterDatabase> Databases => Service<IDbContextFactory<ClusterDatabase>>();

    /// <summary>
    /// For a reading with its own deadline. It sees the cluster as it is, also in a preview.
    /// </summary>
    internal ClusterScope Until(CancellationToken deadline) =>
        new(Service<IServiceProvider>(), Run, Plan, deadline) { IsReading = true };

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
    public PlannedNode NodeNamed(string name)
    {
        var typed = name.Trim();
        if ((Plan.FindNode(typed) ?? Plan.FindNode($"{Cluster}-{typed}")) is { } node)
            return node;

        var problem = $"It does not exist. `masterplan status {Cluster}` lists the nodes.";
        throw new ConfigurationException($"Node '{name}'", "", problem);
    }

    /// <summary>The full name of the node that an optional input names. Empty if it names none.</summary>
    internal string OptionalNode(Input<string> input) =>
        Context.Get(input) is { Length: > 0 } name ? NodeNamed(name).Name : "";

    /// <summary>The full names of the nodes that an input lists.</summary>
    internal List<string> NodesNamed(Input<List<string>> input) =>
        (Context.Get(input) ?? []).ConvertAll(name => NodeNamed(name).Name);

    public Task ChangeAsync(IReadOnlyCollection<Change> changes, Func<Task> make) => ChangeAsync(
        changes,
        async () =>
        {
            await make();
            return true;
        });

    /// <summary>A preview lists the changes, and returns the default value.</summary>
    public async Task<T> ChangeAsync<T>(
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

    private async Task<T> MakeAsync<T>(IReadOnlyCollection<Change> changes, Func<Task<T>> make, Func<T, bool>? isMade)
    {
        if (changes.Count == 0)
            return await make();

        var watcher = FindService<IChangeWatcher>();
        if (watcher is not null)
            await watcher.BeforeAsync(this, changes);

        if (FindService<IGenerations>() is { } generations)
            await generations.BeforeChangeAsync(this);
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

    public Task<LedgerEntry?> FindInstanceAsync(string node) => this.FindAsync(ResourceKinds.Instance, node);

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

public interface IClouds
{
    bool IsRehearsal { get; }

    IExoscaleApi Zone(string zone);
}

public abstract class NamedClusterActivity : DurableActivity
{
    [Input(
        DisplayName = "Cluster",
        Description = "The cluster's name; empty takes the workflow's input 'Cluster'.",
        Order = -10)]
    public Input<string> Cluster { get; set; } = new("");

    /// <summary>
    /// A script or variable that yields nothing is a mistake, and must not select another cluster.
    /// </summary>
    protected internal string ClusterOf(ActivityExecutionContext context)
    {
        var named = context.Get(Cluster) ?? "";
        if (named.Length > 0 || !Cluster.IsWritten())
            return named;

        context.TryGetWorkflowInput<string>("Cluster", out var input);
        return Turn.ClusterOf(context) ?? input ?? "";
    }

    private protected override string? SubjectOf(ActivityExecutionContext context) => ClusterOf(context);

    /// <summary>Throws if the cluster is unknown. From now on, the run is listed under it.</summary>
    private protected async Task<ClusterScope> EnterAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        if (ReadingTurn.Surrounds(context) && !ReadingTurn.Allows(GetType()))
            throw new StepInputException(ReadingTurn.RefusalOf(Name ?? Id));

        var registry = context.GetRequiredService<ClusterRegistry>();
        var plan = await registry.PlanAsync(ClusterOf(context), cancellationToken);
        var scope = new ClusterScope(context, plan, cancellationToken);
        if (scope.FindService<IUsersRuns>() is { } runs)
        {
            await runs.AdmitAsync(context.WorkflowExecutionContext.Id, GetType(), cancellationToken);
            await runs.RecordClusterAsync(scope.Run, scope.Cluster, cancellationToken);

            var isChild = scope.Run != context.WorkflowExecutionContext.Id;
            if (isChild && context.TryGetWorkflowInput<string>("Node", out var node) && node is [_, ..])
                await scope.ClaimNodeAsync(node);
        }

        return scope;
    }
}

public abstract class ClusterActivity : NamedClusterActivity
{
    protected abstract Task<Progress> AttemptAsync(ClusterScope scope);

    protected sealed override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var scope = await EnterAsync(context, cancellationToken);
        try
        {
            var progress = await AttemptAsync(scope);
            return progress.IsDone && this is IOnlyChanges && !scope.HasChanged ? Progress.Skipped : progress;
        }
        catch (NotYetException reason) when (Freeze.Holds(context))
        {
            return Freeze.Wait(reason, context.Get(Deadline));
        }
    }
}

public abstract class NodeActivity : ClusterActivity
{
    [Required]
    [Input(
        DisplayName = "Node",
        Description = "The node's name. Inside 'For each node', leave it empty.",
        Order = -9)]
    public Input<string> Node { get; set; } = default!;

    protected abstract Task<Progress> AttemptAsync(ClusterScope scope, string name);

    protected sealed override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        var isBeginning = Spent(scope.Context) == TimeSpan.Zero || Freeze.Holds(scope.Context);
        if (this is IDisruptsNode && isBeginning)
            await Freeze.PassAsync(scope, name);

        // A person may have skipped the step with which the turn begins.
        if (scope.Preview is null && Turn.NodeOf(scope.Context) == name && !ReadingTurn.Surrounds(scope.Context))
            await scope.ClaimNodeAsync(name);

        return await AttemptAsync(scope, name);
    }

    /// <summary>Whether the step cleans up after this node, which the spec may no longer have.</summary>
    private protected virtual bool CleansUpAfter(ClusterScope scope, string name) => false;

    internal override bool HasDefault(ActivityExecutionContext context, string input) =>
        input == nameof(Node) && TypedNode(context).Length > 0;

    private protected override string? SubjectOf(ActivityExecutionContext context) => TypedNode(context);

    internal string TypedNode(ActivityExecutionContext context)
    {
        var typed = (context.Get(Node) ?? "").Trim();
        if (typed.Length > 0 || !Node.IsWritten())
            return typed;

        return Turn.NodeOf(context) ?? "";
    }

    private protected string NodeOf(ClusterScope scope)
    {
        var typed = TypedNode(scope.Context);
        string[] spellings = [typed, $"{scope.Cluster}-{typed}"];
        return Array.Find(spellings, name => CleansUpAfter(scope, name)) ?? scope.NodeNamed(typed).Name;
    }
}
