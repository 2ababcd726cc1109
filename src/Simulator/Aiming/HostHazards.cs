using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Runtime.Definitions;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Aiming;

/// <summary>The host crashes, people get in the way, and the cloud is slow or full.</summary>
internal static class HostHazards
{
    private const string Holder = "simulated-lock-holder";

    private const string HolderDefinition = $$"""
        {"definitionId": "{{Holder}}", "inputs": [{"name": "Cluster", "type": "String"}],
         "root": {"id": "All", "type": "Elsa.Sequence", "activities": [
          {"id": "Lock", "type": "Masterplan.AcquireDisruptionLock",
           "purpose": {"expression": {"type": "Literal", "value": "work by hand"} } },
          {"id": "Work", "type": "Elsa.Delay",
           "timeSpan": {"expression": {"type": "Literal", "value": "12:00:00"} } }]} }
        """;

    /// <summary>The host is killed once in each step of the given workflows.</summary>
    public static Hazard Crashes { get; } = Hazard.Of(CrashAtEachStep);

    public static Hazard Cancel { get; } = Hazard.Of(CancelAtFirstDisruption);

    public static Hazard Rejection { get; } = Hazard.Of(trial => trial.Decision = "reject");

    public static Hazard HeldLock { get; } = new(HoldLockAsync);

    public static Hazard HeldRebootLock { get; } = Hazard.Of(HoldRebootLock);

    public static Hazard Slowness { get; } = Hazard.Of(SlowDown) with { IsBenign = true };

    public static Hazard NoQuota { get; } = Hazard.Of(ExhaustQuota);

    /// <summary>A budget allows no eviction until the drain has given up.</summary>
    public static Hazard StrictBudget { get; } = Hazard.Of(BlockDrains);

    /// <summary>A stopped master comes back without its API server.</summary>
    public static Hazard LateApiServer { get; } = Hazard.Of(HoldApiServerBack);

    /// <summary>Each kube-proxy that restarts keeps an empty chain.</summary>
    public static Hazard FlappingEndpoints { get; } = Hazard.Of(trial => LetEndpointsFlap(trial, isOn: true)) with
    {
        IsBenign = true,
        EndAsync = CheckChainsAsync,
    };

    public static bool IsDue(Tally tally) =>
        tally.Counts.Any(count => !count.Reached.IsSubsetOf(count.Struck));

    private static void CrashAtEachStep(Trial trial)
    {
        // Steps that begin in the same instant share a crash.
        var steps = new List<string>();
        trial.StepBegan += step =>
        {
            var count = trial.Scene.Setup.Tally.Find(step.DefinitionId);
            if (count is null || !count.Reached.Contains(step.ActivityId!)
                || !count.Struck.Add(step.ActivityId!))
                return;
            steps.Add($"'{step.DisplayName}' of {step.DefinitionId}");
            if (steps.Count == 1)
                trial.DuringCrash(RecordAsync);
        };

        Task RecordAsync()
        {
            trial.Record("host-killed", $"The host is killed at {steps[^1]}, and starts again.");
            steps.Clear();
            return Task.CompletedTask;
        }
    }

    private static void LetEndpointsFlap(Trial trial, bool isOn)
    {
        foreach (var node in trial.Scene.World.Nodes())
            node.Machine.Network.Set(NetworkFault.FlappingEndpoint, isOn);
        if (isOn)
            trial.Record("endpoint-flaps", "An endpoint leaves and returns whenever kube-proxy restarts.");
    }

    private static Task CheckChainsAsync(Trial trial)
    {
        LetEndpointsFlap(trial, isOn: false);
        if (trial.Scene.World.Nodes().FirstOrDefault(node => node.Machine.Network.Has(NetworkFault.EmptyChain)) is { } left)
            trial.Scene.Break(Promise.Requests, $"A Service refuses requests from '{left.Name}', whose kube-proxy has an empty chain.");
        return Task.CompletedTask;
    }

    private static void CancelAtFirstDisruption(Trial trial)
    {
        trial.Disrupted += CancelOnce;

        void CancelOnce(NodeChange change)
        {
            trial.Disrupted -= CancelOnce;
            trial.Pacer.Interrupt(() => trial.HappenAsync("cancel"));
        }
    }

