using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>sysctl and modprobe. Changed values are files below /run, which a reboot empties.</summary>
public sealed class KernelCommands(SimulatedMachine machine)
{
    private const string Values = "/run/sysctl";

    private static readonly string[] Groups = ["abi", "debug", "dev", "fs", "kernel", "net", "user", "vm"];

    /// <summary>A kernel has a thousand sysctls and more modules. Other plausible names pass, unless they contain this.</summary>
    private static readonly string[] Missing = ["no_such", "no-such"];

    public CommandResult Sysctl(Invocation invocation) => invocation.Arguments switch
    {
        ["-n", var name] => Exists(name) ? Ok($"{machine.Disk.ReadText($"{Values}/{name}") ?? "0"}\n") : Unknown(name),
        ["-q", "-w", var assignment] => Set(assignment),
        ["-q", "-p", var file] when machine.Disk.ReadText(file) is { } text =>
            text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Set).ToList().Find(result => !result.Succeeded) ?? Ok(),
        _ => Fail(1, $"sysctl: a simulated node does not know '{string.Join(' ', invocation.Arguments)}'"),
    };

    public static CommandResult Modprobe(Invocation invocation) => invocation.Operands.FirstOrDefault(IsMissing) is { } module
        ? Fail(1, $"modprobe: FATAL: Module {module} not found in directory /lib/modules/6.12.111-flatcar")
        : Ok();

    private static bool IsMissing(string name) => Missing.Any(word => name.Contains(word, StringComparison.Ordinal));

    private static bool Exists(string name) => Groups.Contains(name.Split('.')[0]) && !IsMissing(name);

    private static CommandResult Unknown(string name) =>
        Fail(1, $"sysctl: cannot stat /proc/sys/{name.Replace('.', '/')}: No such file or directory");

    private CommandResult Set(string assignment)
    {
        if (assignment.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var value])
            return Fail(1, $"sysctl: invalid syntax: {assignment}");
        if (!Exists(name))
            return Unknown(name);
        machine.Disk.WriteText($"{Values}/{name}", value);
        return Ok();
    }
}
