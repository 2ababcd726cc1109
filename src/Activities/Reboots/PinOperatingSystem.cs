using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Ignition;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Nodes;

[Activity("Masterplan", "Nodes",
    "Switches Flatcar's own updates off or on, as the spec says. Installs a pinned version, which the next reboot activates.",
    DisplayName = "Pin operating system")]
public sealed class PinOperatingSystem : ClusterActivity, IPreviewed, IOnlyChanges
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        // A restore must not wait for Flatcar's server.
        if ((await scope.FootprintAsync()).IsRecovery)
            return Progress.Done;

        return await scope.OnEachAsync(scope.Plan.AllNodes.Where(node => !scope.IsAssumed(node.Name)), async node =>
        {
            await ConfigureAsync(scope, node);
            if (scope.Plan.Spec.OperatingSystem.Pinned)
                await InstallAsync(scope, node);
            return null;
        });
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);

    /// <summary>The version that waits for a reboot. Empty if the node does not name one.</summary>
    internal static async Task<string> NextVersionAsync(INode node, CancellationToken cancellationToken)
    {
        var status = await node.RunAsync(new("update_engine_client", "-status"), cancellationToken);
        return ValueOf(status.Output, "NEW_VERSION") is { } version and not "0.0.0" ? version : "";
    }

    /// <summary>Without a pin, a file that a person has edited stays.</summary>
    private static async Task ConfigureAsync(ClusterScope scope, INode node)
    {
        var wanted = scope.Plan.Spec.OperatingSystem.Pinned;
        var files = await node.InspectAsync([NodePaths.UpdateConfig], scope.CancellationToken);
        var found = files.GetValueOrDefault(NodePaths.UpdateConfig);
        var isPinned = found?.Sha256 == ConfigOf(isPinned: true).Fact.Sha256;
        if (isPinned != wanted)
            await scope.UploadAsync(node, [ConfigOf(wanted)]);
    }

    private static async Task InstallAsync(ClusterScope scope, INode node)
    {
        var (pin, token) = (scope.Plan.Spec.OperatingSystem.Version, scope.CancellationToken);
        var release = (await node.RunAsync(new("cat", "/etc/os-release"), token)).Output;
        if (ValueOf(release, "ID") != "flatcar")
        {
            scope.Warn($"Node '{node.Name}' does not report Flatcar, so it does not get version {pin}.");
            return;
        }

        var status = await node.MustRunAsync(token, "update_engine_client", "-status");
        var isWaiting = ValueOf(status, "CURRENT_OP") == "UPDATE_STATUS_UPDATED_NEED_REBOOT";
        var running = ValueOf(release, "VERSION_ID");
        var next = isWaiting ? ValueOf(status, "NEW_VERSION") : running;
        if (next == pin)
            return;
        if (System.Version.TryParse(running, out var current) && current > System.Version.Parse(pin))
            scope.Warn($"Node '{node.Name}' runs Flatcar {running}, and goes back to {pin}.");

        var change = Change.Of(Verbs.Install, Subjects.OperatingSystem, "Flatcar", node.Name, detail: pin);
        await scope.ChangeAsync([change], async () =>
        {
            // flatcar-update refuses to work while another version waits.
            if (isWaiting)
                await node.MustRunAsync(token, "update_engine_client", "-reset_status");
            // Its usual ports are those of Prometheus.
            var update = new NodeCommand(
                "flatcar-update", "--to-version", pin, "--disable-afterwards", "--listen-port-1", "19190", "--listen-port-2", "19191")
            {
                Limit = NodeLimits.Download,
            };
            await node.MustRunAsync(update, token);
        });
    }

    private static string? ValueOf(string lines, string key) =>
        lines.Split('\n').Select(line => line.Split('=', 2)).FirstOrDefault(pair => pair[0] == key)?[^1].Trim('"');

    private static NodeFile ConfigOf(bool isPinned) =>
        TextFile.Readable(NodePaths.UpdateConfig, IgnitionConfig.UpdateConfig(isPinned));
}
