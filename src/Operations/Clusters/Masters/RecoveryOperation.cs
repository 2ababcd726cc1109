using Masterplan.Activities.Backups;
using Masterplan.Activities.Backups.Recovery;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Clusters.Masters;
using Masterplan.Operations.Runs.Reservations;

[assembly: Operation(typeof(RecoveryOperation))]

namespace Masterplan.Operations.Clusters.Masters;

internal sealed class RecoveryOperation : Operation
{
    public override string Id => WorkflowIds.Recovery;

    public override string Command => "recover";

    public override string Summary => "Recover lost masters or a lost quorum, with the least possible loss of data.";

    public override string Label => "Recover";

    public override int Rank => 84;

    public override Footprint Footprint => Of<RestoreOperation>().Footprint with
    {
        Duties = Duties.RestoreData | Duties.ReplaceLostMasters,
    };

    public override Consent Consent => Consent.Losses;

    public override TimeSpan? LongestCheck => TimeSpan.FromMinutes(10);

    public override string CancelNotice => Of<RestoreOperation>().CancelNotice;

    public override string BackupReason => "from a surviving master";

    public override async Task CheckAsync(OperationScope scope)
    {
        var cluster = await scope.OfClusterAsync();
        var survey = new DamageSurvey(cluster);
        var damage = await survey.TakeAsync();
        await survey.RequireWitnessAsync(damage);

        var expected = damage.AfterStarts();
        if (expected is { Way: RecoveryWay.NothingLost, HasQuorum: false })
        {
            throw new ConfigurationException($"Cluster '{scope.Cluster}'", "", "No master is lost, but etcd has no quorum. "
                + $"`masterplan status {scope.Cluster}` shows the cause, and `masterplan bootstrap {scope.Cluster}` starts its members.");
        }

        var mayReturn = expected.With(MasterState.Silent) is not [];
        if (expected.Way == RecoveryWay.RestoreBackup && !mayReturn && await ChooseNewestData.FindBackupAsync(cluster) is null)
            throw ChooseNewestData.NothingLeft(scope.Cluster);
    }

    public override async Task<IReadOnlyList<string>> LostMachinesAsync(OperationScope scope) =>
        [.. (await scope.PlanAsync()).Masters.Select(master => master.Name)];

    public override async Task<IReadOnlyList<Loss>> LossesAsync(OperationScope scope)
    {
        var cluster = await scope.OfClusterAsync();
        var damage = await new DamageSurvey(cluster).TakeAsync();
        if (damage.Way == RecoveryWay.NothingLost)
            return [];

        var expected = damage.AfterStarts();
        var losses = damage.Lost.ConvertAll(master => new Loss(LossKind.Machine, master, Describe(master, damage.Masters[master])));
        var way = expected.Way == RecoveryWay.KeepSurvivor ? EtcdLosses.BeyondSurvivors(scope.Cluster) : Loss.Remark("");
        losses.Add(way with { Text = Describe(expected) });

        var remarks = new List<string>();
        if (await ChooseNewestData.FindBackupAsync(cluster) is { } backup)
        {
            var condition = expected.Way == RecoveryWay.RestoreBackup ? "The" : "Only if no master has newer data, the";
            var text = $"{condition} cluster returns to backup {BackupHistory.Describe(backup)}, and loses later changes.";
            losses.Add(EtcdLosses.Since(scope.Cluster, backup.Id) with { Text = text });
            if (expected.Way == RecoveryWay.RestoreBackup)
                remarks.AddRange(await ClaimedVolumes.LostSinceAsync(cluster, backup));
            if (expected.NeedsRestore)
                remarks.Add(RepeatedWork.Rule);
        }

        remarks.AddRange(await scope.Get<ActiveRuns>().CancelledByAsync(Id, scope.Cluster, scope.CancellationToken));
        return [.. losses, .. remarks.Select(Loss.Remark)];
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        Of<RestoreOperation>().GoalsOf(scope);

    public override string? ClosingText(RunSummary summary) => summary is { IsSuccess: true, Changes: 0 }
        ? $"No master is lost, so there was nothing to recover. Next: {summary.Line("status", summary.Cluster)}"
        : null;

    private static string Describe(string master, MasterState state)
    {
        var otherwise = $"If it is still silent after {ReviveMasters.Patience.TotalMinutes} minutes, it is deleted with its disk.";
        return state switch
        {
            MasterState.Stopped => $"'{master}' is stopped, and is started. {otherwise}",
            MasterState.Silent => $"'{master}' does not answer, and is rebooted. {otherwise}",
            MasterState.Deleted => $"The instance of '{master}' was deleted.",
            _ => $"'{master}' does not have etcd's data.",
        };
    }

    private static string Describe(Damage damage) => damage.Way switch
    {
        RecoveryWay.NothingLost => "The masters keep their data, so no object is lost.",
        RecoveryWay.ReplaceMasters => "etcd keeps its quorum, so the lost masters are replaced, and no object is lost.",
        RecoveryWay.KeepSurvivor when damage.LacksApiServer =>
            "No surviving master has an API server, so the control plane is rebuilt from their data.",
        RecoveryWay.KeepSurvivor => "etcd has no quorum, and is rebuilt from a surviving master. Writes that it had not applied are lost.",
        _ => "No master is left.",
    };
}
