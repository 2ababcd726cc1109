using Masterplan.Activities.Cloud;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;

[assembly: HealthRule(typeof(MachineRule), rank: 10)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Every machine runs and answers, and enough masters do for a quorum.</summary>
internal sealed class MachineRule : IHealthRule
{
    public SnapshotParts Needs => SnapshotParts.Nodes | SnapshotParts.Machines;

    public static string KeyOf(string node) => $"machine/{node}";

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        var lost = snapshot.Plan.Masters.Select(master => master.Name).Where(snapshot.IsLost).ToList();
        var moved = snapshot.Moved;
        var quorum = OfQuorum(snapshot, lost) ?? OfLastApiServer(snapshot, lost);
        if (quorum is not null)
            yield return quorum;

        foreach (var machine in snapshot.Absent)
        {
            var isCovered = machine is { IsMaster: true, IsDeleted: true };
            yield return Absent(snapshot, machine) with { ExplainedBy = isCovered ? quorum?.Key : null };
        }

        var present = snapshot.Built.Select(node => node.Name).Where(node => !snapshot.IsAbsent(node)).ToList();
        var isBlind = present.Count > 0 && present.TrueForAll(node => snapshot.FactsOf(node) is null);
        var ssh = isBlind ? WithoutSsh(snapshot, present[0]) : null;
        if (ssh is not null)
            yield return ssh with { ExplainedBy = quorum?.Key };

        foreach (var node in present)
        {
            if (moved.Find(machine => machine.Name == node) is { } machine)
                yield return Moved(snapshot, machine, moved);
            else if (snapshot.FactsOf(node) is not null)
                yield return Of(node).Holds();
            else if (lost.Contains(node))
                yield return Explained(HangingMaster(snapshot, node, isAlone: lost.Count == 1), quorum);
            else if (snapshot.IsSilent(node) && snapshot.Nodes.Value is not null)
                yield return Hanging(node, "A worker does not answer");
            else
                yield return Unread(snapshot, node) with { ExplainedBy = ssh?.Key };
        }
    }

    private static Condition Of(string node) => new(KeyOf(node), "machine", node) { Kind = ConditionKind.Machine };

    /// <summary>If the quorum is unknown, the master may only be out of this host's reach.</summary>
    private static Condition Explained(Condition master, Condition? quorum) =>
        master with { ExplainedBy = quorum?.Key, Loss = quorum is { IsUnknown: true } ? null : master.Loss };

    private static Condition? OfQuorum(ClusterSnapshot snapshot, List<string> lost)
    {
        var cluster = snapshot.Cluster;
        var isRestoring = snapshot.Runs
            .Where(run => run.Pace == RunPace.Halted)
            .Any(run => run.Does(Duties.RestoreData) && !run.Does(Duties.ReplaceLostMasters));
        var lostMembers = snapshot.Members.Count(lost.Contains);
        var hasLostQuorum = snapshot.Nodes.Value is null && lostMembers > 0 && lostMembers * 2 >= snapshot.Members.Count;
        if (!hasLostQuorum && !(isRestoring && lost.Count > 0))
            return null;

        var quorum = OfMasters(lost);
        var names = string.Join(" and ", lost.Select(name => $"'{name}'"));
        var cause = hasLostQuorum ? $"etcd has no quorum without {names}." : $"The restore cannot continue without {names}.";
        var areAllSilent = lost.Count == snapshot.Plan.Masters.Count && !lost.Exists(snapshot.IsAbsent);
        if (areAllSilent)
            cause = "No master answers, although no instance is known to be off. Check first that `operatorCidrs` allow this host.";

        // Without a node that answers, the fault may be in this host's network.
        if (areAllSilent && snapshot.Machines.Values.All(machine => machine.Value is null))
            return quorum.Unknown(cause).AdviseCommand($"doctor {cluster}", "tries the way to each node");

        quorum = quorum.Fails("Too many masters are away", cause);
        if (isRestoring)
        {
            HintedText advice = $"Start or restart the instances in Exoscale's portal. "
                + $"If they are lost, delete them there and run {new Hint("restore", cluster)}.";
            return quorum.Advise(advice, Remedy.OfLostMasters(cluster, hasLostQuorum ? Remedy.MostMastersLost : Remedy.MasterLost));
        }

        List<Remedy> remedies = [.. Remedy.OfLostQuorum(cluster)];
        if (lost.Count == snapshot.Plan.Masters.Count && !areAllSilent)
            remedies.Insert(2, Remedy.DeleteMachine(Remedy.MostMastersLost));

        return quorum.Advise($"{new Hint("recover", cluster)} starts or replaces them, and keeps the newest data.", remedies);
    }

    /// <summary>A removal stops the API servers of the masters that leave, and a replacement needs one.</summary>
    private static Condition? OfLastApiServer(ClusterSnapshot snapshot, List<string> lost)
    {
        var manifest = MachineFacts.ManifestOf(StaticPods.ApiServer);
        var survivors = snapshot.BuiltMasters.Except(lost).ToList();
        var haveNone = survivors.TrueForAll(master => snapshot.FactsOf(master)?.MissingFiles.Contains(manifest) == true);
        if (lost.Count == 0 || survivors.Count == 0 || !haveNone)
            return null;

        var names = string.Join(" and ", lost.Select(name => $"'{name}'"));
        var command = $"recover {snapshot.Cluster}";
        return OfMasters(lost)
            .Fails("No API server is left", $"The cluster has no API server without {names}.")
            .Advise(
                $"{Hint.Of(command)} starts or replaces what is away, and keeps the newest data.",
                Remedy.StartMachine,
                Remedy.RestartMachine,
                Remedy.Run(Remedy.MasterLost, command));
    }

    private static Condition OfMasters(List<string> lost) => new("quorum", "machine", lost is [var only] ? only : null)
    {
        Kind = ConditionKind.Machine,
        IsOfFailedNode = true,
        IsGrave = true,
        Nodes = lost,
    };

    private static Condition WithoutSsh(ClusterSnapshot snapshot, string first)
    {
        var ssh = new Condition("ssh", "ssh") { Kind = ConditionKind.Machine };
        if (snapshot.Machines.IsEmpty)
            return ssh.Unknown($"No machine was asked over SSH. {snapshot.Instances.Failure}".TrimEnd());

        var unread = Unread(snapshot, first);
        return ssh
            .Unknown($"No machine answers over SSH, so etcd, disks and traffic are unknown. {unread.Cause}")
            .Advise(unread.HintedAdvice, unread.Remedies);
    }

    private static Condition Unread(ClusterSnapshot snapshot, string node)
    {
        var cluster = snapshot.Cluster;
        var reason = snapshot.Machines.GetValueOrDefault(node).Failure ?? $"'{node}' was not asked yet.";
        HintedText advice = $"{new Hint("doctor", cluster)} tries the way to each node. "
            + $"{new Hint("bootstrap", cluster)} restores the firewall's rules.";
        var unread = Of(node).Unknown(reason).Advise(advice, Remedy.Run(Remedy.FilesDiffer, $"bootstrap {cluster}"));
        return unread.AdviseAlso("If the node is only slow, `kubectl top pods -A` shows its load.");
    }

    private static Condition Moved(ClusterSnapshot snapshot, MovedMachine machine, List<MovedMachine> all)
    {
        // A replacement needs an API server, and waits for each other master that still has an instance.
        var others = snapshot.Members.Where(member => member != machine.Name);
        var isAlone = snapshot.ApiServer is not null && !others.Any(snapshot.IsLost);
        var (command, effect) = MovedMachines.RemedyOf(snapshot.Cluster, isAlone ? snapshot.Members.Count : 0, all);
        Cause.OfNode loss = machine.HasLeftEtcd ? new Cause.MemberMoved(machine.Name) : new Cause.MachineMoved(machine.Name);
        return (Of(machine.Name) with { Loss = loss })
            .Fails("A machine has another address", $"{machine}")
            .AdviseCommand(command, effect, Remedy.AddressChanged);
    }

    /// <summary>The replacement of one master would wait for a member that has moved.</summary>
    private static string ReplacementOf(ClusterSnapshot snapshot, string master) =>
        snapshot.Moved.Exists(machine => machine.HasLeftEtcd)
            ? $"recover {snapshot.Cluster}"
            : $"master-replace {snapshot.Cluster} {master}";

    private static Condition Hanging(string node, string title) =>
        (Of(node) with { IsOfFailedNode = true, Loss = new Cause.MachineSilent(node) })
            .Fails(title, $"The instance of '{node}' does not answer.")
            .Advise("Restart it in Exoscale's portal.", Remedy.RestartMachine);

    /// <summary>Without the cloud's word, the machine may be merely powered off.</summary>
    private static Condition HangingMaster(ClusterSnapshot snapshot, string master, bool isAlone)
    {
        var hanging = Hanging(master, "A master does not answer");
        if (snapshot.Instances.Value is null)
            return hanging;

        var command = ReplacementOf(snapshot, master);
        var replace = Remedy.Run(Remedy.MasterLost, command);
        if (isAlone)
            return hanging.Advise($"{hanging.Advice} If it is lost, run {Hint.Of(command)}.", Remedy.RestartMachine, replace);

        HintedText advice = $"{hanging.Advice} If both masters that are away are lost, delete them there and run {Hint.Of(command)}.";
        return hanging.Advise(advice, Remedy.RestartMachine, Remedy.DeleteLostMasters, replace);
    }

    private static Cause.OfNode LossOf(ClusterSnapshot snapshot, AbsentMachine machine)
    {
        var name = machine.Node.Name;
        if (!machine.IsDeleted)
            return new Cause.MachineStopped(name);

        // A bootstrap launches a master again that has never had data.
        if (machine.IsMaster && !snapshot.Members.Contains(name))
            return new Cause.NotLaunched(name);

        var deleted = snapshot.Absent.Count(other => other.IsDeleted && snapshot.Members.Contains(other.Node.Name));
        var costsQuorum = machine.IsMaster && deleted * 2 >= snapshot.Members.Count;
        return costsQuorum ? new Cause.QuorumLost(name) : new Cause.MachineDeleted(name);
    }

    private static Condition Absent(ClusterSnapshot snapshot, AbsentMachine machine)
    {
        const string Start = "Start it in Exoscale's portal.";
        var (cluster, name) = (snapshot.Cluster, machine.Node.Name);
        var replace = ReplacementOf(snapshot, name);
        var absent = Of(name).Fails("A machine does not run", $"{machine}") with
        {
            IsOfFailedNode = true,
            Loss = LossOf(snapshot, machine),
        };

        // A replacement needs the quorum of the other masters.
        if (machine is { IsDeleted: false, IsMaster: true } && snapshot.Nodes.Value is not null)
        {
            HintedText advice = $"{Start} If it does not start, run {Hint.Of(replace)}.";
            return absent.Advise(advice, Remedy.StartMachine, Remedy.Run(Remedy.MasterLost, replace));
        }

        if (!machine.IsDeleted)
            return absent.Advise(Start, Remedy.StartMachine);
        if (machine.IsMaster)
            return absent.AdviseCommand(replace, "replaces it", Remedy.MasterLost);

        return absent.AdviseCommand($"bootstrap {cluster}", "replaces it", Remedy.WorkerLost);
    }
}
