using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Steering;
using Masterplan.Rehearsal.Faults;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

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

    public static EventKind Bootstrap { get; } =
        new("bootstrap", BootstrapAsync) { Steps = 60, NeedsHost = true };

    public static EventKind Teardown { get; } =
        new("teardown", TeardownAsync) { Steps = 10, NeedsHost = true };

    public static EventKind Backup { get; } =
        Typing("backup", 3, "backup NAME") with
        {
            Related = ["bucket-away", "disk-full", "bucket-litter", "bucket-locked", "bucket-wiped"],
        };

    public static IReadOnlyList<EventKind> All { get; } =
    [
        Backup,
        new("backup-due", StartScheduledBackupAsync) { Steps = 3, NeedsHost = true },
        Typing("unprotect", 1, "unprotect NAME"),
        Typing("drill", 4, "backup NAME --verify"),
        Typing("health", 1, "health NAME"),
        Typing("compact", 3, "compact NAME"),
        Typing(WorkflowIds.DrainCleanup, 2, "drain-cleanup NAME"),
        Typing("restore", 50, "restore NAME") with { Related = ["cancel", "host-killed", "master-hangs"] },
        Typing("rollback", 30, "rollback NAME") with { Related = OfDrains, Moment = PlannedEvent.WhenWaiting },
        Typing("renew", 20, "certificates NAME --renew --all"),
        Typing("rotate-key", 20, "certificates NAME --rotate-encryption-key"),
        Typing("maintenance", 30, Maintenance) with { Related = OfDrains },
        Typing("upgrade", 35, Upgrade) with { Related = [.. OfDrains, "bad-version", "rollback"] },
        Typing("soak", 25, Soak) with { Related = OfSoaks, MakesRunsWait = true },
        Typing("dress-rehearsal", 5, (scene, random) => $"{Upgrade(scene, random)} --rehearse"),
        Typing("patch", 80, Patch) with { Related = [.. OfDrains, "bad-version", "bucket-away"] },
        Typing(WorkflowIds.WorkerAdd, 15, AddWorker) with { Related = ["quota", "cloud-away", "cancel"] },
        Typing(WorkflowIds.WorkerRemove, 8, RemoveWorker) with { Related = OfDrains },
        Typing(WorkflowIds.WorkerReplace, 15, ReplaceWorker) with { Related = OfDrains },
        Typing(WorkflowIds.MasterReplace, 35, ReplaceMaster),
        Typing(WorkflowIds.MasterRemove, 20, RemoveMasters) with { Related = ["cancel", "host-killed"] },
        new("upgrade-check", CheckThenUpgradeAsync) { Steps = 70, NeedsHost = true },
        Changing("spec-flag", 40, (_, random) => Flag("event-ttl", $"{random.Next(2, 9)}h")),
        Changing("bad-flag", 40, (_, _) => Flag("enable-admission-plugins", "NoSuchPlugin")),
        Changing("spec-emulation", 40, Emulation) with { Moment = PlannedEvent.WhenWaiting },
        Changing("spec-masters", 60, MoreMasters),
        Changing("spec-machines", 80, LargerDisks) with { Related = OfDrains },
    ];

    /// <summary>A release for a refused command would only cause one more automatic patch.</summary>
    public static async Task<string?> WithdrawUnusedAsync(Scene scene, Func<Task<string?>> happen)
    {
        var newest = scene.Internet.Releases.Newest(scene.Version.Minor);
        var runs = scene.Runs.Active.ToList();
        var text = await happen();
        if (scene.Runs.Active.All(runs.Contains))
            scene.Internet.Releases.WithdrawAfter(newest);
        return text;
    }

    /// <summary>It starts the run as the schedule does.</summary>
    private static async Task<string?> StartScheduledBackupAsync(Scene scene, Random random)
    {
        var services = scene.Host.Services;
        var runs = services.GetRequiredService<IClusterRuns>();
        if (!scene.Workloads.IsInstalled)
            return null;
        if (!await runs.MayStartAsync(WorkflowIds.ScheduledBackup, scene.Name, CancellationToken.None))
            return "A scheduled backup is due, and has to wait.";

        var input = new Dictionary<string, object?> { ["Cluster"] = scene.Name };
        var backup = new StartRequest(WorkflowIds.ScheduledBackup) { CorrelationId = scene.Name, Input = input };
        await services.GetRequiredService<RunStarting>().StartOwedAsync(backup, CancellationToken.None);
        await scene.Clock.WhenIdle();
        return "A scheduled backup is due.";
    }

    private static EventKind Typing(string name, int steps, string command) =>
        Typing(name, steps, (_, _) => command);

    private static EventKind Typing(string name, int steps, Func<Scene, Random, string?> choose) =>
        new(name, (scene, random) => WithdrawUnusedAsync(scene, async () =>
        {
            if (choose(scene, random) is not { } command)
                return null;
            var typed = await scene.Terminal.TypeAsync(command.Replace("NAME", scene.Name, StringComparison.Ordinal));
            return $"A person runs {typed}.";
        }))
        { Steps = steps, NeedsHost = true };

    private static EventKind Changing(string name, int steps, Func<Scene, Random, SpecChange?> choose) =>
        new(name, async (scene, random) =>
        {
            if (choose(scene, random) is not { } change)
                return null;
            var typed = await scene.Terminal.ApplyAsync(change.Of(scene.Plan.Spec));
            return $"A person writes {change.Text} into the spec, and runs {typed}.";
        })
        { Steps = steps, NeedsHost = true };

    private static async Task<string?> BootstrapAsync(Scene scene, Random random)
    {
        var typed = await scene.Terminal.ApplyAsync(scene.History.Spec, "first.yaml");
        if (typed.ExitCode == ExitCodes.BadInput && !scene.World.World.Faults.IsOn(FaultNames.Quota))
        {
            var refusal = typed.Errors.Split("masterplan: ")[^1].Trim();
            throw new ConfigurationException("The simulated cloud refuses the spec", "", refusal);
        }

        scene.Insisted = typed.Arguments;
        var nodes = $"{scene.Plan.Masters.Count}+{scene.Plan.Workers.Count} nodes";
        return $"A person builds a cluster of {nodes} with {typed}.";
    }

    private static async Task<string?> TeardownAsync(Scene scene, Random random)
    {
        var typed = await scene.Terminal.TypeAsync($"teardown {scene.Name} --delete-volumes");
        (scene.Insisted, scene.IsEnding) = (typed.Arguments, true);
        return $"A person runs {typed}.";
    }

    private static KubernetesVersion Next(Scene scene, Random random)
    {
        var (current, releases) = (scene.Version, scene.Internet.Releases);
        var minor = releases.Newest(current.Minor + 1);
        if (SupportedVersions.Has(minor) && random.Chance(0.5))
            return minor;
        var patch = releases.Newest(current.Minor);
        return patch > current ? patch : releases.Publish(current.Minor);
    }

    private static string Upgrade(Scene scene, Random random) => $"upgrade NAME --to {Next(scene, random)}";

    private static string Soak(Scene scene, Random random)
    {
        var upgrade = Upgrade(scene, random);
        var soak = random.OneOf(["30m", "2d", "3d"]);
        var approval = random.Chance(0.3) ? " --approval" : "";
        return $"{upgrade} --soak {soak}{approval}";
    }

    private static string Patch(Scene scene, Random random)
    {
        var patch = scene.Internet.Releases.Publish(scene.Version.Minor);
        return $"patch NAME --to {patch}";
    }

    private static string Maintenance(Scene scene, Random random)
    {
        MachineEvents.UpdateOperatingSystem(scene);
        return "maintenance NAME --now";
    }

    private static string? AddWorker(Scene scene, Random random)
    {
        var count = scene.Plan.Spec.Workers.Count;
        var most = Math.Max(MostWorkers, scene.History.Spec.Workers.Count + 2);
        return count < most ? $"worker-add NAME --workers {count + 1}" : null;
    }

    private static string? RemoveWorker(Scene scene, Random random)
    {
        var workers = scene.Plan.Workers;
        return workers.Count > 2 ? $"worker-remove NAME --node {random.OneOf(workers).Name}" : null;
    }

    private static string? ReplaceWorker(Scene scene, Random random) =>
        random.AnyOf(scene.Plan.Workers) is { } worker ? $"worker-replace NAME {worker.Name}" : null;

    private static string ReplaceMaster(Scene scene, Random random) =>
        $"master-replace NAME {random.OneOf(scene.Plan.Masters).Name}";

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
        {
            scene.Break(Promise.Success,
                $"{check} found nothing to fix, but the upgrade was refused: {upgrade.Refusal}.");
        }

        return $"A person runs {check}, and then {upgrade}.";
    }

    private static SpecChange Flag(string name, string value) =>
        new($"the API server's flag {name}={value}", spec =>
        {
            var (kubernetes, server) = (spec.Kubernetes, spec.Kubernetes.ApiServer);
            var flags = new Dictionary<string, string>(server.Flags) { [name] = value };
            return spec with { Kubernetes = kubernetes with { ApiServer = server with { Flags = flags } } };
        });

    /// <summary>The version of the API server that runs, which is the newer one in a soak.</summary>
    private static SpecChange? Emulation(Scene scene, Random random)
    {
        var running = scene.World.Nodes().Select(node => node.ApiServer).OfType<string>().FirstOrDefault();
        if (running is null)
            return null;
        return Flag("emulated-version", $"1.{KubernetesVersion.Parse(running).Minor}");
    }

    private static SpecChange? MoreMasters(Scene scene, Random random)
    {
        if (scene.Plan.Masters.Count > 3)
            return null;
        var count = scene.Plan.Masters.Count + 2;
        return new($"masters.count: {count}", spec => spec with { Masters = spec.Masters with { Count = count } });
    }

    private static SpecChange LargerDisks(Scene scene, Random random)
    {
        var gib = scene.Plan.Spec.Workers.DiskGib + 10;
        return new($"workers.diskGib: {gib}", spec => spec with { Workers = spec.Workers with { DiskGib = gib } });
    }

    private sealed record SpecChange(string Text, Func<ClusterSpec, ClusterSpec> Of);
}
