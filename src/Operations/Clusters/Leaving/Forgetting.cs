using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Clusters.Leaving;

/// <summary>Each item is a sentence.</summary>
internal sealed record ForgetPlan(string Cluster, IReadOnlyList<string> Stops, IReadOnlyList<string> Notes);

/// <summary>Ends the care of a cluster. It uses only the database, so it reaches no machine and no bucket.</summary>
internal sealed class Forgetting(OperationScope scope)
{
    private string Cluster => scope.Cluster;

    private CancellationToken Token => scope.CancellationToken;

    /// <summary>Refuses what <see cref="ForgetAsync"/> would refuse.</summary>
    public async Task<ForgetPlan> PlanAsync()
    {
        var plan = await scope.PlanAsync();
        await RefuseAsync(plan.Spec);
        return new(Cluster, [.. StopsOf(plan)], await NotesAsync(plan.Spec));
    }

    public async Task<ForgetPlan> ForgetAsync()
    {
        var plan = await PlanAsync();
        await scope.Registry.ForgetWithKeysAsync(Cluster, Token);

        var kubeconfig = scope.Get<DataFolder>().KubeconfigOf(Cluster);
        if (File.Exists(kubeconfig))
            File.Delete(kubeconfig);
        return plan;
    }

    /// <summary>Every reason to keep the cluster.</summary>
    private async Task RefuseAsync(ClusterSpec spec)
    {
        var faults = new List<ConfigurationFault>();
        if (spec.Protected)
            faults.Add(new("protected", $"It is not forgotten. An admin can lift the protection with `masterplan unprotect {Cluster}`."));
        if (spec.SecondPerson)
            faults.Add(new("secondPerson", "Nobody forgets it alone. Apply a spec without this field, which a second person approves."));

        var written = await scope.Get<WrittenKeys>().ReadAsync(Cluster, Token);
        if (!written.IsCurrent)
        {
            var state = written.At is null ? "They were never written out" : "They have changed since they were written out";
            faults.Add(new("keys", $"{state}, and would be lost. Run `masterplan backup {Cluster} --out FILE` first."));
        }

        if (faults.Count > 0)
            throw new ConfigurationException($"Cluster '{Cluster}'", faults);
        if (await FindUnfinishedAsync() is { } run)
            throw new AlreadyRunningException("forget", Cluster, run.RootInstanceId, run.DefinitionId);
    }

    /// <summary>Also a run that only waits, because it could continue on a later cluster of this name.</summary>
    private async Task<WorkflowInstance?> FindUnfinishedAsync()
    {
        var filter = new InstanceFilter { CorrelationId = Cluster, Status = WorkflowStatus.Running, Ascending = true, Take = 1 };
        var own = await scope.Get<IWorkflowInstances>().ListAsync(filter, Token);
        var working = await scope.Get<UsersRuns>().WorkingOnAsync(Cluster, Token);
        var reservationing = await scope.Get<UsersRuns>().ListAsync(Cluster, Token);
        return own.Items.Concat(working).Concat(reservationing).FirstOrDefault();
    }

    private IEnumerable<string> StopsOf(ClusterPlan plan)
    {
        var expiry = scope.Get<TimeProvider>().GetUtcNow() + scope.Get<CertificateInventory>().Shortest(plan);
        yield return expiry is null
            ? "Renewals of certificates."
            : $"Renewals of certificates. The first expires on {expiry:yyyy-MM-dd}.";
        yield return "Backups of etcd and of volumes, and their restore tests.";
        yield return "Reboots for updates of Flatcar, and patches of Kubernetes.";
        yield return "Repairs of nodes, and autoscaling.";
        yield return "Addresses and firewall rules for new load balancers.";
        yield return "Health checks, alerts and metrics.";
        foreach (var trigger in plan.Spec.Triggers)
            yield return $"The trigger '{trigger.Name}'.";
    }

    private async Task<List<string>> NotesAsync(ClusterSpec spec)
    {
        var written = await scope.Get<WrittenKeys>().ReadAsync(Cluster, Token);
        var backups = await scope.Get<EtcdBackups>().ListAsync(Cluster, Token);
        List<string> notes =
        [
            $"Masterplan deletes its state, keys, stored secrets and backups ({backups.Count}) of the cluster.",
            $"Keep the file that was written at {written.At:yyyy-MM-dd HH:mm} UTC. It has the keys, and backup {written.Backup}.",
            "The machines keep running, and cost money.",
        ];
        if (await WhyOutdatedAsync(written, backups) is { } reason)
            notes.Add($"That file is out of date: {reason}. `masterplan backup {Cluster} --out FILE` writes a current one.");
        if (spec.Backup.Bucket.Length > 0)
            notes.Add($"The copies in bucket '{spec.Backup.Bucket}' stay.");
        if (scope.Get<ClusterSecrets>().FindRotation(Cluster) is { IsOpen: true })
            notes.Add($"The nodes still trust the old keys of a rotation. `masterplan rotate {Cluster} --complete` would end that.");
        return notes;
    }

    private async Task<string?> WhyOutdatedAsync(WrittenOut written, IReadOnlyList<EtcdBackup> backups)
    {
        if (!await scope.Get<WrittenKeys>().HasSameMachinesAsync(Cluster, Token))
            return "the cluster's machines have changed since";

        var newest = backups.MaxBy(backup => backup.TakenAt)?.Id;
        return newest is null || newest == written.Backup ? null : $"backup {newest} is newer";
    }
}
