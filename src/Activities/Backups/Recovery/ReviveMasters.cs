using Masterplan.Activities.Cloud;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Backups.Recovery;

[Activity("Masterplan", "Recovery",
    "Starts stopped masters, and reboots silent ones once. A master that does not answer five minutes later counts as lost.",
    DisplayName = "Revive masters")]
public sealed class ReviveMasters : CloudActivity, IPreviewed
{
    internal static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private static readonly StepProperty<string> SinceProperty = new("Since");

    [Output(DisplayName = "Lost", Description = "The masters that need a new machine, or have one that has not joined.")]
    public Output<ICollection<string>> Lost { get; set; } = default!;

    [Output(DisplayName = "Dead", Description = "The lost masters whose machines exist but do not answer.")]
    public Output<ICollection<string>> Dead { get; set; } = default!;

    [Output(DisplayName = "Survivors", Description = "The masters that have etcd's data.")]
    public Output<ICollection<string>> Survivors { get; set; } = default!;

    [Output(DisplayName = "Needs restore", Description = "Whether etcd has lost its quorum for good.")]
    public Output<bool> NeedsRestore { get; set; } = default!;

    private protected override async Task<Progress> NextAsync(ClusterScope scope)
    {
        var survey = new DamageSurvey(scope);
        var damage = await survey.TakeAsync();
        var away = damage.With(MasterState.Stopped, MasterState.Silent);
        foreach (var master in await survey.HasWitnessAsync(damage) ? away : damage.With(MasterState.Stopped))
        {
            if (await PowerAsync(scope, survey, master) is { IsDone: false } powering)
                return powering;
        }

        var answers = scope.Wait(() => WaitForMasters(scope, damage, away));
        if (!answers.IsDone)
            return answers;

        await survey.RequireWitnessAsync(damage);
        foreach (var stopped in damage.With(MasterState.Stopped))
            scope.WarnAhead(WarningAbout(stopped));

        damage = damage.AfterStarts();
        if (damage.NeedsRestore)
            await ConfirmRebuildAsync(scope, damage);

        scope.Context.Set(Lost, damage.Lost);
        scope.Context.Set(Dead, damage.With(MasterState.Silent));
        scope.Context.Set(Survivors, damage.With(MasterState.Alive));
        scope.Context.Set(NeedsRestore, damage.NeedsRestore);
        return Progress.Done;
    }

    /// <summary>A later step chooses the newer of both sources.</summary>
    private static async Task ConfirmRebuildAsync(ClusterScope scope, Damage damage)
    {
        var sources = new List<Loss>();
        if (damage.With(MasterState.Alive).Count > 0)
            sources.Add(EtcdLosses.BeyondSurvivors(scope.Cluster));
        if (await ChooseNewestData.FindBackupAsync(scope) is { } backup)
        {
            BackupUses.Reserve(scope, backup.Id);
            var text = $"If no master has newer data, the cluster returns to backup {backup.Id}, and loses later changes.";
            sources.Add(EtcdLosses.Since(scope.Cluster, backup.Id) with { Text = text });
        }

        await DataLoss.OfEtcd(scope.Cluster, sources).ConfirmAsync(scope);
    }

    private static string WarningAbout(string stopped) =>
        $"If '{stopped}' does not answer five minutes after its start, its machine is replaced. "
        + "If most masters are lost then, etcd is restored.";

    private static Progress WaitForMasters(ClusterScope scope, Damage damage, List<string> away)
    {
        var mayElect = damage is { HasMajority: true, HasQuorum: false, IsHalfRestored: false };
        if ((away.Count > 0 || mayElect) && IsPatient(scope))
            return CloudOrders.Wait(away is [var first, ..] ? $"Master '{first}' does not answer yet" : "etcd has no quorum yet");
        if (damage.With(MasterState.Stopped) is [var starting, ..])
            return CloudOrders.Wait($"Master '{starting}' is starting");

        return Progress.Done;
    }

    private static async Task<Progress> PowerAsync(ClusterScope scope, DamageSurvey survey, string master)
    {
        var property = new StepProperty<string>($"Powered {master}");
        var hadItsChance = scope.Context.Get(property) is not null;
        var instance = await survey.FindInstanceAsync(master);
        var stop = scope.WaitWhile(instance?.State == InstanceState.Stopping, CloudOrders.Wait($"Instance '{master}' is stopping"));
        if (!stop.IsDone)
            return stop;

        var step = instance?.State switch
        {
            InstanceState.Stopped or InstanceState.Stopping =>
                await InstanceLaunch.StartAsync(scope, scope.Plan.Node(master), instance.Id),
            InstanceState.Running when !hadItsChance => await CloudOrders.ChangeAsync(
                scope, Change.Of(Verbs.Reboot, Subjects.Instance, master),
                () => scope.Cloud.Instances.RebootAsync(instance.Id, scope.CancellationToken)),
            _ => Progress.Done,
        };

        // A boot that is under way is the master's one chance, whoever has ordered it.
        var isFirstBoot = !hadItsChance && instance?.State.IsBooting() == true;
        if (step.Orders.Count > 0 || isFirstBoot)
        {
            scope.Context.Set(property, "yes");
            scope.Context.Set(SinceProperty, "");
        }

        return step;
    }

    private static bool IsPatient(ClusterScope scope)
    {
        var now = scope.Clock.GetUtcNow();
        if (DateTimeOffset.TryParse(scope.Context.Get(SinceProperty), CultureInfo.InvariantCulture, out var since))
            return now - since < scope.Tempo.ToReal(Patience);

        scope.Context.Set(SinceProperty, $"{now:O}");
        return true;
    }
}
