using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Upgrades", "Gives programs of the control plane the version of the current soak or rollback, one master at a "
    + "time. Nothing is drained, and kubelets, kube-proxy and etcd stay.", DisplayName = "Change control plane")]
public sealed class ChangeControlPlane : ClusterActivity, IPreviewed, IOnlyChanges
{
    [Required]
    [Input(DisplayName = "Programs", Description = "kube-apiserver, kube-controller-manager or kube-scheduler. "
        + "Programs separated by commas change at the same time.")]
    public Input<string> Programs { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var programs = ProgramsOf(scope);
        var (record, build) = AimOf(scope);
        var masters = (await NodeSurvey.BuiltAsync(scope)).Where(node => node.Role == NodeRole.Master).Select(node => node.Name).ToList();
        var begun = masters.FindAll(master =>
            programs.TrueForAll(program => record.Builds.GetValueOrDefault(UpgradeRecord.KeyOf(master, program)) == build));
        // A master without its manifests must get them, even while another one keeps the step waiting.
        var results = new List<Progress>();
        foreach (var master in begun)
            results.Add(await AdvanceAsync(scope, master, programs, build));
        if (!results.TrueForAll(result => result.IsDone))
            return results.First(result => !result.IsDone);

        var next = await NextAsync(scope, [.. masters.Except(begun)]);
        if (next is null)
            return Progress.Done;

        var holding = await scope.TakeLockAsync(scope.Run, $"changing the control plane to {build}");
        if (holding.Owner != scope.Run)
            return holding.Wait();

        var drained = await new MasterChange(scope, next).WaitForDrainedAsync();
        if (!drained.IsDone)
            return drained;

        if (programs.Contains(StaticPods.ApiServer))
        {
            var permission = await scope.Interlock.AskAsync(scope, next, Stakes.ApiServer);
            if (!permission.IsDone)
                return permission;
        }

        await scope.Interlock.CheckSkewAsync(scope, next, programs, record.Lower);
        scope.Save(record.With(next, programs, build));
        return Progress.NotYet($"Node '{next}' gets {string.Join(" and ", programs)} {build}", TimeSpan.Zero);
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var programs = ProgramsOf(scope);
        foreach (var master in (await NodeSurvey.BuiltAsync(scope)).Where(node => node.Role == NodeRole.Master))
        {
            var (record, build) = AimOf(scope);
            await scope.Interlock.CheckSkewAsync(scope, master.Name, programs, record.Lower);
            scope.Save(record.With(master.Name, programs, build));
            await using var node = await scope.OpenAsync(master.Name);
            var desired = await DesiredAsync(scope, master.Name, programs);
            await new NodeDriver(scope, node, desired).ReplaceAsync(desired.StaticPods);
        }
    }

    private static (UpgradeRecord Record, ProgramBuild Build) AimOf(ClusterScope scope) => scope.FindUpgrade() switch
    {
        { Phase: UpgradePhase.Soaking } soak => (soak, ProgramBuild.Of(soak.Higher, serving: soak.Lower)),
        { Phase: UpgradePhase.RollingBack } back => (back, ProgramBuild.Of(back.Lower, serving: back.Lower)),
        _ => throw new ConfigurationException($"The control plane of cluster '{scope.Cluster}'", "",
            "Neither a soak nor a rollback has begun. Put 'Begin soak' or 'Begin rollback' before this step."),
    };

    /// <summary>A master whose API server is down comes first, because nothing is lost while it changes.</summary>
    private static async Task<string?> NextAsync(ClusterScope scope, IReadOnlyList<string> masters)
    {
        foreach (var master in masters)
        {
            if (!await IsServingAsync(scope, master))
                return master;
        }

        return masters.Count > 0 ? masters[0] : null;
    }

    private static async Task<Progress> AdvanceAsync(ClusterScope scope, string master, List<string> programs, ProgramBuild build)
    {
        await using var node = await scope.OpenAsync(master);
        await OutdatedRecords.AdoptKeysAsync(scope, node);
        var desired = await DesiredAsync(scope, master, programs);
        var replacement = await new NodeDriver(scope, node, desired).ReplaceAsync(desired.StaticPods);
        if (!replacement.IsDone)
            return replacement;

        var apiServer = await scope.WaitForApiServerAsync(master);
        if (programs.Contains(StaticPods.ApiServer))
            return apiServer;

        // A rollback reaches a broken API server only after its controllers.
        if (!apiServer.IsDone && scope.FindUpgrade()!.Phase == UpgradePhase.RollingBack)
            return Progress.Done;

        var symptom = await new StartingParts(scope, node).OfMirrorsAsync(desired);
        if (symptom is not null)
            return Progress.NotReady(master, $"On '{master}', {symptom.Cause} with {build}");

        return Progress.Done;
    }

    private static async Task<NodeConfiguration> DesiredAsync(ClusterScope scope, string master, List<string> programs)
    {
        var all = await scope.ConfigurationAsync(master);
        return all with { StaticPods = [.. all.StaticPods.Where(pod => programs.Contains(pod.Name))] };
    }

    private static async Task<bool> IsServingAsync(ClusterScope scope, string master) =>
        await (await scope.ApiServerAsync(master)).IsReadyAsync(scope.CancellationToken);

    private List<string> ProgramsOf(ClusterScope scope)
    {
        var programs = (scope.Context.Get(Programs) ?? "").Split(',', StringSplitOptions.TrimEntries).ToList();
        return programs.Except(StaticPods.ControlPlane).FirstOrDefault() is { } unknown
            ? throw new ConfigurationException("The step", "programs",
                $"'{unknown}' is not one of {string.Join(", ", StaticPods.ControlPlane)}.")
            : programs;
    }
}