    private static async Task HoldLockAsync(Trial trial)
    {
        var scene = trial.Scene;
        await scene.Host.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(HolderDefinition);
        await trial.TypeAsync($"run {Holder} NAME");
        await trial.Pacer.StayAsync(TimeSpan.FromSeconds(5));
        trial.Disrupted += change =>
        {
            if (scene.Runs.Has(Holder) && !scene.Injuries.Open.ContainsKey(change.Before.Name))
                scene.Break(Promise.Lock,
                    $"'{change.Before.Name}' was disrupted while another run held the lock.");
        };
        trial.WhenStalled(async () =>
        {
            if (scene.Runs.Active.FirstOrDefault(run => run.Workflow == Holder) is { } holder)
                await trial.TypeAsync(["runs", "cancel", holder.Id]);
        });
    }

    private static void HoldRebootLock(Trial trial)
    {
        var nodes = trial.Scene.World.Nodes();
        var infra =
            nodes.SelectMany(node => node.Etcds).First(etcd => nodes.All(node => node.LedEtcd != etcd));
        Store(new RebootSemaphore().TakenBy("by-hand")!, "A person takes the reboot lock with locksmithctl.");
        trial.Disrupted += Check;
        trial.WhenStalled(() =>
        {
            trial.Disrupted -= Check;
            Store(new(), "The person releases the reboot lock.");
            return Task.CompletedTask;
        });

        void Store(RebootSemaphore semaphore, string text)
        {
            infra.Keys.Put(RebootSemaphore.Key, Encoding.UTF8.GetBytes(semaphore.ToJson()));
            trial.Record("reboot-lock", text);
        }

        void Check(NodeChange change)
        {
            if (change.WentDown)
                trial.Scene.Break(Promise.Lock,
                    $"'{change.Before.Name}' was rebooted without the reboot lock.");
        }
    }

    private static void BlockDrains(Trial trial)
    {
        trial.Scene.Workloads.AddStrictBudget(Workloads.Agent);
        trial.Record("budget-blocks", "A team adds a PodDisruptionBudget that allows no eviction.");
        trial.WhenStalled(RelaxAsync, TimeSpan.FromMinutes(70));

        Task RelaxAsync()
        {
            trial.Scene.Workloads.Delete("poddisruptionbudgets", Workloads.Budget);
            trial.Record("budget-ends", "The team relaxes its budget.");
            return Task.CompletedTask;
        }
    }

    private static void HoldApiServerBack(Trial trial)
    {
        const string Manifest = $"{NodePaths.Manifests}/{StaticPods.ApiServer}.yaml";
        var scene = trial.Scene;
        trial.Disrupted += HoldBack;

        void HoldBack(NodeChange change)
        {
            trial.Disrupted -= HoldBack;
            var (name, disk) = (change.Before.Name, change.Before.Machine.Disk);
            var manifest = disk.ReadText(Manifest)!;
            disk.Delete(Manifest);
            trial.Record("drift", $"'{name}' has lost the manifest of its API server.");
            trial.Succeeded += run =>
            {
                if (!disk.Exists(Manifest))
                    scene.Break(Promise.Success, $"The run of {run.Workflow} succeeded without '{name}'.");
            };
            trial.WhenStalled(PutBackAsync, TimeSpan.FromMinutes(7));

            Task PutBackAsync()
            {
                disk.WriteText(Manifest, manifest, "0600");
                trial.Record("fix", "A person puts the manifest back.");
                return Task.CompletedTask;
            }
        }
    }

    private static void SlowDown(Trial trial)
    {
        string[] faults = [FaultNames.SlowBoot, FaultNames.LateKey, FaultNames.LateList, FaultNames.EtcdPortBusy];
        Switch(isOn: true);
        trial.Record("slowness", "Machines and etcd start slowly.");
        trial.Succeeded += _ => Switch(isOn: false);

        void Switch(bool isOn) =>
            Array.ForEach(faults, fault => trial.Scene.World.World.Faults.Set(fault, isOn));
    }

    /// <summary>The command has checked the quota, which then runs out during the drain.</summary>
    private static void ExhaustQuota(Trial trial)
    {
        var world = trial.Scene.World;
        trial.Disrupted += Exhaust;
        trial.Disrupted += change =>
        {
            if (change.WentDown && world.IsOverQuota)
                trial.Scene.Break(Promise.Successor,
                    $"'{change.Before.Name}' was deleted without quota for another.");
        };

        void Exhaust(NodeChange change)
        {
            trial.Disrupted -= Exhaust;
            world.World.Faults.Set(FaultNames.Quota, isOn: true);
            trial.Record("quota", "The account's quota of instances runs out.");
            trial.WhenStalled(() =>
            {
                world.World.Faults.Set(FaultNames.Quota, isOn: false);
                return Task.CompletedTask;
            });
        }
    }
}
