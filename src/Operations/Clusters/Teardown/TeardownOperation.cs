using Masterplan.Activities.Backups;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Clusters.Teardown;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Latencies;

[assembly: Operation(typeof(TeardownOperation))]

namespace Masterplan.Operations.Clusters.Teardown;

internal sealed class TeardownOperation : Operation
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static OperationInput DeleteVolumes { get; } = new(
        "DeleteVolumes",
        InputKind.Flag,
        "Delete the volumes and snapshots too, with their data. Otherwise they are kept, and listed.")
    {
        IsLater = true,
        Label = "Delete the volumes and snapshots too, with their data",
    };

    public override string Id => WorkflowIds.Teardown;

    public override string Command => "teardown";

    public override string Summary =>
        "Delete a cluster with its cloud resources, and verify that nothing is left.";

    public override string Label => "Tear down";

    public override int Rank => int.MaxValue;

    public override IReadOnlyList<OperationInput> Inputs => [DeleteVolumes];

    public override bool NeedsSecrets => false;

    public override Footprint Footprint => new(Reach.Final);

    public override Consent Consent => Consent.LossesByName;

    public override IReadOnlyList<string> AlsoExcludes => [WorkflowIds.LoadBalancers];

    public override async Task CheckAsync(OperationScope scope) =>
        Protection.Guard((await scope.KnownAsync()).ReadSpec().Spec, "A teardown");

    public override async Task<IReadOnlyList<string>> LostMachinesAsync(OperationScope scope) =>
        [.. (await scope.PlanAsync()).AllNodes.Select(node => node.Name)];

    public override async Task<IReadOnlyList<Loss>> LossesAsync(OperationScope scope)
    {
        var plan = await scope.PlanAsync();
        var held = await scope.Get<ResourceLedger>().ListAsync(plan.Name, scope.CancellationToken);
        var instances = held.Count(entry => entry.Kind == ResourceKinds.Instance);
        var backups = (await scope.Get<BackupHistory>().ListAsync(plan.Name, scope.CancellationToken)).Count;

        List<Loss> losses =
        [
            DataLoss.Teardown(plan.Name) with
            {
                Text = $"Every instance of cluster '{plan.Name}' is deleted with its disk ({instances} in all).",
            },
            Loss.Remark($"Its addresses, and its keys and backups ({backups}) in the database, are deleted too. This cannot be undone."),
        ];
        var place = scope.Input.Flag(DeleteVolumes) ? 0 : losses.Count;
        losses.InsertRange(place, await VolumesAsync(scope, plan));
        if (plan.Spec.Backup.Bucket.Length > 0)
            losses.AddRange((await CopiesAsync(scope, plan)).Select(Loss.Remark));

        return losses;
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) => [new(MissedAsync)];

    /// <summary>It is only asked about a cluster that is known.</summary>
    private static Task<string?> MissedAsync(OperationScope scope) =>
        Task.FromResult<string?>($"cluster '{scope.Cluster}' is still known");

    public override void OnEnded(OperationScope scope)
    {
        var kubeconfig = scope.Get<DataFolder>().KubeconfigOf(scope.Cluster);
        if (File.Exists(kubeconfig))
            File.Delete(kubeconfig);
    }

    public override string? ClosingText(RunSummary summary) => summary switch
    {
        { IsSuccess: false } => null,
        { Warnings.Count: > 0 } => $"Cluster '{summary.Cluster}' is gone, but for what the warnings name.",
        _ => $"Cluster '{summary.Cluster}' is gone; neither Masterplan's state nor the cloud lists anything of it.",
    };

    public override Task<double> WaitChainAsync(OperationScope scope, IReadOnlyList<LatencyLog.Entry> waits)
    {
        string[] prefixes = [$"{scope.Cluster}-master-", $"{scope.Cluster}-worker-"];
        var nodes = waits.Select(wait => wait.Subject)
            .Where(name => prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)));
        return Task.FromResult(WaitChain.OfTeardown([.. nodes], waits));
    }

    private static async Task<IEnumerable<string>> CopiesAsync(OperationScope scope, ClusterPlan plan)
    {
        var stay = $"The copies in bucket '{plan.Spec.Backup.Bucket}' stay.";
        if (await scope.Get<EtcdBackups>().NewestAsync(plan.Name, scope.CancellationToken) is not { } newest)
            return [stay];

        var gaps = await BackupGaps.ReadAsync(await scope.OfClusterAsync(), [], copied: [newest]);
        return [stay, .. gaps.Correct(newest).Warnings];
    }

    /// <summary>A broken cluster must not prevent its repair, so a failed look becomes a sentence.</summary>
    private static async Task<IReadOnlyList<Loss>> VolumesAsync(OperationScope scope, ClusterPlan plan)
    {
        using var limit = new CancellationTokenSource(Patience, scope.Get<TimeProvider>());
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            limit.Token, scope.CancellationToken);
        try
        {
            var zone = scope.Get<IClouds>().Zone(plan.Spec.Zone);
            var volumes = await ClusterVolumes.ListAsync(zone, plan, either.Token);
            if (scope.Input.Flag(DeleteVolumes))
                return [.. volumes.Select(volume => volume.Deletion)];

            return [.. volumes.Select(volume => Loss.Remark($"The {volume} stays, and costs money."))];
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, scope.CancellationToken))
        {
            var why = limit.IsCancellationRequested
                ? $"No answer came within {Patience.TotalSeconds:0} s."
                : exception.Message;
            return [Loss.Unknown($"The volumes could not be listed, so more may be lost: {why}")];
        }
    }
}
