using System.Collections.Concurrent;
using System.Collections.Immutable;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Programs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health;

/// <summary>What a machine reports over SSH.</summary>
internal sealed record MachineFacts
{
    /// <summary>The state of each unit that the node needs, as systemd names it.</summary>
    public IReadOnlyList<(string Name, string State)> Units { get; init; } = [];

    /// <summary>The ids of the running pods in kube-system, by name. Null if containerd does not answer.</summary>
    public IReadOnlyDictionary<string, string>? Sandboxes { get; init; }

    /// <summary>Of the manifests of static pods, and the files of the CNI.</summary>
    public IReadOnlyList<string> MissingFiles { get; init; } = [];

    /// <summary>Null if the files could not be listed.</summary>
    public bool? WaitsForReboot { get; init; }

    public IReadOnlyList<SysctlDrift> Sysctls { get; init; } = [];

    /// <summary>In /var/lib. Null on a worker, and if the command failed.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>Null on a worker, and if the command failed.</summary>
    public TimeSpan? ClockOffset { get; init; }

    /// <summary>Files that differ from the spec. They are compared only on a node that has a symptom.</summary>
    public IReadOnlyList<string> ChangedFiles { get; init; } = [];

    /// <summary>The last errors of the first unit that is not active, or else of the kubelet of a NotReady node.</summary>
    public string Errors { get; init; } = "";

    /// <summary>The readings that mean nothing, because one of their programs does not work.</summary>
    public IReadOnlyDictionary<MachineReading, ProgramFault> Unread { get; init; } =
        ImmutableDictionary<MachineReading, ProgramFault>.Empty;

    public string? FirstInactiveUnit => Units.FirstOrDefault(unit => unit.State != "active").Name;

    public bool IsStopped(string name) => Units.Any(unit => unit.Name == name && unit.State is "inactive" or "failed");

    public static string ManifestOf(string pod) => $"{NodePaths.Manifests}/{pod}.yaml";
}

internal enum MachineReading
{
    Units,
    Sandboxes,
    Files,
    Sysctls,
    Disk,
    Clock,
}

internal sealed class MachineReader(ClusterScope scope, PlannedNode planned, INode node)
{
    private const int AtOnce = 64;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(25);

    private static readonly NodeCommand ListSandboxes =
        new("crictl", "pods", "--label", "io.kubernetes.pod.namespace=kube-system", "-o", "json")
        {
            Limit = TimeSpan.FromSeconds(8),
        };

    private readonly CancellationToken _token = scope.CancellationToken;
    private readonly bool _isFlannel = scope.Plan.Spec.Network.IsFlannel();
    private readonly Dictionary<MachineReading, ProgramFault> _unread = [];

