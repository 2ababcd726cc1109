using System.Data.Common;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Settings;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;

namespace Masterplan.Activities.Safeguards.Gates;

/// <summary>
/// How far the new settings of one node have come. It counts looks instead of time, so neither a host that was down nor a slow one
/// makes a good setting fail.
/// </summary>
internal sealed record Trial(string Node, IReadOnlyList<string> EarlierPressures)
{
    public static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(2);

    /// <summary>Longer than a crashed kubelet stays down, and than load balancers need to use an API server again.</summary>
    public const int LooksToPass = 10;

    public const int MostLooks = 150;

    /// <summary>A unit that restarts may look crashed once or twice.</summary>
    public const int MostCrashes = 3;

    public int Looks { get; init; }

    public int Crashes { get; init; }

    /// <summary>In a row.</summary>
    public int HealthyLooks { get; init; }

    public string Waiting { get; init; } = "";

    /// <summary>Why the new settings failed. From then on, the node returns to its old ones.</summary>
    public string? Failure { get; init; }

    /// <summary>The last look did not get through, so the node may have either settings.</summary>
    public bool IsSilent { get; init; }

    public bool IsHealthy => HealthyLooks >= (Failure is null ? LooksToPass : 1);

    public bool IsHopeless => HealthyLooks == 0 && (Looks >= MostLooks || (Failure is null && Crashes >= MostCrashes));

    public bool IsOver => IsHealthy || (Failure is not null && IsHopeless);

    public Trial After(Condition? symptom, int looks = 1) => this with
    {
        Looks = Looks + looks,
        IsSilent = false,
        Crashes = Crashes + (symptom is { IsFalse: true } ? 1 : 0),
        HealthyLooks = symptom is null ? HealthyLooks + 1 : 0,
        Waiting = symptom?.Cause ?? "it has to stay healthy",
    };
}

/// <summary>Moves one node to the settings of the spec, or back to its accepted ones. Each look is safe to repeat.</summary>
internal sealed class SettingsTrial(ClusterScope scope, PlannedNode planned, NodeSettings accepted)
{
    /// <summary>A node that does not answer has used up a timeout.</summary>
    private const int LooksOfFault = 5;

    private static readonly (string Field, string State)[] Checkpoints =
    [
        ("cpuManagerPolicy", "/var/lib/kubelet/cpu_manager_state"),
        ("memoryManagerPolicy", "/var/lib/kubelet/memory_manager_state"),
    ];

    private readonly NodeSettings _wanted = NodeSettings.Of(scope.Plan.Spec, planned.Pool);

    /// <summary>Finds what can be known before anything is changed.</summary>
    public async Task<IReadOnlyList<ConfigurationFault>> CheckAsync()
    {
        await using var node = await scope.OpenAsync(planned.Name);
        var version = await scope.VersionAsync(planned.Name);
        var check = new SettingsCheck(node, version, scope.CancellationToken);

        var components = SettingsCheck.Components(_wanted).Zip(SettingsCheck.Components(accepted));
        foreach (var ((program, path, own), before) in components)
        {
            if (!SettingsFiles.Arguments(own).SequenceEqual(SettingsFiles.Arguments(before.Own)))
                await check.ComponentAsync(program, path, own);
        }

        var pool = scope.Plan.Spec.Pools().First(pool => pool.Name == planned.PoolName).Path;
        if (_wanted.Kubelet != accepted.Kubelet && _wanted.Kubelet != SpecTree.Empty)
        {
            var configuration = KubeletFiles.Configuration(scope.Plan.Spec, planned, _wanted);
            await check.KubeletAsync($"{NodePaths.Binaries}/kubelet", $"{pool}.kubelet", configuration);
        }

        check.Warnings.ForEach(scope.Warn);
        return check.Refusals;
    }

    public async Task<IReadOnlyList<ConfigurationFault>> TakenPathsAsync()
    {
        await using var node = await scope.OpenAsync(planned.Name);
        var taken = await SettingsInventory.TakenPathsAsync(node, _wanted, scope.CancellationToken);
        return [.. taken.Select(TakenPathFault)];
    }

    /// <summary>No gate shows that a node is full, because its new pod takes the place of the probe's old one.</summary>
    public async Task<IReadOnlyList<ConfigurationFault>> LackOfRoomAsync()
    {
        var limit = MostPodsOf(_wanted);
        if (limit >= MostPodsOf(accepted) || await scope.FindApiServerAsync() is not { } api)
            return [];

        var pods = await api.PodsOnAsync(planned.Name, scope.CancellationToken);
        var running = pods.Count(pod => pod.Status?.Phase is not ("Succeeded" or "Failed"));
        if (running < limit)
            return [];

        var pool = scope.Plan.Spec.Pools().First(pool => pool.Name == planned.PoolName).Path;
        var message = $"'{planned.Name}' runs {running} pods, so a limit of {limit} leaves no room for another. "
            + "Choose a higher limit, or move pods to other nodes first.";
        return [new($"{pool}.kubelet.maxPods", message)];
    }

    /// <summary>The kubelet takes 0 for its default too.</summary>
    private static int MostPodsOf(NodeSettings settings)
    {
        const int Default = 110;
        var limit = settings.Kubelet.ToJson().Integer("maxPods") ?? 0;
        return limit > 0 ? limit : Default;
    }

    private ConfigurationFault TakenPathFault(string path)
    {
        var message = $"'{path}' exists on '{planned.Name}', and Masterplan did not write it. "
            + "Choose another path, or delete it there.";
        return new("", message);
    }

