using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Notifications;
using Masterplan.Activities.Specs;
using Masterplan.Host.Clusters.Notifications;
using Masterplan.Host.Clusters.Status;
using Masterplan.Host.Simulation.Checks;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Nodes.Commands;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Host.Simulation.Actors;

/// <summary>Reads `status` and the notifications, and does only what their remedies say.</summary>
internal sealed class Operator(Scene scene, Pacer pacer)
{
    private readonly Random _random = new(scene.History.Seed);
    private bool _hasVisited;

    public DateTimeOffset? NextVisit { get; private set; }

    private HashSet<string> CuttingVersions => scene.World.World.VersionsThatCutOffPods;

    /// <summary>
    /// The first visit is after 20 minutes to 10 hours, and later ones are 4 to 24 hours apart.
    /// </summary>
    public DateTimeOffset Expect() => NextVisit ??= scene.Now + TimeUntilVisit();

    public void Dismiss() => (NextVisit, _hasVisited) = (null, false);

    public async Task VisitAsync()
    {
        (NextVisit, _hasVisited) = (null, true);
        var status = await scene.Terminal.StatusAsync();
        foreach (var approval in status?.Approvals ?? [])
            await TypeAsync(["approvals", _random.Chance(0.7) ? "approve" : "reject", approval.Id]);
        var advice = status?.Advice ?? [];
        if (HasBadUpdate() && advice.SelectMany(one => one.Remedies).Any(remedy => remedy.When == Remedy.UpdateIsSound))
        {
            await PinAnotherVersionAsync(advice);
            return;
        }

        var notices = scene.Internet.OpenProblems
            .Where(notice => notice.Run is null || advice.All(one => one.Run != notice.Run))
            .ToLookup(IsAboutNode, notice => notice.Remedies ?? []);
        // The problem of a node comes first, since a run may be suspended because of it.
        var problems = notices[true].Concat(advice.Select(one => one.Remedies)).Concat(notices[false]);
        foreach (var remedies in problems)
            await FollowAsync(remedies);
        // The last line of a cancelled run says that the same command starts a new one.
        var differences = scene.IsEnding ? Differences.Billed(scene) : Differences.FromSpec(scene);
        if (scene.Insisted is { } command && scene.Runs.Active.Count == 0 && differences.Any())
            await TypeAsync(status is null || scene.IsEnding ? command : ["bootstrap", scene.Name]);
    }

    private static bool IsAboutNode(NoticeLine notice) =>
        notice.Cause!.StartsWith("repair/", StringComparison.Ordinal);

    private TimeSpan TimeUntilVisit() => _hasVisited ? _random.Minutes(240, 1440) : _random.Minutes(20, 600);

    /// <summary>
    /// Does all work by hand that applies, then the commands of the first remedy that applies.
    /// </summary>
    private async Task FollowAsync(IReadOnlyList<Remedy> remedies)
    {
        foreach (var remedy in remedies.Where(remedy => remedy.ByHand is not null && Applies(remedy.When)))
        {
            scene.Story.Add("operator", $"The operator follows a remedy: {remedy.ByHand}");
            await FixAsync(remedy.When);
            await pacer.StayAsync(TimeSpan.FromMinutes(3));
        }

        var first = remedies.FirstOrDefault(remedy => remedy.ByHand is null && Applies(remedy.When));
        foreach (var command in first?.Commands ?? [])
            await TypeAsync([.. command.Select(Fill)]);
    }

    private bool HasBadUpdate() => Nodes(node => CuttingVersions.Contains(new FlatcarUpdates(node.Machine.Disk).AfterReboot)).Any();

    /// <summary>This advice is only in the text, because a person has to choose the version.</summary>
    private async Task PinAnotherVersionAsync(IEnumerable<StatusAdvice> advice)
    {
        foreach (var run in advice.Select(one => one.Run).OfType<string>())
            await TypeAsync(["runs", "cancel", run]);

        var spec = CorrectedSpec();
        var pinned = spec with { OperatingSystem = spec.OperatingSystem with { Pinned = true } };
        await TypeAsync(["bootstrap", scene.Name, "--spec", scene.Terminal.Write(pinned, "pinned.yaml")]);
        await TypeAsync(["maintenance", scene.Name, "--now"]);
    }

