using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Nodes.Processes;
using Masterplan.Rehearsal.Nodes.Units;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>
/// The units of systemd-run, for the programs of a drill, and for a socat that holds a port.
/// They end with the machine's power, or with the rehearsal.
/// </summary>
internal sealed partial class TransientUnits(SimulatedMachine machine)
{
    private static readonly string[] Properties = """
        After BindsTo CapabilityBoundingSet CPUWeight Description Environment ExecStartPre ExecStopPost InaccessiblePaths IOWeight
        KillSignal MemoryMax NetworkNamespacePath Nice NoNewPrivileges OOMScoreAdjust PrivateNetwork ProtectSystem ReadWritePaths
        RestrictAddressFamilies RuntimeDirectory RuntimeDirectoryMode StandardOutput Type
        """.Split([' ', '\n']);

    private readonly ConcurrentDictionary<string, string> _mounts = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Transient> _units = new(StringComparer.Ordinal);
    private readonly TransientTimers _timers = new(machine);

    public bool IsActive(string unit) => _units.ContainsKey(UnitManager.Full(unit));

    /// <summary>As systemd-tmpfiles does at a boot.</summary>
    public void Sweep()
    {
        foreach (var name in machine.Disk.List("/var/tmp").Where(name => name.StartsWith("systemd-private-", StringComparison.Ordinal)))
            machine.Disk.Delete($"/var/tmp/{name}");
    }

    public CommandResult Show(string[] arguments) => arguments switch
    {
        ["show", "--value", "--property=Description", var name] => Ok($"{Find(name)?["Description"] ?? UnitManager.Full(name)}\n"),
        ["show", "--value", "--property=MainPID", var name] => Ok($"{Find(name)?.Pid ?? 0}\n"),
        _ => Fail(1, "systemctl: a simulated node shows only the Description and the MainPID of a transient unit"),
    };

    public async Task<CommandResult> Run(Invocation invocation)
    {
        if (invocation.Arguments is not ["--quiet", "--collect", var named, .. var rest] || !rest.Contains("--"))
            return Fail(1, "systemd-run: a simulated node knows only 'systemd-run --quiet --collect --unit=NAME PROPERTIES -- COMMAND'");
        if (rest is [var option, "--", .. var later] && option.StartsWith(TransientTimers.Option, StringComparison.Ordinal))
            return _timers.Start(named["--unit=".Length..], option, later);

        var properties = rest.TakeWhile(word => word != "--").Select(word => word["--property=".Length..].Split('=', 2)).ToList();
        if (properties.Find(property => !Properties.Contains(property[0])) is { } unknown)
            return Fail(1, $"Unknown assignment: {unknown[0]}");

        var name = UnitManager.Full(named["--unit=".Length..]);
        var unit = new Transient(name, machine.NextPid(), properties.ToDictionary(property => property[0], property => property[1]));
        if (unit["BindsTo"] is { } needed && !IsActive(needed))
            return Fail(1, $"Failed to start transient service unit: Unit {needed} not found.");
        if (!_units.TryAdd(name, unit))
            return Fail(1, $"Failed to start transient service unit: Unit {name} already exists.");
        return await Start(unit, rest[(properties.Count + 1)..]);
    }

    public async Task Stop(string name)
    {
        _timers.Stop(name);
        if (Find(name) is not { } unit)
            return;
        foreach (var bound in _units.Values.Where(other => other["BindsTo"] == unit.Name))
            await Stop(bound.Name);
        unit.OnStop?.Invoke();
        if (unit["ExecStopPost"] is { } command)
            await machine.Commands.RunAsync(command.Split(' '), null, CancellationToken.None);
        if (unit["RuntimeDirectory"] is { } folder)
            machine.Disk.Delete($"/run/{folder}");
        _units.TryRemove(KeyValuePair.Create(unit.Name, unit));
    }

    /// <summary>nsenter.</summary>
    public Task<CommandResult> Enter(Invocation invocation)
    {
        if (invocation.Arguments is not ["--target", var pid, "--net", var program, .. var arguments])
            return Task.FromResult(Fail(1, "nsenter: a simulated node knows only 'nsenter --target PID --net COMMAND'"));
        return NetworkAt($"/proc/{pid}/ns/net").Run(Path.GetFileName(program), invocation with { Arguments = arguments });
    }

    /// <summary>unshare, only with the script that copies a program out of an image.</summary>
    public CommandResult Extract(Invocation invocation)
    {
        if (invocation.Arguments is not ["--mount", .. var options, "sh", "-c", var script, "sh", var image, var mount, var target]
            || !script.Contains("ctr -n k8s.io images mount ", StringComparison.Ordinal))
            return Fail(1, "unshare: a simulated node knows only the script that copies a program out of an image");
        if (!machine.Containers.IsRunning || !machine.Containers.Images.Contains(image))
            return Fail(1, $"ctr: image \"{image}\": not found");
        // As with containerd 2.2, whose daemon mounts the image.
        if (!_mounts.TryAdd(mount, image))
            return Fail(1, $"ctr: mount \"{mount}\": already exists");
        if (options is not ["--propagation", "slave"])
            return Fail(1, $"cp: cannot stat '{mount}/usr/local/bin/kube-apiserver': No such file or directory");
        if (!machine.Disk.IsFolder(Path.GetDirectoryName(target)!))
            return Fail(1, $"cp: cannot create regular file '{target}': No such file or directory");
        machine.Disk.WriteText(target, image.Split(":v")[^1], "0755");
        return Ok();
    }

