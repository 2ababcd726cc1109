using System.Text.RegularExpressions;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Setup;

namespace Masterplan.Simulator.Actors;

/// <summary>
/// All that the operator knows: the output of Masterplan, and their own earlier attempts.
/// It has no access to the simulated world.
/// </summary>
internal sealed class Knowledge(Terminal terminal)
{
    private HashSet<string> _earlierFaults = [];

    public ClusterStatus? Status { get; private set; }

    /// <summary>The nodes without a machine that answers.</summary>
    public List<ClusterNode> Silent { get; } = [];

    /// <summary>A machine that stays silent after its restart counts as lost.</summary>
    public HashSet<string> Restarted { get; } = [];

    public IEnumerable<Condition> Faults =>
        Conditions.Where(one => one is { IsFalse: true, HarmsHealth: true });

    public bool HasBadUpdate => Faults
        .Where(fault => fault.Part == "pod-network")
        .Any(fault => HasFailedUpdate || (Offers(fault, Remedy.UpdateIsBad) && IsOld(fault)));

    private bool HasFailedUpdate => Conditions.Any(one => one.IsFalse && Offers(one, Remedy.UpdateIsSound));

    private IReadOnlyList<Condition> Conditions => Status?.Conditions ?? [];

    public static bool Mentions(string message, string word) =>
        Regex.IsMatch(message, $@"\b{Regex.Escape(word)}\b", RegexOptions.IgnoreCase);

    public void EndVisit() => _earlierFaults = [.. Faults.Select(fault => fault.Key)];

    public async Task LookAsync()
    {
        Status = await terminal.StatusAsync();
        Silent.Clear();
        foreach (var node in Status?.Nodes ?? [])
        {
            if (await IsSilentAsync(node))
                Silent.Add(node);
        }

        Restarted.IntersectWith(Silent.Select(node => node.Name));
    }

    /// <summary>The message is that of the problem to which the remedy belongs.</summary>
    public bool Applies(Remedy remedy, string message) => remedy.When switch
    {
        Remedy.Always or Remedy.SpecIsWrong => true,
        Remedy.MachineStopped or Remedy.MachineHangs => Machines(remedy.When).Count > 0,
        Remedy.UnitFailed when remedy.ByHand is not null => StoppedUnits().Any(),
        Remedy.UnitFailed => Faults.Any(fault => Offers(fault, remedy) && !IsOld(fault)),
        Remedy.StillFails => Faults.Any(fault => Offers(fault, remedy) && IsOld(fault)),
        Remedy.FilesDiffer =>
            Faults.Any(fault => fault.IsFinding && Offers(fault, remedy.When) && IsOld(fault)),
        Remedy.DiskFull or Remedy.AddressChanged => Faults.Any(fault => Offers(fault, remedy.When)),
        Remedy.LeaseIsStuck or Remedy.WorkersAreClosed or Remedy.HeldTwice => Faults.Any(fault => Offers(fault, remedy.When)),
        Remedy.ConversionFails or Remedy.RouteIsTaken or Remedy.ClaimIsUnbound => Faults.Any(fault => Offers(fault, remedy.When)),
        Remedy.ObjectIsUnserved or Remedy.PolicyIsBroken => Faults.Any(fault => Offers(fault, remedy.When)),
        Remedy.ProgramMissing => MissingPrograms(message).Any(),
        Remedy.WorkerLost => Lost("worker").Count > 0,
        Remedy.MasterLost => Lost("master").Count > 0 && !HasLostMostMasters(),
        Remedy.TwoMastersLost => Lost("master").Count > 1 && !HasLostMostMasters(),
        Remedy.MostMastersLost => HasLostMostMasters(),
        Remedy.EtcdFull => Faults.Any(fault => fault.Key.Split('/') is ["etcd", _, "space"]),
        Remedy.BudgetBlocks => message.Contains("budget", StringComparison.OrdinalIgnoreCase),
        Remedy.PullRefused => Mentions(message, "ImagePullBackOff"),
        Remedy.WebhookDown => Mentions(message, "webhook"),
        Remedy.QuotaReached => Mentions(message, "quota"),
        Remedy.UpdateIsSound => !HasBadUpdate,
        Remedy.VersionIsUnwanted => BlamesVersion(),
        _ => false,
    };

