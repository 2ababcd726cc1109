using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Operations.Setup;

/// <summary>One process at a time works on the folder, and answers the others on a socket.</summary>
public sealed class DataFolder
{
    /// <summary>Linux takes 108 bytes with a zero at the end, macOS 104.</summary>
    private const int LongestSocket = 103;

    private static readonly string ThisRelease = typeof(DataFolder).Assembly.GetName().Version!.ToString(3);

    public DataFolder(string path)
    {
        Root = Path.GetFullPath(path);
        Platform.CreatePrivateFolder(Root);
    }

    public string Root { get; }

    public string Database => Path.Combine(Root, "masterplan.db");

    public string Kubeconfigs => Path.Combine(Root, "kubeconfigs");

    public string KubeconfigOf(string cluster) => Path.Combine(Kubeconfigs, $"{cluster}.conf");

    /// <summary>The process that took the folder last. It may have ended since.</summary>
    internal FolderHolder? Holder
    {
        get
        {
            try
            {
                return JsonSerializer.Deserialize<FolderHolder>(File.ReadAllText(HolderFile));
            }
            catch (Exception exception) when (exception is IOException or JsonException)
            {
                return null;
            }
        }
    }

    /// <summary>Changes whenever a process takes the folder to work on it.</summary>
    internal DateTime WorkMark => File.GetLastWriteTimeUtc(LockFile);

    private string LockFile => Path.Combine(Root, "masterplan.lock");

    private string HolderFile => Path.Combine(Root, "masterplan.holder.json");

    public static string Choose(string? asked)
    {
        if (asked is { Length: > 0 })
            return asked;
        return Settings.Variable("MASTERPLAN_DATA") is { Length: > 0 } variable ? variable : Settings.Home("XDG_DATA_HOME", ".local/share");
    }

    internal FolderHold? TryTake(string command, TimeProvider clock, bool onlyReads = false)
    {
        FileStream file;
        try
        {
            file = new FileStream(LockFile, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException) when (File.Exists(LockFile))
        {
            return null;
        }

        VirtualProcess.Running?.AfterKill(file.Dispose);
        if (!onlyReads)
            File.SetLastWriteTimeUtc(file.SafeFileHandle, WorkMark.AddSeconds(1));
        // A path that is too long has no room for a socket.
        var socket = Path.Combine(Root, "masterplan.sock");
        if (Encoding.UTF8.GetByteCount(socket) > LongestSocket)
            socket = Path.Combine(Directory.CreateTempSubdirectory("masterplan-").FullName, "socket");
        // A killed process leaves its socket behind.
        File.Delete(socket);
        File.WriteAllText(HolderFile,
            JsonSerializer.Serialize(new FolderHolder(Environment.ProcessId, command, clock.GetUtcNow(), socket, ThisRelease)));
        return new FolderHold(file, HolderFile, socket);
    }

    internal FolderHold Take(string command, TimeProvider clock) => TryTake(command, clock) ?? throw InUse();

    /// <summary>A host of another release would continue to work on data that this one has migrated or imported.</summary>
    internal void RefuseOtherRelease()
    {
        if (Holder is not { } holder || holder.Release == ThisRelease)
            return;
        using var hold = TryTake("migrate", TimeProvider.System);
        // A process that has just taken the folder replaces the note of its predecessor at once.
        if (hold is null && !SpinWait.SpinUntil(() => Holder != holder, TimeSpan.FromSeconds(1)))
            throw new DataFolderException(
                $"The data folder '{Root}' is in use by another release of Masterplan: process {holder.Pid}, since {holder.Since:u}. "
                    + "Nothing was changed. Stop that process, then run the command again.");
    }

    internal DataFolderException InUse() => new(
        $"The data folder '{Root}' is in use "
            + $"by {(Holder is { } holder ? $"process {holder.Pid} (`masterplan {holder.Command}`, since {holder.Since:u})"
                : "another process")}. Wait for it to end, or stop it, and run the command again.");
}

internal sealed record FolderHolder(int Pid, string Command, DateTimeOffset Since, string Socket, string? Release = null);

internal sealed class FolderHold(FileStream file, string holder, string socket) : IDisposable
{
    public string Socket => socket;

    public void Dispose()
    {
        // Before the lock is released: afterwards, the files may be the next process' own.
        File.Delete(holder);
        File.Delete(socket);
        file.Dispose();
    }
}

public class DataFolderException(string message, Exception? inner = null) : MasterplanException(message, isTransient: false, inner)
{
    public override int ExitCode => 10;
}
