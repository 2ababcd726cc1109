using Masterplan.Activities.Nodes.Connections;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>sysctl and modprobe. Changed values are files below /run, which a reboot empties.</summary>
internal sealed class KernelCommands(SimulatedMachine machine)
{
    private const string Values = "/run/sysctl";
    private const string Files = "/etc/sysctl.d";
    private const string Forwarding = "net.ipv4.ip_forward";
    private const string Interfaces = "net.ipv4.conf.";

    private static readonly string[] Groups = ["abi", "debug", "dev", "fs", "kernel", "net", "user", "vm"];

    /// <summary>A kernel has a thousand sysctls and more modules. Other plausible names pass, unless they contain this.</summary>
    private static readonly string[] Missing = ["no_such", "no-such"];

    public CommandResult Sysctl(Invocation invocation) => invocation.Arguments.Where(word => word != "-q").ToArray() switch
    {
        ["-n", var name] => Exists(name) ? Ok($"{ValueOf(name)}\n") : Unknown(name),
        ["-w", _, ..] => SetAll(invocation.Operands),
        ["-p", var file] when machine.Disk.IsFile(file) => SetAll(LinesOf(file)),
        ["--system"] => ApplyFiles(),
        [var assignment] when assignment.Contains('=') => Set(assignment),
        [var name] => Exists(name) ? Ok($"{name} = {ValueOf(name)}\n") : Unknown(name),
        _ => Fail(1, $"sysctl: a simulated node does not know '{string.Join(' ', invocation.Arguments)}'"),
    };

    /// <summary>An interface follows ip_forward until it gets a value of its own.</summary>
    internal string ValueOf(string name) =>
        machine.Disk.ReadText($"{Values}/{Uri.EscapeDataString(name)}") ?? (IsForwardingOfInterface(name) ? ValueOf(Forwarding) : "0");

    /// <summary>Does the work of systemd-sysctl, once for each boot.</summary>
    internal void Boot()
    {
        if (!machine.Disk.IsFile($"{Values}/{Forwarding}"))
            ApplyFiles();
    }

    /// <summary>Answers as `grep -H` does for files and folders below /proc/sys.</summary>
    internal CommandResult Grep(IEnumerable<string> paths)
    {
        const string Root = "/proc/sys/";
        var changed = ChangedNames();
        var lines =
            from path in paths
            let asked = SwapSeparators(path[Root.Length..])
            from name in changed.Where(name => name.StartsWith($"{asked}.", StringComparison.Ordinal)).DefaultIfEmpty(asked)
            where Exists(name)
            select $"{Root}{SwapSeparators(name)}:{ValueOf(name)}\n";
        return Ok(string.Concat(lines));

        static string SwapSeparators(string name) => string.Join('/', name.Split('.').Select(part => part.Replace('/', '.')));
    }

    public static CommandResult Modprobe(Invocation invocation) => invocation.Operands.FirstOrDefault(IsMissing) is { } module
        ? Fail(1, $"modprobe: FATAL: Module {module} not found in directory /lib/modules/6.12.111-flatcar")
        : Ok();

    private static bool IsMissing(string name) => Missing.Any(word => name.Contains(word, StringComparison.Ordinal));

    private static bool Exists(string name) => Groups.Contains(name.Split('.')[0]) && !IsMissing(name);

    private static CommandResult Unknown(string name) =>
        Fail(1, $"sysctl: cannot stat /proc/sys/{name.Replace('.', '/')}: No such file or directory");

    private static bool IsForwardingOfInterface(string name) =>
        name.StartsWith(Interfaces, StringComparison.Ordinal) && name.EndsWith(".forwarding", StringComparison.Ordinal);

    private List<string> ChangedNames() => [.. NamesIn(Values).Select(name => Uri.UnescapeDataString(name))];

    private List<string> NamesIn(string folder) =>
        machine.Disk.IsFolder(folder) ? [.. machine.Disk.List(folder).Order(StringComparer.Ordinal)] : [];

    private IEnumerable<string> LinesOf(string file) =>
        (machine.Disk.ReadText(file) ?? "").Split('\n').Where(line => line is [not ('#' or ';'), ..]);

    private CommandResult ApplyFiles() => SetAll(NamesIn(Files).SelectMany(name => LinesOf($"{Files}/{name}")));

    private CommandResult SetAll(IEnumerable<string> assignments) =>
        assignments.Select(Set).ToList().Find(result => !result.Succeeded) ?? Ok();

    private CommandResult Set(string assignment)
    {
        if (assignment.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var value])
            return Fail(1, $"sysctl: invalid syntax: {assignment}");
        if (!Exists(name))
            return Unknown(name);

        if (name == $"{Interfaces}all.forwarding")
            name = Forwarding;
        if (name == Forwarding && value != ValueOf(name))
        {
            foreach (var overruled in ChangedNames().Where(IsForwardingOfInterface))
                machine.Disk.Delete($"{Values}/{Uri.EscapeDataString(overruled)}");
        }

        var words = value.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var isVector = words.All(word => word.All(char.IsAsciiDigit));
        machine.Disk.WriteText($"{Values}/{Uri.EscapeDataString(name)}", isVector ? string.Join('\t', words) : value);
        return Ok();
    }
}
