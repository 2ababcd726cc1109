namespace Masterplan.Rehearsals.Harness;

/// <summary>One of the program's commands inside this process, on the real clock.</summary>
internal sealed class InsideCommand : Running
{
    private readonly string? _data;
    private readonly CancellationTokenSource _stop = new();

    /// <param name="arguments">The command line.</param>
    /// <param name="environment">Its settings.</param>
    /// <param name="data">Its data folder; null if it works through a server.</param>
    /// <param name="begin">What must have been done before it starts.</param>
    public InsideCommand(string[] arguments, IReadOnlyDictionary<string, string?> environment, string? data, Func<Task> begin)
        : base($"masterplan {string.Join(' ', arguments)}", TimeProvider.System, ProgramUnderTest.Guard)
    {
        _data = data;
        Follow(async output =>
        {
            await begin();
            using var errors = new StringWriter();
            var exitCode = await InsideProgram.RunAsync(arguments, environment, output, errors, _stop.Token);
            return (exitCode, errors.ToString());
        });
    }

    /// <summary>The databases take nothing more from it.</summary>
    public override async Task<Ended> KillAsync()
    {
        using var cut = _data is null ? null : new StorageCut(_data, checkpoints: 0);
        await _stop.CancelAsync();
        return await EndAsync() with { ExitCode = Killed };
    }

    public override void Stop() => _stop.Cancel();

    protected override void Release() => Stop();
}
