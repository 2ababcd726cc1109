using Masterplan.Activities.Backups;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Upgrades;
using Masterplan.Activities.Upgrades.Patches;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Bootstrap;

[Activity("Masterplan", "Clusters",
    "Reads, checks and stores a cluster's spec, and lists the nodes and groups that it describes.",
    DisplayName = "Plan cluster")]
public sealed class PlanCluster : NamedClusterActivity, IPreviewed
{
    public PlanCluster() => AttemptTimeout = new(VolumeBackup.AttemptTimeout);

    [Input(
        Category = "Retry",
        DisplayName = "Attempt timeout",
        Description = "How long one attempt may take. It includes the backup before a new etcd version.",
        DefaultValue = "01:00:00")]
    public new Input<TimeSpan> AttemptTimeout
    {
        get => base.AttemptTimeout;
        set => base.AttemptTimeout = value;
    }

    [Input(DisplayName = "Spec", UIHint = InputUIHints.MultiLine,
        Description = "The spec as YAML. Empty keeps the current spec. A new cluster needs one, such as {}.")]
    public Input<string> Spec { get; set; } = new("");

    [Input(
        DisplayName = "Workers",
        Description = "The workers' total; 0 leaves it to the spec.",
        DefaultValue = 0)]
    public Input<int> Workers { get; set; } = new(0);

    [Input(DisplayName = "More workers", DefaultValue = 0,
        Description = "How many workers to add to those that are built. Use it instead of a total.")]
    public Input<int> MoreWorkers { get; set; } = new(0);

    [Input(DisplayName = "Pool", Description = "The workers' pool; empty takes the pool 'worker'.")]
    public Input<string> Pool { get; set; } = new("");

    [Input(DisplayName = "Adopt defaults", DefaultValue = false,
        Description =
            "Whether versions and images that the spec does not name become those of this release.")]
    public Input<bool> AdoptDefaults { get; set; } = new(false);

    [Input(DisplayName = "etcd version", Description = "A higher version of etcd for the spec; empty keeps the spec's.")]
    public Input<string> EtcdVersion { get; set; } = new("");

    [Output(DisplayName = "Masters", Description = "The masters' names.")]
    public Output<ICollection<string>> MasterNames { get; set; } = default!;

    [Output(DisplayName = "Workers",
        Description = "The workers' names. If a number is given, only those that are not configured yet.")]
    public Output<ICollection<string>> WorkerNames { get; set; } = default!;

    [Output(DisplayName = "Anti-affinity groups", Description = "The anti-affinity groups' names.")]
    public Output<ICollection<string>> AntiAffinityGroups { get; set; } = default!;

    [Output(DisplayName = "Version", Description = "The Kubernetes version that the cluster runs or gets.")]
    public Output<string> KubernetesVersion { get; set; } = default!;

    [Output(
        DisplayName = "Most unavailable",
        Description = "How many workers may be drained at the same time.")]
    public Output<int> MaxUnavailable { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var name = ClusterOf(context);
        var registry = context.GetRequiredService<ClusterRegistry>();
        var known = await registry.FindAsync(name, cancellationToken);
        if (known is null && !TakesSpec(context))
            throw await registry.UnknownAsync(name, cancellationToken);

        var next = await ReviseAsync(context, known, cancellationToken);
        if (known is null && context.GetService<IClouds>() is { } clouds)
        {
            context.GetService<RequiredVolumes>()?.RefuseIfMissing(clouds, name);
            await UnrecordedCluster.RefuseAsync(clouds, new(next.Spec), cancellationToken);
            BucketChoice.Demand(clouds, next);
        }

        if (known?.ReadSpec().LastKnown is { SecondPerson: true } guarded && !next.Spec.SecondPerson)
            await DataLoss.OfSecondPerson(name).ConfirmAsync(new(context, new ClusterPlan(guarded), cancellationToken));

        if (AsksForChange(context))
        {
            var planned = new ClusterScope(context, new ClusterPlan(next.Spec), cancellationToken);
            var preparation = await PrepareChangeAsync(planned, known?.ReadSpec().LastKnown);
            if (!preparation.IsDone)
                return preparation;
        }

        await StoreAsync(new(context, new ClusterPlan(next.Spec), cancellationToken), known, next);

        if (known is not null && StoredSpec.SupportWarning(name, known.Version) is { } warning)
            context.AddExecutionLogEntry("Warning", warning);

        await AnswerAsync(await EnterAsync(context, cancellationToken), known);
        return Progress.Done;
    }

