using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Steps;
using static Masterplan.Operations.Runs.Incidents.Way;

namespace Masterplan.Operations.Runs.Incidents;

/// <summary>The advice for machines, and for the programs on them.</summary>
internal sealed partial class Adviser
{
    private static Work RepairUnit => new(Remedy.UnitFailed, "Repair the unit or static pod that the message names.");

    private static Work MakeRoom => new(Remedy.DiskFull, "If a node's disk is full, make room on it.");

    private static Work Start(string node) => new(Remedy.MachineStopped, $"Start the instance of '{node}' in Exoscale's portal.");

    private static Work Restart(string node) => new(Remedy.MachineHangs, $"Restart the instance of '{node}' in Exoscale's portal.");

    /// <summary>Masters are called CLUSTER-master-NUMBER. Without a known cluster, the node's name has to do.</summary>
    private bool IsMaster(string node) =>
        node.Split('-') is [.. var prefix, "master", _] && (string.IsNullOrEmpty(cluster) || string.Join('-', prefix) == cluster);

    /// <summary>The subject of an incident may also be its cluster.</summary>
    private string NodeOr(string? subject) => subject?.StartsWith($"{_name}-", StringComparison.Ordinal) == true ? subject : "NODE";

    private Note LogIn(string? node) => new($"{new Hint("ssh", _name, NodeOr(node))} logs in to the node.");

    private Run Replace(string lead, string master) =>
        new(Remedy.MasterLost, lead, new Hint(WorkflowIds.MasterReplace, _name, master), Retry);

    private Run Recover(string lead) => new(Remedy.MostMastersLost, lead, new Hint("recover", _name));

    private Run Compact(string lead) => new(Remedy.EtcdFull, lead, new Hint("compact", _name), Retry);

    private Way[] IfLost(string node)
    {
        if (IsMaster(node))
            return IfMasterIsLost(node);

        return
        [
            new Work(Remedy.WorkerLost, "If it is lost, stop it there, detach its volumes, and delete it."),
            new Run(Remedy.WorkerLost, "To build it again,", Cancel, Bootstrap),
        ];
    }

    /// <summary>A replacement launches the masters that are deleted too, and waits for all others.</summary>
    private Way[] IfMasterIsLost(string master) =>
    [
        Replace("If it is lost, but most masters work,", master),
        new Work(Remedy.TwoMastersLost, "If two of five are lost, delete their instances before that."),
        Recover("If half of them or more are lost,"),
    ];

    private Advice Deleted(string node)
    {
        if (IsMaster(node))
            return new(Replace("To replace the master,", node), Recover("If the other masters have no quorum,"));

        return Rebuild("To build the worker again,");
    }

    private Advice Rebuild(string lead) =>
        new(new Run(Remedy.Always, lead, Cancel, Bootstrap), new Note("Then repeat the command.")) { EndsRun = true };

    private Advice Unreachable(string node) => new(
    [
        new Note($"Check that `operatorCidrs` allow this host. {new Hint("doctor", _name)} tries the way to each node."),
        new Work(Remedy.MachineStopped, $"Start the instance of '{node}' if it is stopped."),
        new Work(Remedy.MachineHangs, "Restart it if it hangs."),
        .. IfLost(node),
    ]);

    private Advice BastionFails(string sentence) => new(new Note(sentence), CorrectSpec("To change access.bastion, correct the spec and"));

    private Advice NotReady(string node) => new(
        RepairUnit,
        new Note($"{new Hint("logs", _name, node, "UNIT")} shows more."),
        new Run(Remedy.FilesDiffer, "To restore its files,", Cancel, Bootstrap));

    private Advice BusyPort(string node) => new(
        new Work(Remedy.UnitFailed, "End the process that holds the port."),
        LogIn(node),
        new Note("A server then continues the run by itself, and without one you retry it."));

    private Advice ControlPlane() => new(
    [
        new Note($"{Status} shows the etcd members and API servers."),
        new Work(Remedy.UnitFailed, "Start the member or API server that is down."),
        new Work(Remedy.MachineStopped, "Start a master that is stopped."),
        new Work(Remedy.MachineHangs, "Restart one that hangs."),
        .. IfMasterIsLost("MASTER"),
    ]);

    private Advice NeverAnswered() => new(
        new Note($"{new Hint("support-bundle", _name)} saves the evidence."),
        new Work(Remedy.MachineStopped, "Start the instance if it is stopped."),
        new Work(Remedy.MachineHangs, "Restart it if it hangs."),
        new Work(IsMaster(incident.Subject ?? "") ? Remedy.MasterLost : Remedy.WorkerLost, "For a new instance, delete this one."),
        CorrectSpec("If the spec is wrong, correct it and"));

    private Advice UnfitImage() =>
        new(CorrectSpec("Set another operatingSystem.version in the spec, and")) { SkipText = "A skip continues with this image." };

    private Advice MissedStage() =>
        new(new Note($"Cancel this run. {Status} then names the command that continues the rotation."), CancelRun) { EndsRun = true };
}