    [GeneratedRegex(@"^while sleep (\d+) && rm (\S+); do :; done$")]
    private static partial Regex Watch();

    [GeneratedRegex(@"^TCP4?-LISTEN:(?<port>\d{1,5})(,bind=(?<host>[^,]+)|,[^,]+)*$")]
    private static partial Regex Listen();

    private Transient? Find(string name) => _units.GetValueOrDefault(UnitManager.Full(name));

    private PrivateNetwork NetworkAt(string? path) => _units.Values.FirstOrDefault(unit => path == $"/proc/{unit.Pid}/ns/net")?.Network
        ?? throw new RefusalException($"cannot open {path}: No such file or directory");

    private async Task<CommandResult> Start(Transient unit, string[] command)
    {
        var log = unit["StandardOutput"]?.Split(':', 2)[^1];
        try
        {
            if (unit["ExecStartPre"] is { } before)
                await machine.Commands.RunAsync(before.Split(' '), null, CancellationToken.None);
            if (log is not null)
                machine.Disk.WriteText(log, "");
            await Execute(unit, command);
        }
        catch (RefusalException refusal)
        {
            if (log is not null)
                machine.Disk.WriteText(log, $"{refusal.Message.Trim()}\n");
            await Stop(unit.Name);
            // systemd does not wait for a simple service.
            return unit["Type"] is null ? Ok() : Fail(1, $"Job for {unit.Name} failed because the control process exited with error code.");
        }

        if (unit["Type"] == "oneshot")
            await Stop(unit.Name);
        return Ok();
    }

    private async Task Execute(Transient unit, string[] command)
    {
        if (command is ["/bin/sh", "-c", var script] && Watch().Match(script) is { Success: true } watch && unit["PrivateNetwork"] == "yes")
        {
            Hold(unit, TimeSpan.FromSeconds(int.Parse(watch.Groups[1].Value)), watch.Groups[2].Value);
            return;
        }

        if (command is ["socat", var address, _] && Listen().Match(address) is { Success: true } listen)
        {
            HoldPort(unit, listen.Groups["host"].Success ? listen.Groups["host"].Value : "0.0.0.0", int.Parse(listen.Groups["port"].Value));
            return;
        }

        var network = NetworkAt(unit["NetworkNamespacePath"]);
        var (program, version) = (Path.GetFileName(command[0]), Binaries.Check(machine, command[0]));
        if (program == "etcdutl")
        {
            await network.Restore(command);
            return;
        }

        // A hidden folder looks like an empty one.
        var hidden = (unit["InaccessiblePaths"] ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var files = new DiskView(machine.Disk, [("/", "", true), .. hidden.Select(path => (path, "/nowhere", true))]);
        var context = new ProcessContext(machine, program, command[1..], files, new ProcessLog(machine.World.Pace.Clock),
            program == "etcd" ? version : machine.Disk.ReadText(command[0])!);
        unit.OnStop = program == "etcd" ? network.StartEtcd(context) : network.StartApiServer(context);
    }

    private void HoldPort(Transient unit, string host, int port)
    {
        var listener = machine.Ports.Bind(host, port, "socat", unit.Pid);
        var power = machine.Power.Register(() => _units.TryRemove(KeyValuePair.Create(unit.Name, unit)));
        unit.OnStop = () =>
        {
            power.Unregister();
            listener.Dispose();
        };
    }

    /// <summary>The wait is in real time, as the signs of life are.</summary>
    private void Hold(Transient unit, TimeSpan period, string sign)
    {
        var network = unit.Network = new PrivateNetwork(machine);
        machine.Disk.MakeFolder($"/run/{unit["RuntimeDirectory"]}", "0700");
        var timer = machine.World.Pace.Clock.CreateTimer(_ => _ = machine.Disk.Delete(sign) ? null : Stop(unit.Name), null, period, period);
        var power = machine.Power.Register(() =>
        {
            unit.OnStop?.Invoke();
            _units.Clear();
        });
        unit.OnStop = () =>
        {
            timer.Dispose();
            power.Unregister();
            network.Close();
        };
    }

    private sealed record Transient(string Name, int Pid, Dictionary<string, string> Settings)
    {
        public PrivateNetwork? Network { get; set; }

        public Action? OnStop { get; set; }

        public string? this[string property] => Settings.GetValueOrDefault(property);
    }
}
