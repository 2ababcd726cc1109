using Masterplan.Activities.Nodes.Connections;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>The timers of `systemd-run --on-active`. They guard against a lost host, so they run in real time.</summary>
internal sealed class TransientTimers(SimulatedMachine machine)
{
    public const string Option = "--on-active=";

    private readonly ConcurrentDictionary<string, CancellationTokenSource> _timers = new(StringComparer.Ordinal);

    public CommandResult Start(string unit, string option, string[] command)
    {
        var name = $"{unit}.timer";
        var timer = CancellationTokenSource.CreateLinkedTokenSource(machine.Power);
        if (!_timers.TryAdd(name, timer))
        {
            timer.Dispose();
            return Fail(1, $"Failed to start transient timer unit: Unit {name} already exists.");
        }

        var delay = TimeSpan.FromSeconds(int.Parse(option[Option.Length..]));
        _ = RunAsync(name, delay, command, timer);
        return Ok();
    }

    public void Stop(string name)
    {
        if (_timers.TryRemove(name, out var timer))
            timer.Cancel();
    }

    private async Task RunAsync(string name, TimeSpan delay, string[] command, CancellationTokenSource timer)
    {
        try
        {
            await Task.Delay(delay, machine.World.Pace.Clock, timer.Token);
            await machine.Commands.RunAsync(command, null, timer.Token);
        }
        catch (OperationCanceledException)
        {
            // The timer was stopped, or the machine has lost its power.
        }
        finally
        {
            if (_timers.TryRemove(KeyValuePair.Create(name, timer)))
                timer.Dispose();
        }
    }
}
