using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Nodes.Disks;
using Masterplan.Rehearsal.Nodes.Units;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

internal sealed class SystemctlCommand(SimulatedMachine machine)
{
    private Disk Disk => machine.Disk;

    public async Task<CommandResult> Run(Invocation invocation)
    {
        var units = invocation.Operands.Skip(1).Select(UnitManager.Full).ToList();
        return invocation.Operands.FirstOrDefault() switch
        {
            "daemon-reload" => Ok(),
            "reboot" => Reboot(),
            "enable" => await Enable(units, invocation),
            "disable" => await Disable(units, invocation),
            "start" => await Start(units, invocation, stopsFirst: false),
            "stop" when units.TrueForAll(unit => machine.Containers.Leftovers.TryRemove(unit, out _)) => Ok(),
            "stop" or "kill" => await Stop(units),
            "restart" => await Start(units, invocation, stopsFirst: true),
            "reload" when units is [var unit] => await Reload(unit, invocation),
            "show" => machine.Commands.Transients.Show(invocation.Arguments),
            "is-active" => Answer(units.Select(ActiveState), ["active"], otherwise: 3),
            "is-enabled" => Answer(units.Select(FileState), ["enabled", "static"], otherwise: 1),
            var verb => Fail(1, $"Unknown command verb '{verb}'."),
        };
    }

    private static CommandResult Answer(IEnumerable<string> states, string[] good, int otherwise)
    {
        var all = states.ToList();
        return new CommandResult(all.Exists(good.Contains) ? 0 : otherwise, string.Concat(all.Select(s => s + "\n")), "");
    }

    private string ActiveState(string unit) =>
        machine.Commands.Transients.IsActive(unit) || machine.Containers.Leftovers.ContainsKey(unit)
            ? "active"
            : machine.Units.Get(unit).ActiveState;

    private CommandResult Reboot()
    {
        _ = machine.Reboot();
        return Ok();
    }

    private string FileState(string unit)
    {
        if (UnitFile.IsMasked(Disk, unit))
            return "masked";
        if (!UnitFile.Exists(Disk, unit))
            return "not-found";
        return UnitFile.IsEnabled(Disk, unit) ? "enabled"
            : UnitFile.Load(Disk, unit).All("Install.WantedBy").Count > 0 ? "disabled" : "static";
    }

    private async Task<CommandResult> Enable(List<string> units, Invocation invocation)
    {
        foreach (var unit in units)
        {
            if (UnitFile.IsMasked(Disk, unit))
                return Fail(1, $"Failed to enable unit: Unit {unit} is masked");
            if (!UnitFile.Exists(Disk, unit))
                return Fail(1, $"Failed to enable unit: Unit {unit} does not exist");
            Disk.Delete($"/etc/systemd/system/{unit}.vendor-disabled");
            foreach (var target in UnitFile.Load(Disk, unit).All("Install.WantedBy")
                .SelectMany(w => w.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
                Disk.MakeLink($"/etc/systemd/system/{target}.wants/{unit}", $"/etc/systemd/system/{unit}");
        }

        return invocation.Has("--now") ? await Start(units, invocation, stopsFirst: false) : Ok();
    }

    private async Task<CommandResult> Disable(List<string> units, Invocation invocation)
    {
        foreach (var unit in units)
        {
            foreach (var link in UnitFile.WantLinks(Disk, unit).ToList())
                Disk.Delete(link);
            if (UnitFile.IsEnabled(Disk, unit))
                Disk.WriteText($"/etc/systemd/system/{unit}.vendor-disabled", "");
        }

        return invocation.Has("--now") ? await Stop(units) : Ok();
    }

    private async Task<CommandResult> Start(List<string> units, Invocation invocation, bool stopsFirst)
    {
        var isAsync = invocation.Has("--no-block");
        var starting = machine.Units.StartAll(units, stopsFirst, isAsync ? machine.Power : invocation.Cancellation);
        if (isAsync)
            return Ok();
        var faults = (await starting).OfType<string>().ToList();
        return faults.Count == 0 ? Ok()
            : Fail(faults[0].Contains("not found", StringComparison.Ordinal) ? 5 : 1, string.Join('\n', faults));
    }

    private async Task<CommandResult> Reload(string unit, Invocation invocation)
    {
        var file = UnitFile.Load(Disk, unit);
        if (!machine.Units.IsActive(unit) || file.Last("ExecReload") is not { } command)
            return Fail(1, $"{unit} is not active or has no ExecReload, cannot reload.");

        var result = await machine.Commands.RunAsync(file.Words(command), null, invocation.Cancellation);
        if (result.Succeeded)
            return Ok();

        machine.Units.Get(unit).Log.Add(result.Error.TrimEnd());
        return Fail(1, $"Job for {unit} failed.");
    }

    private async Task<CommandResult> Stop(List<string> units)
    {
        await Task.WhenAll(units.Select(machine.Commands.Transients.Stop));
        await Task.WhenAll(units.Select(machine.Units.Stop));
        return Ok();
    }
}
