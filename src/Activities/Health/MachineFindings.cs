using Masterplan.Activities.Cloud;
using Masterplan.Activities.Notifications;

namespace Masterplan.Activities.Health;

/// <summary>Explains outages by the state of the machines, and finds machines that nobody needs.</summary>
internal static class MachineFindings
{
    /// <summary>The silent masters are those that do not answer over SSH.</summary>
    public static IEnumerable<Finding> OfOutage(
        ClusterPlan plan, IReadOnlyList<AbsentMachine> absent, IReadOnlyList<string> silent, bool isApiReady)
    {
        var lost = silent.Union(absent.Where(IsMaster).Select(machine => machine.Node.Name)).Order().ToList();

        // If all are silent and run, the fault may be between this host and them.
        var isKnown = lost.Count < plan.Masters.Count || absent.Any(IsMaster);
        var hasLostQuorum = !isApiReady && isKnown && lost.Count * 2 >= plan.Masters.Count;
        if (hasLostQuorum)
            yield return LostQuorum(plan, lost);
        foreach (var machine in absent.Where(machine => !(hasLostQuorum && IsMaster(machine) && machine.IsDeleted)))
            yield return Absent(plan.Name, machine);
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

    private static bool IsMaster(AbsentMachine machine) => machine.Node.Role == NodeRole.Master;

    private static Finding LostQuorum(ClusterPlan plan, List<string> lost)
    {
        var text = $"etcd has no quorum without {string.Join(" and ", lost.Select(name => $"'{name}'"))}. "
            + $"Start or restart them in Exoscale's portal. If they are lost, run `masterplan restore {plan.Name}`.";
        Remedy[] remedies = [Remedy.StartMachine, Remedy.RestartMachine, Remedy.Run(Remedy.MostMastersLost, $"restore {plan.Name}")];
        return new("quorum", "Too many masters are away", text, remedies) { IsOfFailedNode = true };
    }

    private static Finding Absent(string cluster, AbsentMachine machine)
    {
        var name = machine.Node.Name;
        var (advice, remedy) = ("Start it in Exoscale's portal.", Remedy.StartMachine);
        if (machine.IsDeleted)
        {
            var (cause, command) = IsMaster(machine)
                ? (Remedy.MasterLost, $"master-replace {cluster} {name}")
                : (Remedy.WorkerLost, $"bootstrap {cluster}");
            (advice, remedy) = ($"`masterplan {command}` replaces it.", Remedy.Run(cause, command));
        }

        return new($"machine/{name}", "A machine does not run", $"{machine} {advice}", [remedy]) { IsOfFailedNode = true };
    }
}
