using System.Globalization;
using Masterplan.Rehearsal;
using Masterplan.Rehearsal.Processes;

namespace Masterplan.Rehearsals.Harness;

/// <summary>The rehearsal of one stage, inside this process. The program finds it as it finds one that runs as a process, as long as it has the speed that is asked for.</summary>
internal sealed class InsideRehearsal(Func<string> data) : IAsyncDisposable
{
    private readonly SemaphoreSlim turn = new(1);
    private RunningRehearsal? running;

    /// <summary>Has the rehearsal run at the speed that a command asks for.</summary>
    public async Task PrepareAsync(string[] command)
    {
        if (command is ["rehearsal", "stop", ..])
            throw new InvalidOperationException("It would stop this process: use Stage.OfProcesses().");
        var option = Array.IndexOf(command, "--speed");
        await turn.WaitAsync();
        try
        {
            var before = new RehearsalProcess(data(), TimeProvider.System).Describe();
            var speed = option < 0 ? before?.Speed ?? RehearsalOptions.DefaultSpeed : double.Parse(command[option + 1], CultureInfo.InvariantCulture);
            if (running is not null && before?.Speed == speed)
                return;
            await StopAsync();
            running = await RunningRehearsal.StartAsync(new() { DataFolder = data(), Speed = speed, Faults = before?.Faults ?? [], Seed = before?.Seed ?? 1 }, new SimulatedNodesModule());
        }
        finally
        {
            turn.Release();
        }
    }

    public async Task StopAsync()
    {
        if (running is { } rehearsal)
            await rehearsal.DisposeAsync();
        running = null;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        turn.Dispose();
    }
}
