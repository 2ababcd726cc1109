using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Upgrades;
using Masterplan.Operations.Clusters.Selftest;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Aiming;

/// <summary>A self-test in an account that has only the resources of another team.</summary>
internal static class SelftestExercise
{
    private const int MostInstances = 4;
    private const string Disturbance = "selftest-disturbed";
    private static readonly TimeSpan Longest = TimeSpan.FromHours(6);

    public static Hazard Cancel { get; } = Hazard.Of(CancelDuringUpgrade);

    public static Hazard NoBoot { get; } = Hazard.Of(trial =>
    {
        trial.Scene.World.World.Faults.Set(FaultNames.LegacyBoot, isOn: true);
        trial.Record(Disturbance, "No instance boots.");
    });

    public static Exercise Whole { get; } = new(
        "a self-test",
        [
            WorkflowIds.Selftest, "selftest-volume", "selftest-reboot", "selftest-restore",
            WorkflowIds.SelftestTeardown,
        ],
        PlayAsync)
    {
        Hazards = [Cancel, NoBoot],
        NeedsCluster = false,
        IsRepeatable = false,
    };

    private static async Task PlayAsync(Trial trial)
    {
        // The checks of the scene's own cluster do not apply, because there is none.
        var scene = trial.Scene;
        scene.IsEnding = true;
        scene.Internet.Releases.Publish(KubernetesVersion.Parse(Pins.Kubernetes).Minor);

        // A simulated person leaves a command with Ctrl-C, which would cancel this one.
        await scene.Host.Services.GetRequiredService<SelftestRuns>().StartAsync(new(), CancellationToken.None);
        trial.Record(WorkflowIds.Selftest, "An admin starts a self-test.");

        var end = scene.Now + Longest;
        while (await FindAsync(scene) is { EndedAt: null } && scene.Now < end)
        {
            await trial.Pacer.StayAsync(TimeSpan.FromSeconds(10));
            if (scene.World.Nodes().Count(IsOfSelftest) > MostInstances)
                scene.Break(Promise.Billing, $"The self-test has more than {MostInstances} instances.");
        }

        Check(scene, SelftestReports.Of((await FindAsync(scene))!, [], scene.Now));
        trial.Pacer.EndIfBroken();
    }

    private static bool IsOfSelftest(NodeState node) => node.Name.StartsWith("selftest-", StringComparison.Ordinal);

    private static void Check(Scene scene, SelftestReport report)
    {
        if (Differences.Billed(scene).FirstOrDefault() is { } billed)
            scene.Break(Promise.Billing, $"The self-test is {report.Status}, and {billed}.");

        var isDisturbed = scene.Story.Lines.Exists(line => line.Kind == Disturbance);
        var missed = report.Stages.FirstOrDefault(stage => stage.Status != StageResult.Passed);
        if (isDisturbed && report.Status == StageResult.Passed)
            scene.Break(Promise.Success, "The self-test has passed, although it could not finish.");
        if (!isDisturbed && missed is not null)
            scene.Break(Promise.Success, $"Nothing was in its way, but '{missed.Stage}' has not passed. {missed.Message}");
    }

    private static Task<SelftestRecord?> FindAsync(Scene scene) =>
        scene.Host.Services.GetRequiredService<SelftestBook>().FindAsync(CancellationToken.None);

    private static void CancelDuringUpgrade(Trial trial)
    {
        trial.StepBegan += CancelOnce;

        void CancelOnce(RunEvent step)
        {
            if (step.ActivityType != $"Masterplan.{nameof(DrainAndUpgradeNode)}")
                return;

            trial.StepBegan -= CancelOnce;
            trial.Pacer.Interrupt(async () =>
            {
                var run = (await FindAsync(trial.Scene))!.Run!;
                await trial.Scene.Host.Services.GetRequiredService<IWorkflowRuntime>().CancelAsync(run);
                trial.Record(Disturbance, "A person cancels the self-test during its upgrade.");
            });
        }
    }
}
