using System.Collections.Concurrent;
using System.Runtime.InteropServices;

namespace Masterplan.Rehearsals.Harness;

/// <summary>
/// Ends what a folder's databases take right after a checkpoint, as a kill of the process does: from then on every commit there is refused.
/// SQLite calls it for each connection that this process opens, so the program under test does not know of it.
/// </summary>
internal sealed unsafe partial class StorageCut : IDisposable
{
    private static readonly ConcurrentDictionary<string, StorageCut> Cuts = new(StringComparer.Ordinal);
    private readonly string folder;
    private int left;

    static StorageCut() => _ = AutoExtension((delegate* unmanaged<IntPtr, IntPtr, IntPtr, int>)&OnOpened);

    /// <param name="folder">The folder of the databases.</param>
    /// <param name="checkpoints">How many checkpoints are committed before the cut.</param>
    public StorageCut(string folder, int checkpoints)
    {
        (this.folder, left) = (folder, checkpoints);
        Cuts[folder] = this;
    }

    public bool IsMade => Volatile.Read(ref left) <= 0;

    /// <summary>Has this process' connections call the cut from now on.</summary>
    public static void Prepare() => System.Runtime.CompilerServices.RuntimeHelpers.RunClassConstructor(typeof(StorageCut).TypeHandle);

    public void Dispose() => Cuts.TryRemove(folder, out _);

    [UnmanagedCallersOnly]
    private static int OnOpened(IntPtr database, IntPtr message, IntPtr routines)
    {
        if (Path.GetDirectoryName(Marshal.PtrToStringUTF8(FileName(database, "main"))) is { Length: > 0 } folder)
        {
            // As long as the process: SQLite does not say when a connection is closed.
            var handle = GCHandle.ToIntPtr(GCHandle.Alloc(new Connection(folder)));
            _ = UpdateHook(database, &OnChanged, handle);
            _ = CommitHook(database, &OnCommitting, handle);
        }

        return 0;
    }

    [UnmanagedCallersOnly]
    private static void OnChanged(IntPtr connection, int operation, IntPtr database, IntPtr table, long row) =>
        Of(connection).HasCheckpoint |= Marshal.PtrToStringUTF8(table) == "Journal";

    /// <summary>Anything but 0 rolls the transaction back.</summary>
    [UnmanagedCallersOnly]
    private static int OnCommitting(IntPtr handle)
    {
        var connection = Of(handle);
        var isCheckpoint = connection.HasCheckpoint;
        connection.HasCheckpoint = false;
        if (!Cuts.TryGetValue(connection.Folder, out var cut))
            return 0;
        return cut.IsMade || (isCheckpoint && Interlocked.Decrement(ref cut.left) < 0) ? 1 : 0;
    }

    private static Connection Of(IntPtr handle) => (Connection)GCHandle.FromIntPtr(handle).Target!;

    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_auto_extension")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories | DllImportSearchPath.AssemblyDirectory)]
    private static partial int AutoExtension(delegate* unmanaged<IntPtr, IntPtr, IntPtr, int> entry);

    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_db_filename", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories | DllImportSearchPath.AssemblyDirectory)]
    private static partial IntPtr FileName(IntPtr database, string name);

    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_update_hook")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories | DllImportSearchPath.AssemblyDirectory)]
    private static partial IntPtr UpdateHook(IntPtr database, delegate* unmanaged<IntPtr, int, IntPtr, IntPtr, long, void> hook, IntPtr argument);

    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_commit_hook")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories | DllImportSearchPath.AssemblyDirectory)]
    private static partial IntPtr CommitHook(IntPtr database, delegate* unmanaged<IntPtr, int> hook, IntPtr argument);

    private sealed class Connection(string folder)
    {
        public string Folder => folder;

        public bool HasCheckpoint { get; set; }
    }
}
