using Masterplan.Rehearsal.Latencies;

namespace Masterplan.Rehearsal.Nodes.Processes;

internal sealed class SimulatedProcess(ProcessContext context, CancellationToken power) : IDisposable
{
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(power);

    public ProcessContext Context => context;

    /// <summary>Completes with the exit code, after all ports are released.</summary>
    public Task<int> Exit { get; private set; } = Task.FromResult(0);

    public static SimulatedProcess Start(ProcessContext context, CancellationToken power)
    {
        if (!context.IsRestored)
            context.Machine.Network.NoteStart(context.Program);

        var process = new SimulatedProcess(context, power);
        process.Exit = Task.Run(process.Run, CancellationToken.None);
        return process;
    }

    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await Exit;
    }

    public void Dispose() => _stop.Dispose();

    private async Task<int> Run()
    {
        try
        {
            await (ProgramTable.Find(Context.Program)?.Invoke(Context, _stop.Token) ?? Context.Serve(_stop.Token));
            return 0;
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            return 0;
        }
        catch (RefusalException e)
        {
            Context.Log.Add(e.Message);
            return e.ExitCode;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            Context.Log.Add($"panic: {e}");
            return 2;
        }
        finally
        {
            if (_stop.IsCancellationRequested && !power.IsCancellationRequested)
                await Linger();
            Context.Release();
        }
    }

    private async Task Linger()
    {
        try
        {
            await Context.World.Impose(Context.Machine.Name, LatencySteps.Stop, TimeSpan.FromSeconds(4), power);
        }
        catch (OperationCanceledException)
        {
            // The power went off while the process was stopping.
        }
    }
}
