using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsal.Nodes.Commands;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Simulator.Events;

/// <summary>Machines fail or need a reboot, and people click in the portal.</summary>
internal static class MachineEvents
{
    public static readonly TimeSpan UntilRepair = TimeSpan.FromMinutes(9);
    private const string SchedulerManifest = $"{NodePaths.Manifests}/{StaticPods.Scheduler}.yaml";
    private const string UnknownFlag = "--no-such-flag";
    private static readonly string[] OfRepairs =
        ["host-killed", "cloud-away", "quota", "cancel", "portal-stop-master"];

    public static IReadOnlyList<EventKind> All { get; } =
    [
        new("os-update", ReleaseUpdate)
        {
            Steps = 20, WaitsForWindow = true,
            Related = ["budget-blocks", WorkflowIds.WorkerRemove, "worker-hangs", "host-killed"],
        },
        Harming("worker-hangs", NodeRole.Worker, "'NODE' hangs.", HangAsync),
        Harming("worker-dies", NodeRole.Worker, "The hardware of 'NODE' dies.", DieAsync),
        Harming("kubelet-stops", NodeRole.Worker, "The kubelet of 'NODE' stops.", StopKubeletAsync),
        Harming("master-hangs", NodeRole.Master, "'NODE' hangs.", HangAsync),
        Harming("master-dies", NodeRole.Master, "The hardware of 'NODE' dies.", DieAsync),
        Stopping("portal-stop-worker", NodeRole.Worker),
        Stopping("portal-stop-master", NodeRole.Master),
        Harming("portal-reboot", NodeRole.Master, "A person reboots 'NODE' in the portal.", RebootAsync),
        Harming("portal-delete", NodeRole.Worker, "A person deletes 'NODE' in the portal.", DeleteAsync),
        new("disk-full", FillDisk),
        new("scheduler-fails", BreakScheduler) { Steps = 1 },
        new("etcd-stops", StopEtcdAsync) { Steps = 1 },
        Harming("master-moves", NodeRole.Master, "'NODE' restarts with another address.", MoveAsync),
    ];

    public static bool HasBrokenScheduler(NodeState node) =>
        node.Machine.Disk.ReadText(SchedulerManifest)?.Contains(UnknownFlag, StringComparison.Ordinal) == true;

    public static bool UpdateOperatingSystem(Scene scene)
    {
        var running = scene.World.Nodes().Where(node => node.IsReady).ToList();
        return running.FindAll(node => new FlatcarUpdates(node.Machine.Disk).Announce()).Count > 0;
    }

    public static NodeState? Victim(Scene scene, Random random, NodeRole role)
    {
        var isMaster = role == NodeRole.Master;
        return random.AnyOf(scene.World.Nodes().Where(node => node.IsReady && scene.IsMaster(node) == isMaster));
    }

    private static string? BreakScheduler(Scene scene, Random random)
    {
        if (Victim(scene, random, NodeRole.Master) is not { Machine.IsDiskFull: false } master)
            return null;
        if (master.Machine.Disk.ReadText(SchedulerManifest) is not { } manifest || HasBrokenScheduler(master))
            return null;

        // The kubelet restarts the pod only if its uid changes.
        var mistyped = manifest.Replace("--leader-elect=", $"{UnknownFlag}=").Replace("uid: \"", "uid: \"0");
        master.Machine.Disk.WriteText(SchedulerManifest, mistyped);
        scene.Agenda.After(random.Minutes(60, 180), Correct);
        return $"A person mistypes a flag of the scheduler on '{master.Name}'.";

        void Correct()
        {
            if (scene.World.Nodes().All(node => node.Id != master.Id) || !HasBrokenScheduler(master))
                return;

            if (master.Machine.IsDiskFull)
            {
                scene.Agenda.After(TimeSpan.FromHours(1), Correct);
                return;
            }

            master.Machine.Disk.WriteText(SchedulerManifest, manifest);
            scene.Story.Add("end", "The person corrects the scheduler's flag.");
        }
    }

    private static async Task<string?> StopEtcdAsync(Scene scene, Random random)
    {
        if (scene.Plan.Masters.Count == 1 || Victim(scene, random, NodeRole.Master) is not { } master)
            return null;

        scene.Injuries.Add(master);
        await master.Machine.Units.Stop(NodeUnits.InfraEtcd);
        return $"A person stops infra-etcd on '{master.Name}', and forgets it.";
    }

    private static string? ReleaseUpdate(Scene scene, Random random) =>
        UpdateOperatingSystem(scene) ? "An update of the operating system waits for reboots." : null;

    private static EventKind Harming(
        string name, NodeRole role, string text, Func<Scene, NodeState, Task<bool>> harm)
    {
        var steps = role == NodeRole.Worker ? 8 : 1;
        return new(name, HarmAsync) { Steps = steps, Delay = UntilRepair, Related = OfRepairs };

        async Task<string?> HarmAsync(Scene scene, Random random)
        {
            if (Victim(scene, random, role) is not { } node)
                return null;
            // Before the first backup, lost masters leave nothing to restore.
            if (role == NodeRole.Master && scene.World.World.Etcds.LastSnapshot is null)
                return null;
            scene.Injuries.Add(node);
            return await harm(scene, node) ? text.Replace("NODE", node.Name, StringComparison.Ordinal) : null;
        }
    }

    private static EventKind Stopping(string name, NodeRole role) =>
        Harming(name, role, "A person stops 'NODE' in the portal.", StopAsync);

    private static Task<bool> StopAsync(Scene scene, NodeState node) =>
        scene.Portal.TryAsync(api => api.Instances.StopAsync(node.Id));

    private static Task<bool> MoveAsync(Scene scene, NodeState node) =>
        scene.World.ChangeAddressAsync(node.Id);

    private static Task<bool> RebootAsync(Scene scene, NodeState node) =>
        scene.Portal.TryAsync(api => api.Instances.RebootAsync(node.Id));

    private static Task<bool> DeleteAsync(Scene scene, NodeState node) =>
        scene.Portal.TryAsync(api => api.Instances.DeleteAsync(node.Id));

    private static async Task<bool> HangAsync(Scene scene, NodeState node)
    {
        await node.Machine.Hang();
        return true;
    }

    private static Task<bool> DieAsync(Scene scene, NodeState node)
    {
        node.Machine.IsBroken = true;
        return HangAsync(scene, node);
    }

    private static async Task<bool> StopKubeletAsync(Scene scene, NodeState node)
    {
        await node.Machine.Units.Stop("kubelet");
        return true;
    }

    private static string? FillDisk(Scene scene, Random random)
    {
        if (random.AnyOf(scene.World.Nodes().Where(node => node.IsUp)) is not { } node)
            return null;
        node.Machine.IsDiskFull = true;
        scene.Agenda.After(random.Minutes(10, 600), () =>
        {
            node.Machine.IsDiskFull = false;
            scene.Story.Add("end", $"The disk of '{node.Name}' has room again.");
        });
        return $"The disk of '{node.Name}' is full.";
    }
}
