using Masterplan.Host.Simulation.Checks;

namespace Masterplan.Host.Simulation.Events;

/// <summary>People start operations, and change the spec.</summary>
internal static class OperationEvents
{
    private const int MostWorkers = 5;

    private static readonly string[] OfDrains =
        ["budget-blocks", "portal-stop-worker", "portal-stop-master", "worker-dies", "cancel", "load"];

    private static readonly string[] OfSoaks =
    [
        "application-fails", "reject", "approve", "retry", "rollback",
        "spec-emulation", "spec-flag", WorkflowIds.WorkerAdd, "os-update",
    ];

    public static EventKind Bootstrap { get; } = new("bootstrap", BootstrapAsync) { Steps = 60, NeedsHost = true };

    public static EventKind Teardown { get; } = new("teardown", TeardownAsync) { Steps = 10, NeedsHost = true };

    public static EventKind Backup { get; } = Typing("backup", 3, "backup NAME") with { Related = ["bucket-away", "disk-full"] };

    public static IReadOnlyList<EventKind> All { get; } =
    [
        Backup,
        Typing("drill", 4, "backup NAME --verify"),
        Typing("health", 1, "health NAME"),
        Typing("compact", 3, "compact NAME"),
        Typing(WorkflowIds.DrainCleanup, 2, "drain-cleanup NAME"),
        Typing("restore", 50, "restore NAME") with { Related = ["cancel", "host-killed", "master-hangs"] },
        Typing("rollback", 60, "rollback NAME") with { Related = OfDrains, Moment = PlannedEvent.WhenWaiting },
        Typing("renew", 20, "certificates NAME --renew --all"),
        Typing("rotate-key", 20, "certificates NAME --rotate-encryption-key"),
        Typing("maintenance", 30, Maintenance) with { Related = OfDrains },
        Typing("upgrade", 70, (scene, random) => $"upgrade NAME --to {Next(scene, random)}") with
        {
            Share = 0.6, Related = [.. OfDrains, "bad-version", "rollback"],
        },
        Typing("soak", 25, Soak) with { Share = 0.6, Related = OfSoaks, MakesRunsWait = true },
        Typing("dress-rehearsal", 5, (scene, random) => $"upgrade NAME --to {Next(scene, random)} --rehearse"),
        Typing("patch", 80, Patch) with { Related = [.. OfDrains, "bad-version", "bucket-away"] },
        Typing(WorkflowIds.WorkerAdd, 15, AddWorker) with { Share = 0.6, Related = ["quota", "cloud-away", "cancel"] },
        Typing(WorkflowIds.WorkerRemove, 8, RemoveWorker) with { Related = OfDrains },
        Typing(WorkflowIds.MasterReplace, 35, (scene, random) => $"master-replace NAME {random.OneOf(scene.Plan.Masters).Name}"),
        Typing(WorkflowIds.MasterRemove, 20, RemoveMasters) with { Related = ["cancel", "host-killed"] },
        new("upgrade-check", CheckThenUpgradeAsync) { Steps = 70, Share = 0.1, NeedsHost = true },
        Changing("spec-flag", 40, (_, random) => Flag("event-ttl", $"{random.Next(2, 9)}h")),
        Changing("bad-flag", 40, (_, _) => Flag("enable-admission-plugins", "NoSuchPlugin")),
        Changing("spec-emulation", 40, Emulation) with { Moment = PlannedEvent.WhenWaiting },
        Changing("spec-masters", 60, (scene, _) => scene.Plan.Masters.Count > 3 ? null : MoreMasters(scene.Plan.Masters.Count + 2)),
        Changing("spec-machines", 80, (scene, _) => LargerDisks(scene.Plan.Spec.Workers.DiskGib + 10)) with { Related = OfDrains },
    ];

    private static EventKind Typing(string name, int steps, string command) => Typing(name, steps, (_, _) => command);

    private static EventKind Typing(string name, int steps, Func<Scene, Random, string?> command) =>
        new(name, async (scene, random) => command(scene, random) is { } line ? await TypeAsync(scene, line) : null)
        {
            Steps = steps, NeedsHost = true,
        };

    private static EventKind Changing(string name, int steps, Func<Scene, Random, SpecChange?> choose) =>
        new(name, async (scene, random) =>
        {
            if (choose(scene, random) is not { } change)
                return null;
            return $"A person writes {change.Text} into the spec, and runs {await scene.Terminal.ApplyAsync(change.Of(scene.Plan.Spec))}.";
        })
        { Steps = steps, NeedsHost = true };

    private static async Task<string?> TypeAsync(Scene scene, string command) =>
        $"A person runs {await scene.Terminal.TypeAsync(command.Replace("NAME", scene.Name, StringComparison.Ordinal))}.";

