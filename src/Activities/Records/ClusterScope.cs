namespace Masterplan.Activities.Records;

public sealed class ClusterScope(ActivityExecutionContext context, ClusterPlan plan, CancellationToken cancellationToken)
{
    public ActivityExecutionContext Context { get; } = context;

    public ClusterPlan Plan { get; } = plan;

    public string Cluster => Plan.Name;

    public string Run { get; } = RunOf(context);

    /// <summary>Child workflows receive the run that a person or schedule started as their input "Run".</summary>
    public static string RunOf(ActivityExecutionContext context) =>
        context.TryGetWorkflowInput<string>("Run", out var run) && run is { Length: > 0 } ? run : context.WorkflowExecutionContext.Id;

    /// <summary>
    /// An awaited child that declares the input "Run" is part of its parent's run, unless the step names its cluster. So is the bootstrap
    /// of the first release, which declares "Spec" but no "Run".
    /// </summary>
    public static IReadOnlyDictionary<string, string> InheritedInput(
        ActivityExecutionContext parent, IEnumerable<string> declared, IEnumerable<string> given) =>
        declared.Any(name => name is "Run" or "Spec") && !given.Contains("Cluster")
            && parent.TryGetWorkflowInput<string>("Cluster", out var cluster)
            ? new Dictionary<string, string> { ["Cluster"] = cluster ?? "", ["Run"] = RunOf(parent) }
            : [];

    public string Step => Context.Activity.Id ?? Context.Activity.Type;

    public CancellationToken CancellationToken { get; } = cancellationToken;

    public Tempo Tempo => Tempo.Of(Context);

    public TimeProvider Clock => Context.GetRequiredService<TimeProvider>();

    public IExoscaleApi Cloud => Context.GetRequiredService<IClouds>().Zone(Plan.Spec.Zone);

    public ResourceLedger Ledger => Context.GetRequiredService<ResourceLedger>();

    public ClusterRegistry Registry => Context.GetRequiredService<ClusterRegistry>();

    public DisruptionLock DisruptionLock => Context.GetRequiredService<DisruptionLock>();

    public ClusterSecrets Secrets => Context.GetRequiredService<ClusterSecrets>();

    /// <summary>A step with the retired input "Node" means one node. An empty value is an error, and never means all.</summary>
    internal IReadOnlyList<PlannedNode> NamedOrAll(Input<string>? node, IEnumerable<PlannedNode> all) =>
        node is null ? [.. all] : [Plan.Node(Context.Get(node) ?? "")];

    public Task ChangeAsync(IReadOnlyCollection<Change> changes, Func<Task> make) => ChangeAsync(
        changes,
        async () =>
        {
            await make();
            return true;
        });

    public Task<T> ChangeAsync<T>(IReadOnlyCollection<Change> changes, Func<Task<T>> make, Func<T, bool>? isMade = null) =>
        Context.GetRequiredService<ChangeLog>().MakeAsync(Run, Cluster, changes, make, isMade, CancellationToken);

    public Task RecordAsync(string kind, string name, string id, string? address = null, string? privateAddress = null) =>
        Ledger.RecordAsync(Cluster, kind, name, Run, id, address, privateAddress, CancellationToken);

    public Task<LedgerEntry?> FindInstanceAsync(string node) => Ledger.FindAsync(Cluster, ResourceKinds.Instance, node, CancellationToken);
}

public interface IClouds
{
    bool IsRehearsal { get; }

    IExoscaleApi Zone(string zone);
}

public abstract class NamedClusterActivity : DurableActivity
{
    [Input(DisplayName = "Cluster", Description = "The cluster's name; empty takes the workflow's input 'Cluster'.", Order = -10)]
    public Input<string> Cluster { get; set; } = new("");

    /// <summary>A script or variable that yields nothing is a mistake, and must not select another cluster.</summary>
    protected internal string ClusterOf(ActivityExecutionContext context) =>
        context.Get(Cluster) is { Length: > 0 } named ? named
        : Cluster?.Expression?.Type is null or "Literal" && context.TryGetWorkflowInput<string>("Cluster", out var input) ? input ?? ""
        : "";
}

public abstract class ClusterActivity : NamedClusterActivity
{
    protected abstract Task<Progress> AttemptAsync(ClusterScope scope);

    protected sealed override async Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var plan = await context.GetRequiredService<ClusterRegistry>().PlanAsync(ClusterOf(context), cancellationToken);
        return await AttemptAsync(new ClusterScope(context, plan, cancellationToken));
    }
}

public abstract class NodeActivity : ClusterActivity
{
    [Required]
    [Input(DisplayName = "Node", Description = "The node's name.", Order = -9)]
    public Input<string> Node { get; set; } = default!;

    protected abstract Task<Progress> AttemptAsync(ClusterScope scope, string name);

    protected sealed override Task<Progress> AttemptAsync(ClusterScope scope) => AttemptAsync(scope, scope.Context.Get(Node) ?? "");
}
