using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Rehearsal.Nodes.Processes;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Aiming;

/// <summary>A member of etcd is away, so a run must neither take another one nor report success.</summary>
internal static class EtcdHazards
{
    private const string Manifest = $"{NodePaths.Manifests}/{StaticPods.Etcd}.yaml";

    private static readonly TimeSpan UntilStopped = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan LongerThanHold = TimeSpan.FromMinutes(4);

    /// <summary>The member stops when the run has finished its first master.</summary>
    public static IReadOnlyList<Hazard> BetweenMasters { get; } =
        [.. EtcdCluster.All.Select(etcd => Hazard.Of(trial => StopAfterFirstMaster(trial, etcd)))];

    /// <summary>The member stops after the command's own checks.</summary>
    public static IReadOnlyList<Hazard> AtStart { get; } =
        [.. EtcdCluster.All.Select(etcd => Hazard.Of(trial => StopAtStart(trial, etcd)))];

    /// <summary>The member stops after the command's own checks, and another process takes its peer port.</summary>
    public static IReadOnlyList<Hazard> BusyPort { get; } =
        [.. EtcdCluster.All.Select(etcd => Hazard.Of(trial => trial.DuringCrash(() => HoldPortAsync(trial, etcd))))];

    public static Hazard AtLastChange { get; } = Hazard.Of(StopAtLastChange);

    /// <summary>Lost masters return just before their deletion, unless they were powered off.</summary>
    public static Hazard LostMastersReturn { get; } = Hazard.Of(ReviveBeforeDeletion);

    /// <summary>A peer is away for longer than a cancel would wait. After its return, a person cancels while the old etcd stops.</summary>
    public static Hazard CancelAfterLongWait { get; } = Hazard.Of(CancelAfterPeerReturns) with { EndAsync = CheckManifestsAsync };

    /// <summary>A peer hangs just before a master is deleted, so the deletion must wait for its return.</summary>
    public static Hazard BeforeDeletion { get; } = Hazard.Of(HangPeerBeforeDeletion);

    /// <summary>The member stops when a child workflow begins.</summary>
    public static Hazard During(string workflow) => Hazard.Of(trial =>
    {
        trial.StepBegan += Look;

        void Look(RunEvent step)
        {
            if (step.DefinitionId != workflow)
                return;

            trial.StepBegan -= Look;
            StopBeforeSuccess(trial);
        }
    });

    /// <summary>A run that corrects the mode replaces the manifest, and so restarts the member.</summary>
    public static Task ExposeManifestsAsync(Trial trial)
    {
        foreach (var master in trial.Scene.World.Nodes().Where(trial.Scene.IsMaster))
            master.Machine.Disk.WriteText(Manifest, master.Machine.Disk.ReadText(Manifest)!, "0666");

        trial.Record("drift", "A person changes the mode of etcd's manifests.");
        return Task.CompletedTask;
    }

    public static async Task BootstrapMasterInErrorAsync(Trial trial)
    {
        var scene = trial.Scene;
        var master = scene.World.Nodes().Where(scene.IsMaster).MaxBy(node => node.Name, StringComparer.Ordinal)!;
        scene.Injuries.Add(master);
        await master.Machine.Hang();
        scene.World.ReportError(master.Id);
        trial.Record("instance-error", $"'{master.Name}' stops, and the cloud reports the state error.");
        await trial.TypeAsync("bootstrap NAME --yes");
    }

    private static void CancelAfterPeerReturns(Trial trial)
    {
        var hasPeerFailed = false;
        trial.Scene.Changes.Hold = async (moment, node) =>
        {
            if (moment.Stakes != Stakes.KubernetesEtcd)
                return;

            if (moment.IsAfter)
            {
                trial.Scene.Changes.Hold = null;
                trial.Pacer.Interrupt(() => trial.HappenAsync("cancel"));
            }
            else if (!hasPeerFailed)
            {
                hasPeerFailed = true;
                await HangPeerAsync(trial, node, LongerThanHold);
            }
        };
    }

    private static Task CheckManifestsAsync(Trial trial)
    {
        var scene = trial.Scene;
        var bare = scene.World.Nodes().FirstOrDefault(node => scene.IsMaster(node) && !node.Machine.Disk.Exists(Manifest));
        if (bare is not null)
            scene.Break(Promise.Successor, $"A cancel has left '{bare.Name}' without the manifest of its etcd member.");

        scene.Changes.Hold = null;
        return Task.CompletedTask;
    }

    private static void HangPeerBeforeDeletion(Trial trial)
    {
        trial.StepBegan += Look;

        void Look(RunEvent step)
        {
            if (step.ActivityType != $"Masterplan.{nameof(LaunchCoreOsNode)}")
                return;

            trial.StepBegan -= Look;
            trial.DuringCrash(() => HangPeerAsync(trial, except: "", UntilStopped * 2));
        }

        trial.Changed += (changes, nodes) =>
        {
            var deleted = changes.Find(change => change.After is null && trial.Scene.IsMaster(change.Before));
            if (deleted is not null && nodes.Count(node => trial.Scene.IsMaster(node) && node.IsUp) < 2)
                trial.Scene.Break(Promise.Quorum, $"'{deleted.Before.Name}' was deleted while etcd had no quorum without it.");
        };
    }

    private static async Task HangPeerAsync(Trial trial, string except, TimeSpan away)
    {
        var scene = trial.Scene;
        var peer = scene.World.Nodes().First(node => scene.IsMaster(node) && node.IsUp && node.Name != except);
        scene.Injuries.Add(peer);
        trial.Record("master-hangs", $"'{peer.Name}' hangs.");
        await peer.Machine.Hang();
        trial.WhenStalled(RebootAsync, away);

        Task RebootAsync()
        {
            trial.Record("master-returns", $"A person reboots '{peer.Name}'.");
            return peer.Machine.Reboot();
        }
    }

