using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Programs;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>The programs of a machine's image. A missing one stays missing until it is restored.</summary>
internal sealed class InstalledPrograms(SimulatedMachine machine)
{
    private const string Folder = "/var/lib/missing-programs";

    private static readonly string[] Places = ["/bin", "/sbin", "/usr/bin", "/usr/sbin"];

    /// <summary>Every command of every machine asks for this, so the disk is read only after a change.</summary>
    private string[]? _missing;

    public IReadOnlyList<string> Missing => _missing ??= machine.Disk.IsFolder(Folder) ? [.. machine.Disk.List(Folder)] : [];

    public bool Lacks(string program) => Missing.Contains(program);

    public void Remove(string program)
    {
        machine.Disk.WriteText($"{Folder}/{program}", "");
        _missing = null;
    }

    public void Restore(string program)
    {
        machine.Disk.Delete($"{Folder}/{program}");
        _missing = null;
        machine.Network.Cluster?.Kubelets.GetValueOrDefault(machine.Name)?.Resume();
    }

    /// <summary>The answer of sudo or timeout if a command cannot start. Null if it can.</summary>
    internal CommandResult? Refuse(string program)
    {
        if (Lacks("sudo"))
            return Fail(127, "bash: line 1: sudo: command not found");
        if (Lacks("timeout"))
            return Fail(1, "sudo: timeout: command not found");
        return Lacks(Path.GetFileName(program))
            ? Fail(127, $"timeout: failed to run command '{program}': No such file or directory")
            : null;
    }

    /// <summary>Answers trial.sh, and the commands that remove or restore a program. Null for all others.</summary>
    internal CommandResult? Run(string[] argv)
    {
        switch (argv)
        {
            case ["bash", "-s", ProgramTrial.Name, .. var trials]:
                var missing = trials.Chunk(3).Select(trial => trial[0]).Where(name => Lacks(Path.GetFileName(name)));
                return Ok(string.Join('\n', missing.Select(LineOf).Append(ProgramTrial.End)));
            case ["mount", "--bind", "/dev/null", var path] when Places.Contains(Path.GetDirectoryName(path)):
                Remove(Path.GetFileName(path));
                return Ok();
            case ["umount", var path] when Lacks(Path.GetFileName(path)):
                Restore(Path.GetFileName(path));
                return Ok();
            default:
                return null;
        }
    }

    /// <summary>As the scripts report it.</summary>
    internal static string LineOf(string program) => $"{ProgramFault.Key} {program} missing";
}
