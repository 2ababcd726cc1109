using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Ignition;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Reboots;

[Activity("Masterplan", "Nodes",
    "Switches Flatcar's own updates off or on, as the spec says. Installs a pinned version, which the next reboot activates.",
    DisplayName = "Pin operating system")]
public sealed class PinOperatingSystem : ClusterActivity, IPreviewed, IOnlyChanges
{
    private const string Idle = "UPDATE_STATUS_IDLE";
    private const string Waiting = "UPDATE_STATUS_UPDATED_NEED_REBOOT";

    /// <summary>Replaces the reboot flag while the next boot would start an unwanted version.</summary>
    private const string Unwanted = "/run/masterplan/unwanted-update";

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        // A restore must not wait for Flatcar's server.
        if ((await scope.FootprintAsync()).IsRecovery)
            return Progress.Done;

        return await scope.OnEachAsync(scope.Plan.AllNodes.Where(node => !scope.IsAssumed(node.Name)), async node =>
        {
            await ConfigureAsync(scope, node);
            return scope.Plan.Spec.OperatingSystem.Pinned ? await PinAsync(scope, node) : Progress.Done;
        });
    }

    /// <summary>The version that waits for a reboot. Empty if the node does not name one.</summary>
    internal static async Task<string> NextVersionAsync(INode node, CancellationToken cancellationToken)
    {
        var status = await node.RunAsync(new("update_engine_client", "-status"), cancellationToken);
        return ValueOf(status.Output, "NEW_VERSION") is { } version and not "0.0.0" ? version : "";
    }

    /// <summary>Without a pin, a file that a person has edited stays.</summary>
    private static async Task ConfigureAsync(ClusterScope scope, INode node)
    {
        var (isPinned, token) = (scope.Plan.Spec.OperatingSystem.Pinned, scope.CancellationToken);
        var wanted = TextFile.Readable(NodePaths.UpdateConfig, IgnitionConfig.UpdateConfig(isPinned));
        var files = await node.InspectAsync([wanted.Path], token);
        if (files.GetValueOrDefault(wanted.Path)?.Sha256 == wanted.Fact.Sha256)
            return;

        // A failed flatcar-update leaves its own server in the file, but keeps the comment.
        var text = (await node.RunAsync(new("cat", wanted.Path), token)).Output;
        if (isPinned || text.Contains(IgnitionConfig.PinComment, StringComparison.Ordinal))
            await scope.UploadAsync(node, [wanted]);
    }

    private static async Task<Progress> PinAsync(ClusterScope scope, INode node)
    {
        var (pin, token) = (scope.Plan.Spec.OperatingSystem.Version, scope.CancellationToken);
        var release = (await node.RunAsync(new("cat", "/etc/os-release"), token)).Output;
        if (ValueOf(release, "ID") != "flatcar")
        {
            scope.Warn($"Node '{node.Name}' does not report Flatcar, so it does not get version {pin}.");
            return Progress.Done;
        }

        var status = await node.MustRunAsync(token, "update_engine_client", "-status");
        var state = ValueOf(status, "CURRENT_OP");

        // A busy engine ignores a request, and reports the end of its own update as a success.
        var busy = Progress.NotYet(new Cause.DownloadFails(), $"Node '{node.Name}' is installing another update of Flatcar");
        var engine = scope.WaitWhile(state is not (Idle or Waiting), busy);
        if (!engine.IsDone)
            return engine;

        // A reset makes the engine idle, but leaves the boot order as it is.
        var running = ValueOf(release, "VERSION_ID");
        var flags = await node.InspectAsync([RebootNode.Flag, Unwanted], token);
        var next = state == Idle && flags.Count == 0 ? running : ValueOf(status, "NEW_VERSION");
        if (next == pin)
            return Progress.Done;
        if (System.Version.TryParse(running, out var current) && current > System.Version.Parse(pin))
            scope.Warn($"Node '{node.Name}' runs Flatcar {running}, and goes back to {pin}.");

        var change = Change.Of(Verbs.Install, Subjects.OperatingSystem, "Flatcar", node.Name, detail: pin);
        await scope.ChangeAsync([change], async () =>
        {
            if (state == Waiting || flags.Count > 0)
                await WithdrawUpdateAsync(node, token);
            await InstallAsync(node, pin, token);
        });
        return Progress.Done;
    }

    /// <summary>flatcar-update refuses to work while another version waits.</summary>
    private static async Task WithdrawUpdateAsync(INode node, CancellationToken token)
    {
        await node.UploadAsync([TextFile.Readable(Unwanted, "\n")], token);
        await node.DeleteAsync([RebootNode.Flag], token);
        await node.MustRunAsync(token, "update_engine_client", "-reset_status");
    }

    internal static async Task InstallAsync(INode node, string pin, CancellationToken token)
    {
        // Its usual ports are those of Prometheus.
        var update = new NodeCommand(
            "flatcar-update", "--to-version", pin, "--disable-afterwards",
            "--listen-port-1", "19190", "--listen-port-2", "19191");
        await node.MustRunAsync(update with { Limit = NodeLimits.Download }, token);

        if (await NextVersionAsync(node, token) != pin)
        {
            var message = $"Node '{node.Name}' has not staged Flatcar {pin}. "
                + "Read `journalctl -u update-engine` there, then retry the step.";
            throw new NodeException(message, isTransient: false);
        }
    }

    internal static string? ValueOf(string lines, string key) =>
        lines.Split('\n').Select(line => line.Split('=', 2)).FirstOrDefault(pair => pair[0] == key)?[^1].Trim('"');
}