    private async Task TypeAsync(IReadOnlyList<string> command)
    {
        if (!scene.Host.IsRunning)
            return;
        var typed = await scene.Terminal.TypeAsync(command);
        var refusal = typed.ExitCode == 0 ? "" : $": {typed.Refusal}";
        scene.Story.Add("operator", $"The operator runs {typed}{refusal}.");
        await pacer.FinishWorkAsync();
    }

    private IEnumerable<NodeState> Nodes(Func<NodeState, bool> select) => scene.World.Nodes().Where(select);

    /// <summary>They have no machine, or one that runs and does not answer.</summary>
    private List<string> Lost(IEnumerable<PlannedNode> planned)
    {
        var present = Nodes(node => node.IsUp || node.IsStopped).Select(node => node.Name);
        return [.. planned.Select(node => node.Name).Except(present)];
    }

    /// <summary>A new machine without etcd's data is no help to the others.</summary>
    private bool HasLostMostMasters()
    {
        var empty = Nodes(node => node is { IsUp: true, Etcds.Count: 0 } && !scene.Built.Contains(node.Id));
        var masters = scene.Plan.Masters.ExceptBy(empty.Select(node => node.Name), master => master.Name).ToList();
        return masters.Count > 0 && Lost(masters).Count * 2 >= masters.Count;
    }

    private static bool Hangs(NodeState node) => node is { IsUp: false, IsStopped: false };

    private static bool HasOtherAddress(NodeState node) =>
        node.Machine.Disk.ReadText($"{NodePaths.Manifests}/{StaticPods.Etcd}.yaml") is { } manifest
        && !manifest.Contains($"//{node.Machine.Address}:", StringComparison.Ordinal);

    private static bool HasFailedUnit(NodeState node) =>
        node.IsUp && node.Machine.Units.Get("kubelet").ActiveState == "inactive" && node.IsRegistered;

    private bool HasStoppedEtcd(NodeState node) =>
        node.IsReady
        && scene.IsMaster(node)
        && node.Machine.Units.Get(NodeUnits.InfraEtcd).ActiveState == "inactive";

    private bool HasUnwantedVersion()
    {
        var running = scene.World.Nodes().SelectMany(node => new[] { node.Kubelet, node.ApiServer });
        var unwanted = scene.Injuries.BadKubelets.Concat(scene.Internet.VersionsThatBreakShop).Concat(CuttingVersions);
        return running.Intersect(unwanted).Any();
    }

    private bool Applies(string when) => when switch
    {
        Remedy.Always => true,
        Remedy.MachineStopped => Nodes(node => node.IsStopped).Any(),
        Remedy.MachineHangs => Nodes(Hangs).Any(),
        Remedy.UnitFailed => Nodes(HasFailedUnit).Any() || Nodes(HasStoppedEtcd).Any(),
        Remedy.DiskFull => Nodes(node => node.Machine.IsDiskFull).Any(),
        Remedy.WorkerLost => Lost(scene.Plan.Workers).Count > 0,
        Remedy.MasterLost => Lost(scene.Plan.Masters).Count > 0 && !HasLostMostMasters(),
        Remedy.TwoMastersLost => Lost(scene.Plan.Masters).Count > 1 && !HasLostMostMasters(),
        Remedy.MostMastersLost => HasLostMostMasters(),
        Remedy.EtcdFull => scene.World.IsEtcdFull,
        Remedy.BudgetBlocks => scene.Workloads.HasStrictBudget || IsShortOfReplicas(),
        Remedy.WebhookDown => scene.Workloads.HasDeadWebhook || scene.Tenants.HasGate,
        Remedy.QuotaReached => scene.World.World.Faults.IsOn(FaultNames.Quota),
        Remedy.AddressChanged => Nodes(HasOtherAddress).Any(),
        Remedy.SpecIsWrong => true,
        Remedy.UpdateIsSound => !HasBadUpdate(),
        Remedy.VersionIsUnwanted => HasUnwantedVersion(),
        _ => false,
    };