    private async Task StoreAsync(ClusterScope planned, ClusterRow? known, ResolvedSpec next)
    {
        var current = known?.ReadSpec().LastKnown;
        if (known?.Resolved != next.Resolved)
            await DriftReading.ExpectChangesAsync(planned, current);

        if (known?.Resolved != next.Resolved && Differs(current, next.Spec))
            await planned.StoreAsync(RecordChanges.Spec, AcceptAsync);
        else
            await AcceptAsync();

        if (TakesSpec(planned.Context))
            await RouteChange.LeaveDeadBastionAsync(planned);

        Task AcceptAsync() => planned.Registry.AcceptAsync(next, planned.Author(), planned.CancellationToken);
    }

    private static bool Differs(ClusterSpec? current, ClusterSpec next) => current is null || SpecChanges.Between(current, next).Count > 0;

    /// <summary>The scope has the next spec. The current one is null for a new cluster.</summary>
    private async Task<Progress> PrepareChangeAsync(ClusterScope planned, ClusterSpec? current)
    {
        var (next, token) = (planned.Plan.Spec, planned.CancellationToken);
        await ConfirmOmissionsAsync(planned, current);
        await BackupLosses.ConfirmSpecAsync(planned, current?.Backup);
        await PatchLeader.CheckAsync(planned.Registry, next, current, token);
        if (current is not null)
        {
            var backup = await EtcdUpgrade.PrepareAsync(new(planned.Context, new ClusterPlan(current), token), next);
            if (!backup.IsDone)
                return backup;
        }

        foreach (var doubt in SpecWarnings.Of(next))
            planned.Warn(doubt);
        return Progress.Done;
    }

