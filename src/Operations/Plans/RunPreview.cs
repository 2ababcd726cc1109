using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;

namespace Masterplan.Operations.Plans;

/// <summary>What a run would do, by a preview of its published workflow.</summary>
internal record RunPreview(string Cluster)
{
    /// <summary>The id of the operation's workflow.</summary>
    public string Workflow { get; init; } = "";

    /// <summary>The cloud resources that a run would add, each as its kind and name.</summary>
    public IReadOnlyList<string> Create { get; init; } = [];

    /// <summary>The members that differ from the stored spec.</summary>
    public IReadOnlyList<string> Changes { get; init; } = [];

    /// <summary>The same as data, without the version of Kubernetes.</summary>
    public IReadOnlyList<FieldChange> ChangedFields { get; init; } = [];

    /// <summary>"rehearsal" or "exoscale".</summary>
    public string? Cloud { get; init; }

    /// <summary>What a run destroys for good.</summary>
    public IReadOnlyList<string> Losses { get; init; } = [];

    /// <summary>The ID of each loss, in the same order. An answer covers these, whatever their sentences say later.</summary>
    public IReadOnlyList<string> LossIds { get; init; } = [];

    /// <summary>Pass it to the start, which then accepts these losses, and is refused if the plan has changed.</summary>
    public string AcceptedLosses { get => field ?? Digest(); init; }

    /// <summary>The cluster's spec before the run. Null for a new cluster, and in a plan that a client has received.</summary>
    internal ClusterSpec? StoredSpec { get; init; }

    /// <summary>The workflow has a 'Wait for approval', which shows the losses that follow it.</summary>
    internal bool WaitsForApproval { get; init; }

    /// <summary>Empty in a plan that a client has received.</summary>
    internal IReadOnlyList<Loss> LossItems
    {
        get;
        init => (field, Losses, LossIds) = (value, [.. value.Select(loss => loss.Text)], [.. value.Select(loss => loss.Id)]);
    } = [];

    /// <summary>What the drains do to each workload.</summary>
    public IReadOnlyList<WorkloadForecast> Workloads { get; init; } = [];

    /// <summary>Every change that a run would record: those of the whole cluster, then those of each node.</summary>
    public IReadOnlyList<PlannedStep> Steps { get; init; } = [];

    /// <summary>Work that is no change of the cluster, or whose changes are not known before.</summary>
    public IReadOnlyList<string> Effects { get; init; } = [];

    /// <summary>The steps that a run executes, and whose effects the plan does not know.</summary>
    public IReadOnlyList<string> NotPreviewed { get; init; } = [];

    /// <summary>What differs from the spec, and is left as it is.</summary>
    public IReadOnlyList<string> Drift { get; init; } = [];

    /// <summary>What could not be compared, with the reason.</summary>
    public IReadOnlyList<string> Unreached { get; init; } = [];

    /// <summary>The errors at which a run would stop.</summary>
    public IReadOnlyList<string> Obstacles { get; init; } = [];

    /// <summary>What is allowed, but may not be intended.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Adds the findings after those that this preview has.</summary>
    public RunPreview With(BootstrapPlan found) => this with
    {
        Create = found.Created,
        LossItems = Merge(LossItems, found.LossItems),
        Workloads = found.Workloads,
        Steps = found.Steps,
        Effects = found.Effects,
        NotPreviewed = found.NotPreviewed,
        Drift = found.Drift,
        Unreached = found.Unreached,
        Obstacles = [.. Obstacles, .. found.Obstacles],
        Warnings = [.. Warnings.Union(found.Warnings)],
    };

    /// <summary>An operation that can destroy something needs consent for every loss.</summary>
    public PlanOutline Outline() => new(AcceptedLosses, LossItems, LossItems.Any(loss => loss.Kind != LossKind.Remark));

    /// <summary>For a user's workflow or a schedule, which may be ordinary work.</summary>
    public static PlanOutline OutlineOfAll(IReadOnlyList<RunPreview> plans, string digest)
    {
        var losses = plans.SelectMany(plan => plan.LossItems).ToList();
        var asksItself = plans.Any(plan => plan.WaitsForApproval);
        return new(digest, losses, NeedsConsent: !asksItself && !losses.TrueForAll(loss => loss.IsOrdinary));
    }

    protected virtual string Digest() => PlanWork.DigestOf(this);

    /// <summary>An operation's own sentence replaces that of its steps for the same loss.</summary>
    private static List<Loss> Merge(IReadOnlyList<Loss> own, IReadOnlyList<Loss> found)
    {
        var described = own.Where(loss => loss.Kind != LossKind.Unknown).Select(loss => loss.Id).ToHashSet();
        var further = found.Where(loss => !described.Contains(loss.Id)).ToLookup(loss => loss.IsStoredData);
        return [.. further[true].Concat(own).Concat(further[false]).DistinctBy(loss => loss.Text)];
    }
}

/// <summary>The plan of a user's own workflow, for the cluster for which it is started.</summary>
internal sealed record OwnRunPreview : RunPreview
{
    [JsonConstructor]
    public OwnRunPreview(string cluster)
        : base(cluster)
    {
    }

    public OwnRunPreview(RunPreview first)
        : base(first)
    {
    }

    /// <summary>What the same run would do to further clusters.</summary>
    public IReadOnlyList<RunPreview> OtherClusters { get; init; } = [];

    public PlanOutline OutlineOfAll() => OutlineOfAll([this, .. OtherClusters], AcceptedLosses);

    protected override string Digest() => PlanWork.DigestOf([base.Digest(), .. OtherClusters.Select(other => other.AcceptedLosses)]);
}
