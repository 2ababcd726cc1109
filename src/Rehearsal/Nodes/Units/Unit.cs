using Masterplan.Rehearsal.Nodes.Processes;

namespace Masterplan.Rehearsal.Nodes.Units;

internal sealed class Unit(SimulatedMachine machine, string name)
{
    private readonly Lock _gate = new();
    private CancellationTokenSource? _stopping;
    private Task _loop = Task.CompletedTask;

    public string ActiveState { get; private set; } = "inactive";

    public int Restarts { get; private set; }

    public ProcessLog Log { get; } = new(machine.World.Pace.Clock);

    public Task Gone => _loop;

    /// <summary>Waits for the first attempt. Returns null, or the error that systemctl would print.</summary>
    public async Task<string?> Start(bool isRestored, CancellationToken cancellationToken)
    {
        var started = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (ActiveState == "active")
                return null;
            if (ActiveState == "activating")
                _stopping?.Cancel();
            var before = _loop;
            _stopping = CancellationTokenSource.CreateLinkedTokenSource(machine.Power);
            var token = _stopping.Token;
            Set("activating");
            machine.State.Change(state => state.Wanted.Add(name));
            _loop = Task.Run(() => Loop(before, isRestored, started, token), CancellationToken.None);
        }

        return await started.Task.WaitAsync(cancellationToken);
    }

    /// <summary><paramref name="isRestarting"/> records that a start follows, in case the rehearsal is killed in between.</summary>
    public async Task Stop(bool isRestarting = false)
    {
        if (ActiveState == "active" && !machine.Power.IsCancellationRequested)
            await RunStopCommands();

        Task ending;
        lock (_gate)
        {
            if (ActiveState is "active" or "activating")
                Set("deactivating");
            _stopping?.Cancel();
            ending = _loop;
        }

        await ending;
        lock (_gate)
        {
            // Another job may have started the unit meanwhile.
            if (_loop != ending)
                return;
            if (!isRestarting)
                ForgetStart();
            if (ActiveState != "failed" || _stopping is { IsCancellationRequested: true })
                Set("inactive");
        }
    }

    private async Task RunStopCommands()
    {
        if (!machine.Disk.IsFile($"/etc/systemd/system/{name}"))
            return;

        var file = UnitFile.Load(machine.Disk, name);
        foreach (var line in file.All("ExecStop"))
            await machine.Commands.RunAsync(file.Words(line), null, machine.Power);
    }

    private async Task Loop(Task before, bool isRestored, TaskCompletionSource<string?> started, CancellationToken stop)
    {
        await before;
        try
        {
            for (Restarts = 0; !stop.IsCancellationRequested; Restarts++)
            {
                var file = UnitFile.Load(machine.Disk, name);
                var succeeded = await RunOnce(file, isRestored, started, stop);
                isRestored = false;
                if (stop.IsCancellationRequested || ActiveState == "active")
                    break;
                started.TrySetResult(succeeded ? null : $"Job for {name} failed because the control process exited with error code.");
                if (file.Last("Restart") != "always")
                {
                    Set(succeeded ? "inactive" : "failed");
                    ForgetStart();
                    break;
                }

                Set("activating");
                Log.Add($"{name}: Scheduled restart job, restart counter is at {Restarts + 1}.");
                await machine.World.Pace.Wait(file.Seconds("RestartSec") ?? TimeSpan.FromMilliseconds(100), stop);
            }
        }
        catch (OperationCanceledException)
        {
            // The unit was stopped between two attempts.
        }
        finally
        {
            started.TrySetResult($"Job for {name} canceled.");
        }
    }

    private async Task<bool> RunOnce(UnitFile file, bool isRestored, TaskCompletionSource<string?> started, CancellationToken stop)
    {
        try
        {
            if (!isRestored && !file.All("ConditionPathExists").All(IsMet))
                return true;
            foreach (var line in isRestored ? [] : file.All("ExecStartPre"))
                await RunCommand(file, line, stop);
            if (file.Last("Type") != "oneshot")
                return await RunService(file, isRestored, started, stop);
            foreach (var line in file.All("ExecStart"))
                await RunCommand(file, line, stop);
            if (file.Last("RemainAfterExit") == "yes")
                Activate();
            else
                Set("inactive");
            started.TrySetResult(null);
            return true;
        }
        catch (RefusalException e)
        {
            Log.Add(e.Message);
            return End(e.ExitCode);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            Log.Add($"panic: {e}");
            return End(2);
        }
    }

    private bool IsMet(string path) => machine.Disk.Exists(path.TrimStart('!')) != path.StartsWith('!');

    private async Task<bool> RunService(UnitFile file, bool isRestored, TaskCompletionSource<string?> started, CancellationToken stop)
    {
        var argv = file.Words(file.Last("ExecStart") ?? throw new RefusalException($"{name}: Service has no ExecStart=. Refusing."));
        var version = Binaries.Check(machine, argv[0]);
        var context = new ProcessContext(machine, Path.GetFileName(argv[0]), argv[1..], new DiskView(machine.Disk, null), Log, version)
        {
            Environment = file.Environment,
            IsRestored = isRestored,
        };
        using var process = SimulatedProcess.Start(context, machine.Power);
        await using var stopped = stop.Register(() => _ = process.StopAsync());
        if (file.Last("Type") != "notify" || await IsNotified(file, process))
        {
            if (!stop.IsCancellationRequested)
                Activate();
            started.TrySetResult(null);
        }

        var code = await process.Exit;
        machine.State.Change(s => _ = machine.Power.IsCancellationRequested || s.Units.Remove(name));
        return End(code);
    }

    private async Task<bool> IsNotified(UnitFile file, SimulatedProcess process)
    {
        var limit = file.All("TimeoutStartSec").Count == 0 ? TimeSpan.FromSeconds(90) : file.Seconds("TimeoutStartSec");
        var first = Task.WhenAny(process.Context.WhenReady, process.Exit);
        if (await machine.World.Await(first, limit ?? TimeSpan.FromDays(365), CancellationToken.None))
            return await first == process.Context.WhenReady;
        Log.Add($"{name}: start operation timed out. Terminating.");
        await process.StopAsync();
        return false;
    }

    private async Task RunCommand(UnitFile file, string line, CancellationToken stop)
    {
        var result = await machine.Commands.RunAsync(file.Words(line.TrimStart('-')), null, stop);
        if (!result.Succeeded && !line.StartsWith('-'))
            throw new RefusalException(result.Error, result.ExitCode);
    }

    /// <summary>After a power-off, the unit should still run at the next boot.</summary>
    private void ForgetStart() => machine.State.Change(state => _ = machine.Power.IsCancellationRequested || state.Wanted.Remove(name));

    private void Activate()
    {
        Log.Add($"Started {name}.");
        Set("active");
        machine.State.Change(s => s.Units.Add(name));
    }

    private bool End(int code)
    {
        if (code != 0)
            Log.Add($"{name}: Main process exited, code=exited, status={code}\n{name}: Failed with result 'exit-code'.");
        if (ActiveState == "active")
            Set("deactivating");
        return code == 0;
    }

    private void Set(string state)
    {
        ActiveState = state;
        machine.Changed.Raise();
    }
}