    /// <summary>A step that asks for no change must keep the spec that the preview has by now.</summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var (context, preview) = (scope.Context, scope.Preview!);
        var known = await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken);
        if (AsksForChange(context))
            preview.Accept(preview.NextSpec ?? (await ReviseAsync(context, known, scope.CancellationToken)).Spec);
        if (Differs(preview.Stored, preview.Plan.Spec))
            preview.RecordChanges.Enqueue(RecordChanges.Spec);
        if (preview.Stored is { } stored && await EtcdUpgrade.IsDueAsync(scope, stored, preview.Plan.Spec))
        {
            await scope.DescribeAsync(BackupEtcd.Effect);
            await VolumeBackup.PreviewAsync(scope);
        }

        var planned = new ClusterScope(context, preview, scope.CancellationToken);
        if (JsonSerializer.Serialize(preview.Stored?.Backup) != JsonSerializer.Serialize(preview.Plan.Spec.Backup))
            await VolumeBackup.DescribeCostAsync(planned);

        if (AsksForChange(context) && preview.Stored is { SecondPerson: true } && !preview.Plan.Spec.SecondPerson)
            preview.Warnings.Enqueue("A second person must approve that `secondPerson` is switched off.");

        await ConfirmOmissionsAsync(planned, preview.Stored);
        await BackupLosses.ConfirmSpecAsync(planned, preview.Stored?.Backup);
        await AnswerAsync(planned, known);
    }

    private async Task ConfirmOmissionsAsync(ClusterScope planned, ClusterSpec? stored)
    {
        var (text, next) = (planned.Context.Get(Spec) ?? "", planned.Plan.Spec);
        if (stored is null || SpecText.IsBlank(text))
            return;

        var losses = SpecSafeguard.Omitted(stored, next, text, planned.Clock.GetUtcNow())
            .ConvertAll(omitted => new Loss(LossKind.Safeguard, $"{next.Name}/{omitted.Path}", omitted.Describe(next)));
        await new DataLoss($"End safeguards of cluster '{next.Name}'", losses).ConfirmAsync(planned);
    }

    /// <summary>A bootstrap passes its own input, and an empty one asks for the defaults.</summary>
    private bool TakesSpec(ActivityExecutionContext context) =>
        context.Get(Spec) is { Length: > 0 } || Spec?.Expression?.Type is not (null or "Literal");

    private bool AsksForChange(ActivityExecutionContext context) =>
        context.Get(Spec) is { Length: > 0 }
        || context.Get(EtcdVersion) is { Length: > 0 }
        || CountsWorkers(context)
        || context.Get(AdoptDefaults);

    private bool CountsWorkers(ActivityExecutionContext context) => context.Get(Workers) != 0 || context.Get(MoreWorkers) != 0;

    private async Task<ResolvedSpec> ReviseAsync(ActivityExecutionContext context, ClusterRow? known, CancellationToken cancellationToken)
    {
        var request = new SpecRequest(context.Get(Spec) ?? "")
        {
            Workers = await TotalOfWorkersAsync(context, known, cancellationToken),
            Pool = context.Get(Pool),
            AdoptsDefaults = context.Get(AdoptDefaults),
            EtcdVersion = context.Get(EtcdVersion) ?? "",
        };

        var next = SpecRevision.Revise(known, ClusterOf(context), request);
        EmulationFlags.Check(next.Spec, known, context.GetRequiredService<UpgradeRecords>());
        return next;
    }

    /// <summary>Only built workers count, so that a repeated attempt adds no further one.</summary>
    private async Task<int> TotalOfWorkersAsync(ActivityExecutionContext context, ClusterRow? known, CancellationToken cancellationToken)
    {
        var more = context.Get(MoreWorkers);
        if (more == 0)
            return context.Get(Workers);
        if (more < 0 || context.Get(Workers) != 0 || known is null)
            throw new StepInputException("'More workers' must be above 0. It needs an existing cluster, and no total in 'Workers'.");

        var pool = new ClusterPlan(known.ReadSpec().Spec).WorkersOf(context.Get(Pool)).Select(worker => worker.Name).ToList();
        var built = pool.Intersect(await ConfiguredAsync(context, known.Name, cancellationToken));
        return Math.Max(pool.Count, built.Count() + more);
    }

    private async Task AnswerAsync(ClusterScope scope, ClusterRow? known)
    {
        var (context, plan) = (scope.Context, scope.Plan);
        IEnumerable<string> configured = [];
        if (CountsWorkers(context))
            configured = await ConfiguredAsync(context, plan.Name, scope.CancellationToken);

        context.Set(MasterNames, plan.Masters.Select(node => node.Name).ToList());
        context.Set(WorkerNames, plan.Workers.Select(node => node.Name).Except(configured).ToList());
        context.Set(AntiAffinityGroups, plan.AntiAffinityGroups.ToList());
        context.Set(KubernetesVersion, known?.Version ?? plan.Spec.Kubernetes.Version);
        context.Set(MaxUnavailable, plan.Spec.Maintenance.MaxUnavailable);
    }

    /// <summary>Without its ledger entry, a machine has to be adopted again.</summary>
    private static async Task<IEnumerable<string>> ConfiguredAsync(
        ActivityExecutionContext context, string cluster, CancellationToken cancellationToken)
    {
        var rows = await context.GetRequiredService<ClusterRegistry>().NodesAsync(cluster, cancellationToken);
        var entries = await context.GetRequiredService<ResourceLedger>().ListAsync(
            cluster, cancellationToken);
        var machines = entries
            .Where(entry => entry.Kind == ResourceKinds.Instance)
            .Select(entry => entry.Name);

        return rows
            .Where(row => row.ConfiguredAt is not null)
            .Select(row => row.Name)
            .Intersect(machines);
    }
}