    private bool IsShortOfReplicas()
    {
        var budget = scene.Workloads.Find("poddisruptionbudgets", "api");
        return budget?["status"]?["disruptionsAllowed"]?.ToString() == "0";
    }

    private async Task FixAsync(string when)
    {
        switch (when)
        {
            case Remedy.MachineStopped:
                foreach (var node in Nodes(node => node.IsStopped))
                    await scene.Portal.TryAsync(api => api.Instances.StartAsync(node.Id));
                break;
            case Remedy.MachineHangs:
                foreach (var node in Nodes(Hangs))
                    await scene.Portal.TryAsync(api => api.Instances.RebootAsync(node.Id));
                break;
            case Remedy.WorkerLost or Remedy.MasterLost or Remedy.TwoMastersLost or Remedy.MostMastersLost:
                foreach (var node in Nodes(node => Hangs(node) && scene.IsMaster(node) == (when != Remedy.WorkerLost)))
                    await DeleteAsync(node);
                break;
            case Remedy.UnitFailed:
                foreach (var node in Nodes(HasFailedUnit))
                    await node.Machine.Units.Start("kubelet", CancellationToken.None);
                foreach (var node in Nodes(HasStoppedEtcd))
                    await node.Machine.Units.Start(NodeUnits.InfraEtcd, CancellationToken.None);
                break;
            case Remedy.DiskFull:
                foreach (var node in scene.World.Nodes())
                    node.Machine.IsDiskFull = false;
                break;
            case Remedy.BudgetBlocks:
                var budget = scene.Workloads.HasStrictBudget ? Workloads.Budget : "api";
                scene.Workloads.Delete("poddisruptionbudgets", budget);
                break;
            case Remedy.WebhookDown:
                scene.Workloads.Delete(Workloads.Webhooks, Workloads.Webhook);
                scene.Workloads.Delete(Workloads.Webhooks, Tenants.Gate);
                break;
            case Remedy.QuotaReached:
                scene.World.World.Faults.Set(FaultNames.Quota, isOn: false);
                break;
        }
    }

    private async Task DeleteAsync(NodeState node)
    {
        if (scene.Plan.Spec.Protected)
            await scene.Portal.TryAsync(api => api.Instances.RemoveProtectionAsync(node.Id));
        await scene.Portal.TryAsync(api => api.Instances.StopAsync(node.Id));
        await pacer.StayAsync(TimeSpan.FromMinutes(1));
        await scene.Portal.TryAsync(async api =>
        {
            foreach (var volume in (await api.BlockStorage.ListAsync()).Where(volume => volume.Instance?.Id == node.Id))
                await api.BlockStorage.DetachAsync(volume.Id);
        });
        await pacer.StayAsync(TimeSpan.FromMinutes(1));
        await scene.Portal.TryAsync(api => api.Instances.DeleteAsync(node.Id));
    }

    private string Fill(string argument) => argument switch
    {
        "MASTER" => Lost(scene.Plan.Masters).FirstOrDefault(argument),
        "WORKER" => Lost(scene.Plan.Workers).FirstOrDefault(argument),
        "FILE" => scene.Terminal.Write(CorrectedSpec(), "corrected.yaml"),
        _ => argument,
    };

    private ClusterSpec CorrectedSpec()
    {
        var (spec, original) = (scene.Plan.Spec, scene.History.Spec);
        spec = spec with { Charts = [.. spec.Charts.Where(chart => chart.Name != Tenants.Release)] };
        spec = spec with { Workers = spec.Workers with { Sysctls = original.Workers.Sysctls } };
        return spec with { Kubernetes = spec.Kubernetes with { ApiServer = original.Kubernetes.ApiServer } };
    }
}
