using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Gates;

/// <summary>A setting can pass its trial and fail later. Without this step, a bootstrap would wait for that node forever.</summary>
[Activity("Masterplan", "Nodes",
    "Lets a component that keeps crashing with its own settings have those of the spec at once, without a trial. "
    + "The next configuration of its node writes them.",
    DisplayName = "Replace failing settings")]
public sealed class ReplaceFailingSettings : ClusterActivity, IPreviewed, IOnlyChanges
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var accepted = scope.Secrets.AcceptedSettings(scope.Cluster);
        var behind = accepted.Behind(scope.Plan).FindAll(node => !accepted.Of(node).IsSameAs(NodeSettings.None));
        if (behind.Count == 0 || (await scope.FootprintAsync()).IsRecovery)
            return Progress.Done;

        foreach (var node in behind)
        {
            var current = accepted.Of(node);
            var next = await WithoutFailingAsync(scope, node, current);
            if (next.IsSameAs(current))
                continue;

            accepted.Accept(node, next);
            scope.Secrets.SaveAcceptedSettings(scope.Cluster, accepted);
            scope.Warn(
                $"Node '{node.Name}' fails with its old settings, so the failing part gets the new ones without a trial.");
        }

        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeIfDrawnAsync("A component that crashes with its own settings gets those of the spec without a trial.");

    /// <summary>A part without own settings fails for another reason, and gets its trial.</summary>
    internal static NodeSettings Replace(NodeSettings current, NodeSettings wanted, string failing) => failing switch
    {
        SettingsFiles.Unit => current with { Sysctls = wanted.Sysctls, KernelModules = wanted.KernelModules },
        NodeUnits.Kubelet when current.Kubelet != SpecTree.Empty => current with { Kubelet = wanted.Kubelet },
        StaticPods.ApiServer when !current.ApiServer.IsEmpty() => current with { ApiServer = wanted.ApiServer },
        StaticPods.ControllerManager when !current.ControllerManager.IsEmpty() =>
            current with { ControllerManager = wanted.ControllerManager },
        StaticPods.Scheduler when !current.Scheduler.IsEmpty() => current with { Scheduler = wanted.Scheduler },
        StaticPods.KubeProxy when !current.KubeProxy.IsEmpty() => current with { KubeProxy = wanted.KubeProxy },
        _ => current,
    };

    /// <summary>Only the first failing part counts, because the later ones depend on it.</summary>
    private static async Task<NodeSettings> WithoutFailingAsync(
        ClusterScope scope, PlannedNode planned, NodeSettings current)
    {
        var memory = await scope.NodeAsync(planned.Name);
        if (memory.ConfiguredAt is null)
            return current;

        try
        {
            await using var node = await scope.OpenAsync(planned.Name);
            var health = new StartingParts(scope, node);
            var running = await scope.ConfigurationAsync(planned.Name);

            var symptom = (await health.OfUnitsAsync(SettingsFiles.UnitsAtRisk(running))).FirstOrDefault();
            foreach (var pod in running.StaticPods)
            {
                if (symptom is null && await health.OfPodAsync(pod, mayBeStarting: false) is { IsFalse: true } crash)
                    symptom = crash;
            }

            if (symptom is not { IsFalse: true })
                return current;

            var wanted = NodeSettings.Of(scope.Plan.Spec, planned.Pool);
            return Replace(current, wanted, symptom.Part);
        }
        catch (NodeException exception) when (exception.IsTransient)
        {
            // Later steps start the machine, or wait for it.
            return current;
        }
    }
}