    public async Task<Trial> LookAsync(Trial trial)
    {
        var (settings, other) = trial.Failure is null ? (_wanted, accepted) : (accepted, _wanted);
        var desired = await scope.ConfigurationAsync(planned.Name, settings: settings);
        var errors = "";
        try
        {
            await using var node = await scope.OpenAsync(planned.Name);
            var otherConfiguration = await scope.ConfigurationAsync(planned.Name, settings: other);
            var symptom = await AdvanceAsync(node, desired, otherConfiguration, trial);
            trial = trial.After(symptom);
            if (trial is { Failure: null, IsHopeless: true })
                errors = await new StartingParts(scope, node).ErrorsAsync(symptom!, desired.StaticPods);
        }
        catch (Exception exception) when (IsOutage(exception) && !SafePoint.IsAwaited(scope.Context))
        {
            return trial with { Waiting = exception.Message.TrimEnd('.'), HealthyLooks = 0 };
        }
        catch (Exception exception) when (Transience.IsTransient(exception))
        {
            var symptom = StartingParts.Starting("", exception.Message.TrimEnd('.'));
            trial = trial.After(symptom, LooksOf(exception, trial)) with { IsSilent = exception is NodeException };
        }

        if (trial is not { Failure: null, IsHopeless: true })
            return trial;

        // The way back begins with the next look, when this verdict is stored.
        return new(trial.Node, trial.EarlierPressures)
        {
            Failure = $"{trial.Waiting}. {errors}".TrimEnd(),
            Waiting = trial.Waiting,
        };
    }

    /// <summary>The cloud, the database and the other masters say nothing about this node's settings.</summary>
    private static bool IsOutage(Exception fault) =>
        fault is NotYetException
        || (Transience.IsTransient(fault) && fault is ExoscaleException or DbException or { InnerException: DbException });

    /// <summary>
    /// An only master may be left without its API server, and no other run would bring that back.
    /// So its way back waits for the connection, unless somebody cancels the run.
    /// </summary>
    private int LooksOf(Exception fault, Trial trial)
    {
        if (fault is not NodeException)
            return 1;

        var isOnlyMaster = planned.Role == NodeRole.Master && scope.Plan.Masters.Count == 1;
        if (isOnlyMaster && trial.Failure is not null && !SafePoint.IsAwaited(scope.Context))
            return 0;

        return LooksOfFault;
    }

    /// <summary>The changes of a trial that passes, on a node that has its accepted settings.</summary>
    public async Task PreviewAsync()
    {
        var before = await scope.ConfigurationAsync(planned.Name, settings: accepted);
        var after = await scope.ConfigurationAsync(planned.Name, settings: _wanted);
        var found = before.AllFiles.ToDictionary(file => file.Path, file => file.Fact);
        var changes = NodeChanges.Compare(after, found);
        var node = scope.AssumeNode(planned.Name, before.StaticPods.Select(pod => pod.Manifest));

        var restorations = accepted.Sysctls.Keys
            .Except(_wanted.Sysctls.Keys)
            .Select(name => SettingsInventory.Restoration(node.Name, name));
        await scope.ChangeAsync([.. restorations], () => Task.CompletedTask);

        await new NodeDriver(scope, node, after).ConfigureAsync(NodeGoal.Trial, changes, changes.StaticPods);

        var stray = SettingsInventory.FilesOf(before).Except(SettingsInventory.FilesOf(after));
        await scope.RemoveAsync(node, [.. stray]);
    }

    /// <summary>Null if the node has these settings, and is healthy.</summary>
    private async Task<Condition?> AdvanceAsync(
        INode node, NodeConfiguration desired, NodeConfiguration other, Trial trial)
    {
        var found = await node.InspectAsync([.. desired.Paths, SettingsInventory.Path], scope.CancellationToken);
        var changes = NodeChanges.Compare(desired, found);
        if (changes is not { Files: [], Units: [] })
            await DeleteCheckpointsAsync(node, desired, other);

        var changing = desired.StaticPods.ExceptBy(other.StaticPods.Select(pod => pod.Uid), pod => pod.Uid).ToList();
        var driver = new NodeDriver(scope, node, desired);
        var configuration = await driver.ConfigureAsync(NodeGoal.Trial, changes, changing);

        var health = new StartingParts(scope, node);
        if (driver.Pending == Act.AwaitUnits && await health.OfUnitsAsync(SettingsFiles.UnitsAtRisk(desired)) is [var ofUnit, ..])
            return ofUnit;
        foreach (var pod in changing)
        {
            if (await health.OfPodAsync(pod) is { IsFalse: true } crash)
                return crash;
        }

        if (driver.Pending == Act.AwaitApiServer)
            return StartingParts.Starting(StaticPods.ApiServer, $"{StaticPods.ApiServer} is not ready");
        if (!configuration.IsDone)
            return StartingParts.Starting(NodeUnits.Kubelet, configuration.Waiting);

        await SettingsInventory.FinishAsync(scope, node, desired);
        return await health.InApiAsync(desired, trial.EarlierPressures);
    }

    /// <summary>The kubelet does not start with the checkpoint of another policy.</summary>
    private async Task DeleteCheckpointsAsync(INode node, NodeConfiguration desired, NodeConfiguration other)
    {
        var mine = desired.Settings.Kubelet.ToJson();
        var others = other.Settings.Kubelet.ToJson();
        var stale = Checkpoints
            .Where(checkpoint => !JsonNode.DeepEquals(mine[checkpoint.Field], others[checkpoint.Field]))
            .Select(checkpoint => checkpoint.State)
            .ToList();
        if (stale.Count > 0)
            await node.DeleteAsync(stale, scope.CancellationToken);
    }
}
