using Masterplan.Activities.Nodes.Connections;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>
/// Answers the script of 'Run command', and executes nothing.
/// It simulates the unindented lines that only sleep, exit, or change the node's network or units.
/// </summary>
internal sealed class UserCommands(SimulatedMachine machine)
{
    private readonly ConcurrentDictionary<string, CancellationTokenSource> _running = new(StringComparer.Ordinal);

    public CommandResult Run(string[] arguments) => arguments switch
    {
        ["start", var id, var seconds] => Start(id, TimeSpan.FromSeconds(int.Parse(seconds))),
        ["read", var id] when _running.ContainsKey(id) => Ok("running\n"),
        ["read", var id] => Ok(machine.Disk.ReadText(StateOf(id)) ?? "absent\n"),
        ["stop", var id] => Stop(id),
        _ => Fail(2, "a simulated node can start, read and stop a command"),
    };

    private static string StateOf(string id) => $"/var/lib/masterplan/commands/{id}";

    private CommandResult Start(string id, TimeSpan timeout)
    {
        var folder = $"/run/masterplan/commands/{id}";
        var script = machine.Disk.ReadText($"{folder}/script");
        machine.Disk.Delete(folder);
        if (script is null || machine.Disk.Exists(StateOf(id)))
            return Ok();

        machine.Disk.WriteText(StateOf(id), "lost\n");
        _ = SimulateAsync(id, script, timeout);
        return Ok();
    }

    private CommandResult Stop(string id)
    {
        if (_running.TryRemove(id, out var stop))
            stop.Cancel();

        machine.Disk.Delete(StateOf(id));
        return Ok();
    }

    private async Task SimulateAsync(string id, string script, TimeSpan timeout)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(machine.Power);
        _running[id] = stop;
        try
        {
            var result = await ResultAsync(script, timeout, stop.Token);
            stop.Token.ThrowIfCancellationRequested();
            machine.Disk.WriteText(StateOf(id), $"{result} rehearsed\n");
            machine.World.ReportCommand(machine, script);
        }
        catch (OperationCanceledException)
        {
            // The command was stopped, or the machine has lost its power.
        }
        finally
        {
            _running.TryRemove(KeyValuePair.Create(id, stop));
        }
    }

    private async Task<string> ResultAsync(string script, TimeSpan left, CancellationToken cancellationToken)
    {
        foreach (var words in script.Split('\n').Select(line => line.TrimEnd().Split(' ')))
        {
            switch (words)
            {
                case ["false"]:
                    return "ended 1";
                case ["exit", var text] when byte.TryParse(text, out var code):
                    return $"ended {code}";
                case ["sleep", var text] when uint.TryParse(text, out var seconds):
                    var wait = TimeSpan.FromSeconds(Math.Min(seconds, left.TotalSeconds));
                    await machine.World.Pace.Wait(wait, cancellationToken);
                    left -= wait;
                    break;
                case ["sysctl" or "ip" or "iptables" or "nft" or "systemctl", ..]:
                    await machine.Commands.RunAsync(words, null, cancellationToken);
                    break;
            }

            if (left == TimeSpan.Zero)
                return "timeout";
        }

        return "ended 0";
    }
}