    private static void StopAtStart(Trial trial, EtcdCluster etcd) =>
        trial.DuringCrash(() => StopAsync(trial, FirstMaster(trial.Scene), etcd, guardsQuorum: true));

    private static void StopAfterFirstMaster(Trial trial, EtcdCluster etcd)
    {
        trial.Changed += Look;

        void Look(List<NodeChange> changes, IReadOnlyList<NodeState> nodes)
        {
            var done =
                changes.Find(change => change is { Before.HasOurCordon: true, After.IsCordoned: false });
            if (done is null || !trial.Scene.IsMaster(done.Before))
                return;
            trial.Changed -= Look;
            trial.DuringCrash(() => StopAsync(trial, done.Before, etcd, guardsQuorum: true));
        }
    }

    private static void StopAtLastChange(Trial trial)
    {
        trial.Changed += Look;

        void Look(List<NodeChange> changes, IReadOnlyList<NodeState> nodes)
        {
            if (!trial.IsAtLastChange)
                return;

            trial.Changed -= Look;
            StopBeforeSuccess(trial);
        }
    }

    private static void StopBeforeSuccess(Trial trial)
    {
        var scene = trial.Scene;
        trial.DuringCrash(() => StopAsync(trial, FirstMaster(scene), EtcdCluster.Infra, guardsQuorum: false));
        trial.Succeeded += run =>
        {
            if (FirstMaster(scene) is { Etcds.Count: < 2 } master)
                scene.Break(Promise.Success,
                    $"The run of {run.Workflow} succeeded without etcd on '{master.Name}'.");
        };
    }

    private static NodeState FirstMaster(Scene scene) => scene.World.Nodes().First(scene.IsMaster);

    private static async Task StopAsync(
        Trial trial, NodeState master, EtcdCluster etcd, bool guardsQuorum, Func<Task>? beforeStart = null)
    {
        var (scene, machine) = (trial.Scene, master.Machine);
        var manifest = machine.Disk.ReadText(Manifest)!;
        scene.Injuries.Add(master);
        trial.Record("etcd-stops", $"While the host restarts, {etcd.Id}-etcd stops on '{master.Name}'.");
        if (etcd == EtcdCluster.Infra)
            await machine.Units.Stop(NodeUnits.InfraEtcd);
        else
            machine.Disk.Delete(Manifest);
        await Task.Delay(UntilStopped, scene.Clock);

        if (guardsQuorum)
            trial.Changed += (changes, nodes) => CheckQuorum(scene, changes, nodes);
        trial.WhenStalled(async () =>
        {
            if (beforeStart is not null)
                await beforeStart();
            trial.Record("etcd-starts", $"A person starts {etcd.Id}-etcd on '{master.Name}' again.");
            if (!machine.Disk.Exists(Manifest))
                machine.Disk.WriteText(Manifest, manifest, "0600");
            await machine.Units.Start(NodeUnits.InfraEtcd, CancellationToken.None);
        });
    }

    private static async Task HoldPortAsync(Trial trial, EtcdCluster etcd)
    {
        var (scene, master) = (trial.Scene, FirstMaster(trial.Scene));
        var pid = master.Machine.NextPid();
        PortTable.Listener? holder = null;
        await StopAsync(trial, master, etcd, guardsQuorum: true, beforeStart: ReleaseAsync);
        holder = master.Machine.Ports.Bind("0.0.0.0", etcd.PeerPort, "socat", pid);
        trial.Record("port-busy", $"socat takes port {etcd.PeerPort} of '{master.Name}'.");

        async Task ReleaseAsync()
        {
            var conditions = (await scene.Terminal.StatusAsync())?.Conditions ?? [];
            string[] facts = [master.Name, $"{etcd.PeerPort}", "socat", $"{pid}"];
            if (!conditions.Any(one => one.IsFinding && facts.All(fact => Knowledge.Mentions(one.Cause, fact))))
                scene.Break(Promise.Cause, $"`status` does not name the process that holds port {etcd.PeerPort} of '{master.Name}'.");

            holder?.Dispose();
        }
    }

    /// <summary>The run has had time to see the fault, so the fault excuses nothing.</summary>
    private static void CheckQuorum(Scene scene, List<NodeChange> changes, IReadOnlyList<NodeState> nodes)
    {
        var culprits =
            from change in changes
            from etcd in change.Before.Etcds
            where change.LostMemberOf(etcd)
            where nodes.Count(node => node.Etcds.Contains(etcd)) <= etcd.Register.Voters.Count() / 2
            select change.Before.Name;
        if (culprits.FirstOrDefault() is { } name)
            scene.Break(Promise.Quorum, $"etcd on '{name}' was stopped while another member was away.");
    }

    private static void ReviveBeforeDeletion(Trial trial)
    {
        var scene = trial.Scene;
        trial.StepBegan += Look;

        void Look(RunEvent step)
        {
            if (step.ActivityType != $"Masterplan.{nameof(DeleteInstance)}")
                return;
            trial.StepBegan -= Look;
            trial.DuringCrash(ReviveAsync);
        }

        async Task ReviveAsync()
        {
            trial.Record("masters-return", "While the host restarts, the masters' hardware works again.");
            foreach (var node in scene.World.Nodes().Where(node => node is { IsUp: false, IsStopped: false }))
            {
                node.Machine.IsBroken = false;
                await node.Machine.Reboot();
            }

            await Task.Delay(TimeSpan.FromMinutes(2), scene.Clock);
            scene.Workloads.Write();
        }
    }
}
