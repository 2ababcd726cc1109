using Masterplan.Activities.Backups;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Bootstrap;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Ignition;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Upgrades;
using Masterplan.Activities.Upgrades.Patches;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Clusters.Health;
using Masterplan.Operations.Runs.Goals;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Triggers;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;

[assembly: Operation(typeof(BootstrapOperation))]

namespace Masterplan.Operations.Clusters.Bootstrap;

internal sealed class BootstrapOperation : Operation
{
    public static OperationInput Spec { get; } = new("Spec", InputKind.Spec,
        "The cluster's spec (YAML or JSON), or - for standard input (default: the stored spec, or the default one).")
    {
        ValueName = "FILE",
        Joining = Joining.SameOrNone,
        Label = "Spec",
    };

    public static OperationInput AdoptDefaults { get; } = new("AdoptDefaults", InputKind.Flag,
        "Take this release's versions, images, backups and encryption where the spec names none. "
        + "Without it, the cluster keeps its own.")
    {
        IsLater = true,
        Label = "Adopt the newer defaults of this release",
    };

    public static OperationInput StartEmpty { get; } = new("StartEmpty", InputKind.Flag,
        "If all masters are lost, start again without the cluster's objects. The earlier backups are kept.")
    {
        IsLater = true,
    };

    public override string Id => WorkflowIds.Bootstrap;

    public override string Command => "bootstrap";

    public override string Summary =>
        "Build a cluster, or make an existing one match its spec. May be run at any time.";

    public override string Label => "Bootstrap cluster";

    public override string Page => "spec";

    public override int Rank => 10;

    public override IReadOnlyList<OperationInput> Inputs => [Spec, AdoptDefaults, StartEmpty];

    public override Footprint Footprint => Footprint.Routine with
    {
        Keeps = Parts.WorkerList,
        KeepsUntilBuilt = Parts.WorkerCount,
        Duties = Duties.ConfigureCluster,
    };

    public override Consent Consent => Consent.Plan;

    public static SpecRequest RequestOf(RunInput input) =>
        new(input.Text(Spec))
        {
            AdoptsDefaults = input.Flag(AdoptDefaults),
            FollowsOtherRuns = input.FollowsOtherRuns,
        };

    /// <summary>Returns the cluster as it would be after the run.</summary>
    public static async Task<ClusterPlan> CheckedPlanAsync(OperationScope scope)
    {
        var plan = await CheckSpecAsync(scope, RequestOf(scope.Input));
        await scope.Get<BootstrapPlanner>().CheckAsync(
            plan, scope.Input.Flag(StartEmpty), scope.CancellationToken);
        return plan;
    }

    public static async Task<ClusterPlan> CheckSpecAsync(OperationScope scope, SpecRequest request)
    {
        var known = await scope.FindAsync();
        var next = SpecRevision.Revise(known, scope.Cluster, request);
        var spec = next.Spec;
        var plan = new ClusterPlan(spec) { CreatedAt = known?.CreatedAt };
        IgnitionConfig.CheckSize(plan);
        if (known is null)
        {
            scope.Get<RequiredVolumes>().RefuseIfMissing(scope.Get<IClouds>(), scope.Cluster);
            await UnrecordedCluster.RefuseAsync(scope.Get<IClouds>(), plan, scope.CancellationToken);
        }

        EmulationFlags.Check(spec, known, scope.Get<UpgradeRecords>());
        var current = known?.ReadSpec().LastKnown;
        scope.Get<HealthRequests>().Check(spec, current);
        await scope.Get<ITriggerStarter>().CheckAsync(spec, current, scope.CancellationToken);
        await CheckNewHooksAsync(scope, spec, current);
        await PatchLeader.CheckAsync(scope.Registry, spec, current, scope.CancellationToken);
        await scope.Get<PlanChecks>().CheckAsync(plan, scope.CancellationToken);
        if (known is not null)
            return plan;

        await scope.CheckPublishedAsync(spec, spec.Kubernetes.Version, $"The spec of cluster '{scope.Cluster}'", "kubernetes.version");
        BucketChoice.Demand(scope.Get<IClouds>(), next);
        return plan;
    }

    public override Task CheckAsync(OperationScope scope) => CheckedPlanAsync(scope);

    /// <summary>A stored spec has losses only if its bootstrap has not succeeded.</summary>
    protected override async Task<bool> MayLoseAsync(OperationScope scope)
    {
        if (await scope.FindAsync() is not { } known)
            return false;

        var next = SpecRevision.Revise(known, scope.Cluster, RequestOf(scope.Input)).Spec;
        var isChanged = known.ReadSpec().LastKnown is not { } current || SpecChanges.Between(current, next).Count > 0;
        return isChanged || scope.Input.Flag(StartEmpty) || !await HasLastSucceededAsync(scope);
    }

    public static async Task<bool> HasLastSucceededAsync(OperationScope scope)
    {
        var newest = new InstanceFilter { CorrelationId = scope.Cluster, DefinitionId = WorkflowIds.Bootstrap, Take = 1 };
        var bootstraps = await scope.Get<IWorkflowInstances>().ListAsync(newest, scope.CancellationToken);
        return bootstraps.Items is [{ SubStatus: WorkflowSubStatus.Finished }];
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [LiveGoals.Joined(plan => plan.AllNodes)];

    public override async Task<string> VersionAsync(OperationScope scope) =>
        (await scope.FindAsync())?.Version
        ?? ClusterSpecReader.Read(scope.Input.Text(Spec), scope.Cluster).Kubernetes.Version;

    public override async Task<IReadOnlyList<string>> ChangesAsync(OperationScope scope)
    {
        var known = await scope.FindAsync();
        var desired = SpecRevision.Revise(known, scope.Cluster, RequestOf(scope.Input)).Spec;
        if (known?.ReadSpec().LastKnown is { } current)
            return [.. await base.ChangesAsync(scope), .. SpecChanges.Between(current, desired)];

        var plan = new ClusterPlan(desired);
        return
        [
            Plural.Of(plan.Masters.Count, "master"),
            Plural.Of(plan.Workers.Count, "worker"),
            $"zone: {desired.Zone}",
        ];
    }

    public override async Task<IReadOnlyList<FormField>> FieldsAsync(OperationScope scope)
    {
        var known = await scope.FindAsync();
        var stored = known?.ReadSpec();
        var yaml = stored?.LastKnown is null ? known?.SpecYaml : stored.ToYaml();
        var text = FormField.Of(Spec) with { Value = yaml ?? "" };
        var hasNewerDefaults = stored?.NewerDefaults().Any(newer => newer.IsAdoptable) == true;
        return hasNewerDefaults ? [text, FormField.Of(AdoptDefaults)] : [text];
    }

    /// <summary>A workflow that was retracted since must not block other changes of the spec.</summary>
    private static Task CheckNewHooksAsync(OperationScope scope, ClusterSpec spec, ClusterSpec? current)
    {
        var accepted = (current?.Hooks ?? []).Select(hook => JsonSerializer.Serialize(hook)).ToHashSet();
        return scope.Get<IHookRuns>().CheckAsync(spec, IsNew, scope.CancellationToken);

        bool IsNew(HookSpec hook) => !accepted.Contains(JsonSerializer.Serialize(hook));
    }
}