    /// <summary>The status has no verdict on a machine that is not built, so both cases are tried.</summary>
    public List<string> Machines(string when) =>
    [
        .. from node in Silent
           where node.Address is not null && !Restarted.Contains(node.Name)
           where MachineOf(node) is not { } machine || Offers(machine, when)
           select node.Name,
    ];

    public List<string> Lost(string role) =>
    [
        .. from node in Silent
           where node.Role == role && (Restarted.Contains(node.Name) || IsDeleted(node))
           select node.Name,
    ];

    public IEnumerable<(string Node, string Unit)> StoppedUnits() =>
        from fault in Faults
        from node in Status!.Nodes.Except(Silent)
        where fault.Node == node.Name || (fault.Node is null && Mentions(fault.Cause, node.Name))
        let unit = UnitOf(fault)
        where unit is not null && fault.Remedies.Count > 0
        select (node.Name, unit);

    public IEnumerable<(string Node, string Program)> MissingPrograms(string message) =>
    [
        .. from condition in Conditions
           where Offers(condition, Remedy.ProgramMissing)
           select (condition.Node!, condition.Key.Split('/')[1]),
        .. from named in Regex.Matches(message, @"The program (?<program>\S+) is missing on '(?<node>[^']+)'")
           select (named.Groups["node"].Value, named.Groups["program"].Value),
    ];

    private static string? UnitOf(Condition fault) => fault.Key.Split('/') switch
    {
        ["unit", var unit, _] => unit,
        ["etcd", "infra", _] => "infra-etcd",
        _ => null,
    };

    private static bool Offers(Condition condition, string when) =>
        condition.Remedies.Any(remedy => remedy.When == when);

    private static bool Offers(Condition condition, Remedy wanted) =>
        wanted.Commands is [var command, ..]
        && condition.Remedies.SelectMany(remedy => remedy.Commands).Any(command.SequenceEqual);

    private bool IsOld(Condition fault) => _earlierFaults.Contains(fault.Key);

    private Condition? MachineOf(ClusterNode node) =>
        Conditions.FirstOrDefault(condition => condition.Key == $"machine/{node.Name}");

    private bool IsDeleted(ClusterNode node) =>
        node.Address is null
        || MachineOf(node)?.Remedies is [{ When: Remedy.MasterLost or Remedy.WorkerLost }];

    private async Task<bool> IsSilentAsync(ClusterNode node)
    {
        if (MachineOf(node) is { } machine)
            return machine.IsFalse && !Offers(machine, Remedy.AddressChanged);
        if (node.IsReady || node.Address is null)
            return !node.IsReady;

        var login = await terminal.TypeAsync($"ssh {Status!.Cluster} {node.Name} -- true");
        return login.ExitCode != ExitCodes.Success;
    }

    /// <summary>A new machine without etcd's data is no help to the others.</summary>
    private bool HasLostMostMasters()
    {
        var masters = Status?.Nodes.Count(node =>
            node.Role == "master" && (MachineOf(node) is not null || Silent.Contains(node)));
        return masters > 0 && Lost("master").Count * 2 >= masters;
    }

    /// <summary>A finished upgrade is blamed only for a fault that has outlasted a visit.</summary>
    private bool BlamesVersion() => Status?.Upgrade is { } upgrade && Faults
        .Where(fault => fault.Part is "kubelet" or "pod-network" or "check")
        .Where(fault => Silent.TrueForAll(node => node.Name != fault.Node))
        .Any(fault => upgrade.Phase != "upgraded" || IsOld(fault));
}
