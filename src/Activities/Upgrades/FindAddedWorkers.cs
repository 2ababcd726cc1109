using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Clusters",
    "Lists the workers that other runs have added meanwhile. Waits while a run is still adding some.",
    DisplayName = "Find added workers")]
public sealed class FindAddedWorkers : ClusterActivity, IPreviewed
{
    [Input(DisplayName = "Known", Description = "The names of the workers that the cluster had when this run began.")]
    public Input<List<string>> Known { get; set; } = new(new List<string>());

    [Output(DisplayName = "Added", Description = "The names of the other workers.")]
    public Output<ICollection<string>> Added { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var others = await scope.OtherRunsAsync();
        if (others.FirstOrDefault(run => MayAdd(run, scope)) is { } adding)
            return Progress.NotYet(new Cause.RunInTheWay(), $"Run '{adding.Id}' is adding workers");

        if (scope.FindUpgrade() is { Phase: UpgradePhase.Upgrading } upgrade)
            scope.Save(upgrade with { CoversNewMachines = true });

        var built = await NodeSurvey.BuiltAsync(scope);
        var workers = built.Where(node => node.Role == NodeRole.Worker).Select(node => node.Name);
        var known = (scope.Context.Get(Known) ?? []).Except(await ReplacedAsync(scope));
        scope.Context.Set(Added, workers.Except(known).ToList());
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        scope.Context.Set(Added, []);
        return Task.CompletedTask;
    }

    /// <summary>During a rollback, new machines get the right version by themselves.</summary>
    private static bool MayAdd(ActiveRun run, ClusterScope scope) =>
        run.Does(Duties.AddWorkers | Duties.RepairWorkers)
        && scope.FindUpgrade() is not { Phase: UpgradePhase.RollingBack };

    /// <summary>A machine that a repair launches during an upgrade starts with the old version.</summary>
    private static async Task<IEnumerable<string>> ReplacedAsync(ClusterScope scope)
    {
        if (scope.FindUpgrade() is not { Phase: UpgradePhase.Upgrading } upgrade)
            return [];

        var rows = await scope.NodesAsync();
        return rows
            .Where(row => row.ConfiguredAt > upgrade.Since && row.Version != upgrade.To)
            .Select(row => row.Name);
    }
}
