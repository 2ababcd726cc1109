using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Settings;

/// <summary>
/// Lets the programs of a version read the user's settings on a node, and end before they start anything. That finds unknown flags,
/// feature gates and fields, some of which a running program only logs and then ignores.
/// </summary>
internal sealed partial class SettingsCheck(INode node, KubernetesVersion version, CancellationToken cancellationToken)
{
    private const string Scratch = "/var/lib/masterplan/check";

    /// <summary>The kubelet has no flag for a check. It refuses this one after it has validated its configuration.</summary>
    private const string Stop = "--exit-on-lock-contention";
    private const string Stopped = "no lock file specified";

    /// <summary>The programs' own errors, each with the path of its settings in the spec.</summary>
    public List<ConfigurationFault> Refusals { get; } = [];

    /// <summary>The programs that could not be asked.</summary>
    public List<string> Warnings { get; } = [];

    public static IEnumerable<(string Program, string Path, ComponentSpec Own)> Components(NodeSettings settings) =>
    [
        (StaticPods.ApiServer, "kubernetes.apiServer", settings.ApiServer),
        (StaticPods.ControllerManager, "kubernetes.controllerManager", settings.ControllerManager),
        (StaticPods.Scheduler, "kubernetes.scheduler", settings.Scheduler),
        (StaticPods.KubeProxy, "kubernetes.kubeProxy", settings.KubeProxy),
    ];

    public async Task ComponentAsync(string program, string path, ComponentSpec own)
    {
        var arguments = SettingsFiles.Arguments(own).ToList();
        if (arguments.Count == 0)
            return;

        var image = Images.Component(program, version);
        await node.PullAsync(image, cancellationToken);

        // kube-proxy would print its version before it reads its feature gates.
        var end = program == StaticPods.KubeProxy ? "--write-config-to=/dev/null" : "--version";
        var name = $"masterplan-check-{Guid.NewGuid():N}";
        string[] container = ["ctr", "--namespace", "k8s.io", "run", "--rm", image, name];
        var result = await node.RunAsync(new([.. container, program, .. arguments, end]), cancellationToken);
        Judge(program, path, result, result.Succeeded);
    }

    public async Task KubeletAsync(string binary, string path, string configuration)
    {
        var file = TextFile.Secret($"{Scratch}/kubelet.yaml", configuration);
        await node.UploadAsync([file], cancellationToken);

        var command = new NodeCommand(
            binary,
            $"--config={file.Path}",
            $"--root-dir={Scratch}",
            $"--container-runtime-endpoint=unix://{Scratch}/none.sock",
            "--fail-cgroupv1=false",
            Stop);
        var result = await node.RunAsync(command, cancellationToken);
        await node.DeleteAsync([$"{Scratch}/"], cancellationToken);

        Judge("kubelet", path, result, result.Error.Contains(Stopped, StringComparison.Ordinal));
    }

    /// <summary>The line in which a program refuses a setting, or null.</summary>
    internal static string? RefusalIn(string output) => output.Split('\n', StringSplitOptions.TrimEntries)
        .Where(line => !line.Contains(Stopped, StringComparison.Ordinal))
        .Where(line => !line.Contains("failed to parse kubelet flag", StringComparison.Ordinal))
        .FirstOrDefault(Refusal().IsMatch);

    private void Judge(string program, string path, CommandResult result, bool hasPassed)
    {
        var output = $"{result.Error}\n{result.Output}";
        if (RefusalIn(output) is { } line)
        {
            Refusals.Add(new(path, $"{program} {version} says: {ErrorLines.Clean(line)}"));
        }
        else if (!hasPassed)
        {
            var last = ErrorLines.Clean(output.Trim().Split('\n')[^1]);
            Warnings.Add($"{path} could not be checked with {program} {version} on '{node.Name}': {last}");
        }
    }

    [GeneratedRegex("^Error: |\"command failed\"|unrecognized feature gate|strict decoding error")]
    private static partial Regex Refusal();
}
