namespace Masterplan.Simulator;

/// <summary>The temporary folder of one history.</summary>
internal sealed class ScratchFolder : IDisposable
{
    // After Ctrl-C or SIGTERM, the process ends within ten seconds, even if the history has not.
    public ScratchFolder() => AppDomain.CurrentDomain.ProcessExit += DeleteAtExit;

    public string Path { get; } = Directory.CreateTempSubdirectory("masterplan-simulation-").FullName;

    /// <summary>Keeps links and permissions. The target must exist.</summary>
    public static void Copy(string from, string to)
    {
        foreach (var entry in new DirectoryInfo(from).EnumerateFileSystemInfos())
        {
            var target = System.IO.Path.Combine(to, entry.Name);
            if (entry.LinkTarget is { } link)
                File.CreateSymbolicLink(target, link);
            else if (entry is FileInfo file)
                file.CopyTo(target);
            else
                Copy(entry.FullName, Directory.CreateDirectory(target, entry.UnixFileMode).FullName);
        }
    }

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
