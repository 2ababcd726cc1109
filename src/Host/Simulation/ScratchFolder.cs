namespace Masterplan.Host.Simulation;

/// <summary>The temporary folder of one history.</summary>
internal sealed class ScratchFolder : IDisposable
{
    // After Ctrl-C or SIGTERM, the process ends within ten seconds, even if the history has not.
    public ScratchFolder() => AppDomain.CurrentDomain.ProcessExit += DeleteAtExit;

    public string Path { get; } = Directory.CreateTempSubdirectory("masterplan-simulation-").FullName;

    public void Dispose()
    {
        Directory.Delete(Path, recursive: true);
        AppDomain.CurrentDomain.ProcessExit -= DeleteAtExit;
    }

    private void DeleteAtExit(object? sender, EventArgs arguments)
    {
        try
        {
            Directory.Delete(Path, recursive: true);
        }
        catch (IOException)
        {
            // The history is still writing, or has just deleted the folder.
        }
    }
}
