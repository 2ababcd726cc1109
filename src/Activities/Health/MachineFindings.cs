using Masterplan.Activities.Cloud;
using Masterplan.Activities.Notifications;
using Masterplan.Activities.Records.Claims;

namespace Masterplan.Activities.Health;

/// <summary>Explains outages by the state of the machines, and finds machines that nobody needs.</summary>
internal static class MachineFindings
{
    /// <summary>Only members count for the quorum. A growing cluster has masters that have not joined yet.</summary>
    public static IEnumerable<Finding> OfOutage(
        ClusterPlan plan, IReadOnlyList<string> members, Outage outage, IReadOnlyList<ActiveRun> runs)
    {
        var lost = outage.LostMasters;
        var isRestoring = runs.Any(run => run is { Workflow: WorkflowIds.Restore, Pace: RunPace.Halted });
        var lostMembers = members.Count(lost.Contains);
        var hasLostQuorum = !outage.IsApiReady && lostMembers > 0 && lostMembers * 2 >= members.Count;
        var needsRestore = hasLostQuorum || (isRestoring && lost.Count > 0);
        if (needsRestore)
            yield return LostMasters(plan, outage, hasLostQuorum, isRestoring);

        var absent = outage.Absent.Where(machine => !(needsRestore && machine is { IsMaster: true, IsDeleted: true }));
        foreach (var machine in absent.Where(machine => !IsBeingChanged(machine.Node.Name)))
            yield return Absent(plan.Name, machine);
        foreach (var master in outage.HangingMasters.Where(master => !needsRestore && !IsBeingChanged(master)))
            yield return Hanging(plan.Name, master, isAlone: lost.Count == 1);

        bool IsBeingChanged(string node) => runs.Any(run => run.Pace != RunPace.Halted && run.IsAt(node) && !run.IsQuiet);
    }

    /// <summary>A cancelled run may leave masters without a machine, or with one that has no data.</summary>
    public static IEnumerable<Finding> Unreplaced(
        string cluster, IReadOnlyList<string> masters, IReadOnlyList<ActiveRun> runs)
    {
        if (masters.Count == 0 || runs.Any(MayReplace))
            return [];

        var command = $"recover {cluster}";
        var names = string.Join(" and ", masters.Select(name => $"'{name}'"));
        var text = $"A run has left {names} out of service. Run `masterplan {command}`.";
        var remedy = Remedy.Run(Remedy.Always, command);
        return [new("unreplaced", "A master is out of service", text, [remedy]) { IsOfFailedNode = true }];

        bool MayReplace(ActiveRun run) => run.Footprint.Reach switch
        {
            Reach.Alone or Reach.Final => true,
            Reach.Disruptive => !run.IsQuiet || masters.Any(run.IsAt),
            _ => false,
        };
    }

    /// <summary>A removal of masters deletes their machines after it has changed the spec.</summary>
    public static IEnumerable<Finding> Surplus(ClusterPlan plan, IEnumerable<LedgerEntry> held)
    {
        var command = $"master-remove {plan.Name} --masters {plan.Masters.Count}";
        return
            from entry in held
            where entry is { Kind: ResourceKinds.Instance, IsMade: true } && plan.FindNode(entry.Name) is null
            where entry.Name.StartsWith($"{plan.Name}-master-", StringComparison.Ordinal)
            let text = $"Instance '{entry.Name}' has left the spec, but still costs money and holds the cluster's keys. "
                + $"`masterplan {command}` deletes it."
            select new Finding(
                $"surplus/{entry.Name}", "A removed master still exists", text, [Remedy.Run(Remedy.Always, command)]);
    }

    private static Finding LostMasters(ClusterPlan plan, Outage outage, bool hasLostQuorum, bool isRestoring)
    {
        var names = string.Join(" and ", outage.LostMasters.Select(name => $"'{name}'"));
        var cause = hasLostQuorum ? $"etcd has no quorum without {names}." : $"The restore cannot continue without {names}.";
        if (outage.HangingMasters.Count == plan.Masters.Count)
            cause = "No master answers, although their instances run. Check first that `operatorCidrs` allow this host.";
        if (isRestoring)
        {
            var advice = "Start or restart the instances in Exoscale's portal. "
                + $"If they are lost, delete them there and run `masterplan restore {plan.Name}`.";
            var ways = Remedy.OfLostMasters(plan.Name, hasLostQuorum ? Remedy.MostMastersLost : Remedy.MasterLost);
            return new("quorum", "Too many masters are away", $"{cause} {advice}", ways) { IsOfFailedNode = true };
        }

        // Without a node that answers, a recovery cannot rule out a fault of this host's network.
        List<Remedy> remedies = [.. Remedy.OfLostQuorum(plan.Name)];
        if (outage.LostMasters.Count == plan.Masters.Count)
            remedies.Insert(2, Remedy.DeleteMachine(Remedy.MostMastersLost));

        var text = $"{cause} `masterplan recover {plan.Name}` starts or replaces them, and keeps the newest data.";
        return new("quorum", "Too many masters are away", text, remedies) { IsOfFailedNode = true };
    }

    private static Finding Hanging(string cluster, string master, bool isAlone)
    {
        var command = $"master-replace {cluster} {master}";
        var text = $"The instance of '{master}' runs, but does not answer. Restart it in Exoscale's portal. ";
        List<Remedy> remedies = [Remedy.RestartMachine, Remedy.Run(Remedy.MasterLost, command)];
        if (isAlone)
        {
            text += $"If it is lost, run `masterplan {command}`. `masterplan recover {cluster}` tries both.";
        }
        else
        {
            text += $"If both masters that are away are lost, delete them there and run `masterplan {command}`.";
            remedies.Insert(1, Remedy.DeleteLostMasters);
        }

        return new($"machine/{master}", "A master does not answer", text, remedies) { IsOfFailedNode = true };
    }

    private static Finding Absent(string cluster, AbsentMachine machine)
    {
        var name = machine.Node.Name;
        var (advice, remedy) = ("Start it in Exoscale's portal.", Remedy.StartMachine);
        if (machine.IsDeleted)
        {
            var (cause, command) = machine.IsMaster
                ? (Remedy.MasterLost, $"master-replace {cluster} {name}")
                : (Remedy.WorkerLost, $"bootstrap {cluster}");
            (advice, remedy) = ($"`masterplan {command}` replaces it.", Remedy.Run(cause, command));
            if (machine.IsMaster)
                advice += $" So does `masterplan recover {cluster}`.";
        }

        return new($"machine/{name}", "A machine does not run", $"{machine} {advice}", [remedy]) { IsOfFailedNode = true };
    }
}
