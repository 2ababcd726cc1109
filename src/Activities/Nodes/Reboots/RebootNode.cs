using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Nodes.Reboots;

[Activity("Masterplan", "Nodes",
    "Reboots a node that needs it, and waits until all its units run again.",
    DisplayName = "Reboot node")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
public sealed class RebootNode : NodeActivity, IPreviewed, IOnlyChanges, IDisruptsNode, IMayFail, ISafeguard
{
    public const string Flag = NodePaths.RebootRequired;

    private const string BootIdPath = "/proc/sys/kernel/random/boot_id";
    private static readonly StepProperty<string> BootBefore = new("BootBefore");

    /// <summary>The next reboot takes another Traefik away. But a broken one must not end all reboots.</summary>
    private static readonly TimeSpan IngressPatience = TimeSpan.FromMinutes(10);

    /// <summary>The kubelet delays a shutdown while it ends its pods. Meanwhile, logind refuses another reboot.</summary>
    private static readonly NodeCommand IsShuttingDown = new(
        "busctl",
        "get-property",
        "org.freedesktop.login1",
        "/org/freedesktop/login1",
        "org.freedesktop.login1.Manager",
        "PreparingForShutdown");

    [Input(DisplayName = "Force", Description = "Reboots the node even if no update needs that.", DefaultValue = false)]
    public Input<bool> Force { get; set; } = new(false);

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    /// <summary>While the cluster cannot do without this master, the step is a quorum check.</summary>
    bool ISafeguard.IsGuarding(ActivityExecutionContext context) => context.Get(IInterlock.IsNeededKey);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var locked = await TakeRebootLock.MakeUpAsync(scope, name);
        if (!locked.IsDone)
            return locked;

        await using var node = await scope.OpenAsync(name);
        var boot = (await node.MustRunAsync(scope.CancellationToken, "cat", BootIdPath)).Trim();
        var hasUpdate = await NeedsRebootAsync(scope, node);
        var isSameBoot = (scope.Context.Get(BootBefore) ?? boot) == boot;
        if (hasUpdate || (scope.Context.Get(Force) && isSameBoot))
            return await RebootAsync(scope, node, boot, hasUpdate);

        if (await StoppedAsync(scope, node) is { } stopped)
            return Progress.NotReady(name, $"Node '{name}' has booted; {stopped} is not active yet");

        if (!await HasReportedAsync(scope, name, boot))
            return Progress.NotReady(name, $"Node '{name}' has booted; its kubelet has not reported since");

        // A wait at the interlock before the reboot must use up neither the time for Traefik nor the deadline.
        var sinceReport = new StepTimer(scope.Context, "IngressAwaitedSince");
        if (!sinceReport.IsRunning)
            RenewDeadline(scope.Context);
        if (scope.Plan.Spec.AddOns.Ingress == IngressRules.Traefik && sinceReport.Measure() < IngressPatience
            && await TraefikAddOn.StartingAsync(scope, await scope.AnyApiServerAsync(), name) is { } starting)
            return Progress.NotReady(name, starting);

        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        await using var node = await scope.OpenAsync(NodeOf(scope));
        if (!scope.Context.Get(Force) && !await NeedsRebootAsync(scope, node))
            return;

        await TurnDrain.PreviewAsync(scope, node.Name);
        await scope.ListAsync(Reboot(node.Name));
        scope.Assumed<AssumedFiles>()!.Remove(node.Name, [Flag]);
    }

    private static async Task<bool> NeedsRebootAsync(ClusterScope scope, INode node)
    {
        var flags = await node.InspectAsync([Flag], scope.CancellationToken);
        return flags.Count > 0;
    }

    internal static Change Reboot(string node) => Change.Of(Verbs.Reboot, Subjects.Machine, node);

    /// <summary>Stores the boot id first, so that a repeat knows whether the node has rebooted.</summary>
    private static async Task<Progress> RebootAsync(ClusterScope scope, INode node, string boot, bool hasUpdate)
    {
        if (scope.Context.Get(BootBefore) is not { } before)
        {
            scope.Context.Set(BootBefore, boot);
            return Progress.NotYet($"Node '{node.Name}' is about to reboot", TimeSpan.Zero);
        }

        if (before != boot)
        {
            throw new NodeException(
                $"Node '{node.Name}' has rebooted (boot {boot} after {before}) and asks for another reboot: {Flag} exists. "
                + "Look at `journalctl -u update-engine` there, then retry the step.",
                isTransient: false);
        }

        var shuttingDown = await node.RunAsync(IsShuttingDown, scope.CancellationToken);
        if (shuttingDown.Output.Trim() != "b true")
        {
            // The trial of an update must not begin while its reboot has to wait.
            await scope.Interlock.PassAsync(scope, [Reboot(node.Name)]);
            if (hasUpdate)
                await BeginTrialAsync(scope, node);

            await EtcdLeadership.HandOverAsync(scope, node, node.Name);
            await scope.ChangeAsync([Reboot(node.Name)],
                () => node.MustRunAsync(scope.CancellationToken, "systemctl", "reboot"));
        }

        return Progress.NotYet(new Cause.NodeUnreachable(node.Name), $"Node '{node.Name}' is rebooting", TimeSpan.FromSeconds(5));
    }

    private static async Task BeginTrialAsync(ClusterScope scope, INode node)
    {
        var version = await PinOperatingSystem.NextVersionAsync(node, scope.CancellationToken);
        var trial = (await UpdateTrial.ListAsync(scope)).LastOrDefault(one => one.Version == version);
        if (trial is { Failure: not null } && trial.Run != scope.Run)
            throw new NodeException($"{trial.Describe()} {UpdateTrial.Advice(scope.Cluster)}", isTransient: false);

        await UpdateTrial.BeginAsync(scope, node.Name, version);
    }

    private static async Task<string?> StoppedAsync(ClusterScope scope, INode node)
    {
        var configuration = await scope.ConfigurationAsync(node.Name);
        var units = configuration.Units.Select(unit => unit.Name).ToList();
        var inactive = await node.InactiveAsync(units, scope.CancellationToken);
        return inactive is [var first, ..] ? first : null;
    }

    /// <summary>Until the node's lease expires, the API may report its state from before the reboot.</summary>
    private static async Task<bool> HasReportedAsync(ClusterScope scope, string name, string boot)
    {
        var api = await scope.AnyApiServerAsync();
        var node = await api.NodeAsync(name, scope.CancellationToken);
        return node?.Status?.NodeInfo?.BootID == boot;
    }
}