    public static async Task<ImmutableDictionary<string, Observed<MachineFacts>>> ReadAllAsync(
        ClusterScope scope, ClusterSnapshot snapshot)
    {
        var machines = new ConcurrentDictionary<string, Observed<MachineFacts>>(StringComparer.Ordinal);
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce };
        await Parallel.ForEachAsync(snapshot.Built, options, async (planned, _) =>
            machines[planned.Name] = await ReadAsync(scope, snapshot, planned));
        return machines.ToImmutableDictionary();
    }

    private static async Task<Observed<MachineFacts>> ReadAsync(
        ClusterScope scope, ClusterSnapshot snapshot, PlannedNode planned)
    {
        if (snapshot.IsAbsent(planned.Name))
            return new(null, $"The instance of '{planned.Name}' does not run.");

        var seen = await AskAsync(reader => reader.FactsAsync());
        var isNotReady = snapshot.Nodes.Value is not null && !snapshot.IsReady(planned.Name);
        if (seen.Value is not { } facts || (!isNotReady && facts.FirstInactiveUnit is null))
            return seen;

        var examined = await AskAsync(reader => reader.ExamineAsync(facts));
        return new(examined.Value ?? facts);

        Task<Observed<MachineFacts>> AskAsync(Func<MachineReader, Task<MachineFacts>> ask) =>
            Observed.ReadAsync(scope, $"The machine of '{planned.Name}'", Patience, async own =>
            {
                await using var node = await own.OpenAsync(planned.Name);
                return await ask(new(own, planned, node));
            });
    }

    private async Task<MachineFacts> FactsAsync()
    {
        var isMaster = planned.Role == NodeRole.Master;
        var facts = await FilesAsync() with
        {
            Units = await UnitsAsync(),
            // crictl gives up after 2 s, which a busy machine may exceed once.
            Sandboxes = await SandboxesAsync() ?? await SandboxesAsync(),
            Sysctls = await SysctlsAsync(),
            FreeBytes = isMaster ? await NumberAsync("df", "--block-size=1", "--output=avail", "/var/lib") : null,
            ClockOffset = isMaster ? await ClockOffsetAsync() : null,
        };

        if (facts.Sandboxes is null)
            await ProveAsync(MachineReading.Sandboxes, "crictl");
        if (isMaster && facts.FreeBytes is null)
            await ProveAsync(MachineReading.Disk, "df");
        if (isMaster && facts.ClockOffset is null)
            await ProveAsync(MachineReading.Clock, "date");

        return facts with { Unread = _unread };
    }

    /// <summary>A reading that looks bad counts only if its programs pass their controls.</summary>
    private async Task<bool> ProveAsync(MachineReading reading, params string[] programs)
    {
        if (await ProgramTrial.FindFaultAsync(node, _token, programs) is not { } fault)
            return true;

        _unread[reading] = fault;
        return false;
    }

    private async Task<IReadOnlyList<SysctlDrift>> SysctlsAsync()
    {
        var drift = await LiveSysctls.DriftAsync(node, _token);
        if (drift is null)
            await ProveAsync(MachineReading.Sysctls, "cat", "find", "grep");

        return drift ?? [];
    }

    private async Task<MachineFacts> ExamineAsync(MachineFacts facts)
    {
        var desired = await scope.ConfigurationAsync(planned.Name);
        var found = await node.InspectAsync(desired.Paths, _token);
        var changed = desired.AllFiles.Where(file => found.GetValueOrDefault(file.Path) != file.Fact);

        var unit = facts.FirstInactiveUnit ?? NodeUnits.Kubelet;
        var journal = await node.RunAsync(new("journalctl", "-u", unit, "-n", "10", "-o", "cat"), _token);
        return facts with
        {
            ChangedFiles = [.. changed.Select(file => file.Path)],
            Errors = ErrorLines.Describe(unit, node.Name, journal.Output, hasEnded: false),
        };
    }

    private async Task<List<(string, string)>> UnitsAsync()
    {
        List<string> units = [NodeUnits.Containerd, NodeUnits.Kubelet];
        if (_isFlannel)
            units.Add(NodeUnits.Flanneld);
        if (planned.Role == NodeRole.Master)
            units.Add(NodeUnits.InfraEtcd);

        var result = await node.RunAsync(new(["systemctl", "is-active", .. units]), _token);
        var states = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (states.Length == units.Count)
            return [.. units.Zip(states)];
        if (await ProveAsync(MachineReading.Units, "systemctl"))
            throw new NodeException($"systemd does not answer: {result.Error.Trim()}", isTransient: true);

        return [];
    }

    private async Task<Dictionary<string, string>?> SandboxesAsync()
    {
        try
        {
            var listing = JsonNode.Parse(await node.MustRunAsync(ListSandboxes, _token));
            return (listing?["items"] as JsonArray ?? [])
                .Where(pod => $"{pod!["state"]}" == "SANDBOX_READY")
                .GroupBy(pod => $"{pod!["metadata"]!["name"]}", pod => $"{pod!["id"]}")
                .ToDictionary(ids => ids.Key, ids => ids.First());
        }
        catch (Exception exception) when (exception is NodeException or JsonException)
        {
            // If the connection is the cause, the next command fails too.
            return null;
        }
    }

    private async Task<MachineFacts> FilesAsync()
    {
        var needed = StaticPods.Of(planned.Role).Select(MachineFacts.ManifestOf).ToList();
        if (_isFlannel)
        {
            var plugins = NodeArtifacts.CniPlugins.Append("flannel");
            needed.AddRange(plugins.Select(plugin => $"{NodePaths.CniBinaries}/{plugin}"));
            needed.Add(NodePaths.CniConfig);
        }

        var folders = needed.Select(path => Path.GetDirectoryName(path)!).Distinct();
        var listing = await node.RunAsync(new(["find", "-H", .. folders, NodePaths.RebootRequired, "-maxdepth", "1"]), _token);
        var found = listing.Output.Split('\n');
        var missing = needed.Except(found).ToList();
        if (missing.Count > 0 && !await ProveAsync(MachineReading.Files, "find"))
            return new();

        return new() { MissingFiles = missing, WaitsForReboot = found.Contains(NodePaths.RebootRequired) };
    }

    private async Task<TimeSpan?> ClockOffsetAsync()
    {
        var before = scope.Clock.GetUnshiftedNow().ToUnixTimeSeconds();
        if (await NumberAsync("date", "+%s") is not { } time)
            return null;

        var after = scope.Clock.GetUnshiftedNow().ToUnixTimeSeconds();
        var nearest = Math.Clamp(time, before, Math.Max(before, after));
        return TimeSpan.FromSeconds(time - nearest);
    }

    private async Task<long?> NumberAsync(params string[] command)
    {
        var result = await node.RunAsync(new(command), _token);
        var last = result.Output.TrimEnd().Split('\n')[^1];
        return long.TryParse(last, CultureInfo.InvariantCulture, out var number) ? number : null;
    }
}
