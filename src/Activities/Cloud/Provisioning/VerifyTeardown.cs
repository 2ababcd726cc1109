using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Provisioning;

[Activity("Masterplan", "Cloud",
    "Checks that neither Masterplan's state nor the cloud lists anything of the cluster, "
    + "then deletes its state and secrets. Lists the volumes that stay.",
    DisplayName = "Verify teardown")]
public sealed class VerifyTeardown : ClusterActivity, IUnplanned
{
    [Input(
        DisplayName = "Without volumes",
        Description = "Whether volumes and snapshots must be gone too.",
        DefaultValue = false)]
    public Input<bool> WithoutVolumes { get; set; } = new(false);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var deleting = await CloudActivity.ConvergeAsync(scope, () => DeleteVolumeKeyAsync(scope));
        if (!deleting.IsDone)
            return deleting;
        var left = new List<string>();
        foreach (var kind in CloudResources.Kinds)
        {
            foreach (var resource in await CloudResources.OfClusterAsync(scope, kind))
            {
                if (!await scope.Ledger.IsSharedAsync(scope.Cluster, resource.Id, scope.CancellationToken))
                    left.Add($"{kind} '{resource.Name}' in the cloud");
            }
        }

        left.AddRange((await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken))
            .Select(entry => $"{entry.Kind} '{entry.Name}' in Masterplan's state"));
        var volumes = await ClusterVolumes.ListAsync(scope.Cloud, scope.Plan, scope.CancellationToken);
        if (scope.Context.Get(WithoutVolumes))
            left.AddRange(volumes.Select(volume => $"{volume} in the cloud"));
        if (left.Count > 0)
            return Progress.NotYet(new Cause.ResourcesLeft(), $"Not deleted yet: {string.Join(", ", left)}");
        if (await GenerationMarks.ReadAsync(scope) is { Newest: not null } marks)
        {
            await scope.CheckRecordsAsync();
            await marks.DeleteAsync(_ => true);
            return Progress.NotYet("The marks of the state's generation are being deleted");
        }

        foreach (var volume in volumes)
            scope.Context.AddExecutionLogEntry("Warning",
                $"The {volume} stays in zone {scope.Plan.Spec.Zone} and costs money. "
                + "Delete it there when nobody needs its data.");
        if (scope.Plan.Spec.Backup.Bucket is { Length: > 0 } bucket)
            scope.Context.AddExecutionLogEntry("Warning",
                $"The backups in bucket '{bucket}' stay. Delete them there when nobody needs them.");
        await UpgradeJournal.CancelSoakAsync(scope);
        await CancelHaltedRunsAsync(scope);
        await scope.Registry.ForgetAsync(scope.Cluster, scope.CancellationToken);
        scope.Secrets.DeleteAll(scope.Cluster);
        return Progress.Done;
    }

    /// <summary>No status shows them any more, and they could continue on a later cluster of this name.</summary>
    private static async Task CancelHaltedRunsAsync(ClusterScope scope)
    {
        var others = (await scope.ActiveRunsAsync()).Where(run => run.Id != scope.Run);
        var withReservations = others.Where(run => run is { IsUsers: true, Pace: RunPace.Halted }).Select(run => run.Id);
        var ofCluster = scope.FindService<IUsersRuns>() is { } runs ? await runs.HaltedOnAsync(scope.Cluster, scope.CancellationToken) : [];
        foreach (var run in withReservations.Union(ofCluster).Except([scope.Run]))
            await scope.Service<IClusterRuns>().CancelAsync(run, scope.CancellationToken);
    }

    /// <summary>
    /// The teardown of the first release has no steps for the key and its role.
    /// They stay while a node could use them.
    /// </summary>
    private static async Task<Progress> DeleteVolumeKeyAsync(ClusterScope scope)
    {
        var held = (await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken))
            .Select(entry => entry.Kind)
            .ToHashSet();
        if (held.Contains(ResourceKinds.Instance))
            return Progress.Done;
        var step = await DeleteResources.AdvanceAsync(scope, ResourceKinds.ApiKey, onlyUnplanned: false);
        return step.IsDone
            ? await DeleteResources.AdvanceAsync(scope, ResourceKinds.IamRole, onlyUnplanned: false)
            : step;
    }
}
