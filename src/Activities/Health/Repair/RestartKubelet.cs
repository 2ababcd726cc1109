using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Repair;

[Activity("Masterplan", "Repair", "Restarts the kubelet of a worker that is not Ready, and containerd if it has stopped.",
    DisplayName = "Restart kubelet")]
public sealed class RestartKubelet : NodeActivity, IPreviewed, IOnlyChanges
{
    [Output(DisplayName = "Restarted", Description = "False if the worker is Ready already, or its machine does not answer.")]
    public Output<bool> Restarted { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var worker = new BrokenWorker(scope, name);
        scope.Context.Set(Restarted, false);
        if (await worker.WhyNotReadyAsync() is null || !await worker.IsConfiguredAsync())
            return Progress.Done;

        var failure = await worker.TryAsync(async node =>
        {
            var stopped = await node.InactiveAsync([NodeUnits.Containerd], scope.CancellationToken);
            await scope.NoteAsync(repair => repair with { Remedy = "Its kubelet was restarted." });
            await scope.RestartAsync(node, [.. stopped, NodeUnits.Kubelet]);
        });
        var isRestarted = failure is null || await HasBegunAsync(scope, name);
        if (!isRestarted)
            scope.Warn($"The kubelet of '{name}' was not restarted. {failure}");
        scope.Context.Set(Restarted, isRestarted);
        return Progress.Done;
    }

    /// <summary>A restart may have taken effect before a crash or a lost answer. A reboot would then hit a recovering worker.</summary>
    private static Task<bool> HasBegunAsync(ClusterScope scope, string name) =>
        BegunChanges.IncludeAsync(scope, [Change.Of(Verbs.Restart, Subjects.Unit, NodeUnits.Kubelet, name)]);
}