    private static async Task<string?> BootstrapAsync(Scene scene, Random random)
    {
        var typed = await scene.Terminal.ApplyAsync(scene.History.Spec, "first.yaml");
        if (typed.ExitCode == ExitCodes.BadInput)
            throw new ConfigurationException("The simulated cloud refuses the spec", "", typed.Errors.Split("masterplan: ")[^1].Trim());
        scene.Insisted = typed.Arguments;
        return $"A person builds a cluster of {scene.Plan.Masters.Count}+{scene.Plan.Workers.Count} nodes with {typed}.";
    }

    private static async Task<string?> TeardownAsync(Scene scene, Random random)
    {
        var typed = await scene.Terminal.TypeAsync($"teardown {scene.Name} --delete-volumes");
        (scene.Insisted, scene.IsEnding) = (typed.Arguments, true);
        return $"A person runs {typed}.";
    }

    private static KubernetesVersion Version(Scene scene) => KubernetesVersion.Parse(scene.Plan.Spec.Kubernetes.Version);

    private static KubernetesVersion Next(Scene scene, Random random)
    {
        var (current, releases) = (Version(scene), scene.Internet.Releases);
        if (releases.Newest(current.Minor + 1) is var minor && SupportedVersions.Has(minor) && random.Chance(0.5))
            return minor;
        return releases.Newest(current.Minor) > current ? releases.Newest(current.Minor) : releases.Publish(current.Minor);
    }

    private static string Soak(Scene scene, Random random) =>
        $"upgrade NAME --to {Next(scene, random)} --soak {random.OneOf(["30m", "2d", "3d"])}{(random.Chance(0.3) ? " --approval" : "")}";

    private static string Patch(Scene scene, Random random) => $"patch NAME --to {scene.Internet.Releases.Publish(Version(scene).Minor)}";

    private static string Maintenance(Scene scene, Random random)
    {
        MachineEvents.UpdateOperatingSystem(scene);
        return "maintenance NAME --now";
    }

    private static string? AddWorker(Scene scene, Random random) =>
        scene.Plan.Spec.Workers.Count is var count && count < Math.Max(MostWorkers, scene.History.Spec.Workers.Count + 2)
            ? $"worker-add NAME --workers {count + 1}" : null;

    private static string? RemoveWorker(Scene scene, Random random) =>
        scene.Plan.Workers.Count > 2 ? $"worker-remove NAME --node {random.OneOf(scene.Plan.Workers).Name}" : null;

    private static string? RemoveMasters(Scene scene, Random random) =>
        scene.Plan.Masters.Count > 1 ? $"master-remove NAME --masters {scene.Plan.Masters.Count - 2}" : null;

    /// <summary>People choose options at random, and trust a check that passes.</summary>
    private static async Task<string?> CheckThenUpgradeAsync(Scene scene, Random random)
    {
        var options = random.OneOf(["", " --soak 1h", " --soak 1h --approval", " --approval", " --soak 90d"]);
        var command = $"upgrade {scene.Name} --to {Next(scene, random)}{options}";
        var check = await scene.Terminal.TypeAsync($"{command} --check");
        if (check.ExitCode != ExitCodes.Success)
            return $"A person runs {check}.";
        var upgrade = await scene.Terminal.TypeAsync(command);
        if (upgrade.ExitCode == ExitCodes.BadInput)
            scene.Break(Promise.Success, $"{check} found nothing to fix, but the upgrade was refused: {upgrade.Refusal}.");
        return $"A person runs {check}, and then {upgrade}.";
    }

    private static SpecChange Flag(string name, string value) => new($"the API server's flag {name}={value}", spec =>
    {
        var (kubernetes, server) = (spec.Kubernetes, spec.Kubernetes.ApiServer);
        var flags = new Dictionary<string, string>(server.Flags) { [name] = value };
        return spec with { Kubernetes = kubernetes with { ApiServer = server with { Flags = flags } } };
    });

    /// <summary>The version of the API server that runs, which is the newer one in a soak.</summary>
    private static SpecChange? Emulation(Scene scene, Random random) =>
        scene.World.Nodes().Select(node => node.ApiServer).FirstOrDefault(version => version is not null) is { } running
            ? Flag("emulated-version", $"1.{KubernetesVersion.Parse(running).Minor}") : null;

    private static SpecChange MoreMasters(int count) =>
        new($"masters.count: {count}", spec => spec with { Masters = spec.Masters with { Count = count } });

    private static SpecChange LargerDisks(int gib) =>
        new($"workers.diskGib: {gib}", spec => spec with { Workers = spec.Workers with { DiskGib = gib } });

    private sealed record SpecChange(string Text, Func<ClusterSpec, ClusterSpec> Of);
}
