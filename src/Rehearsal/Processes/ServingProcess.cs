using System.Buffers.Text;
using System.ComponentModel;
using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using Masterplan.Rehearsal.Cloud.State;

namespace Masterplan.Rehearsal.Processes;

internal static class ServingProcess
{
    private const int SigTerm = 15;
    private const string Shell = "/bin/sh";

    // setsid keeps the terminal's signals away. The redirections close inherited files.
    private const string Detach =
        """exec </dev/null >>"$0" 2>&1; if command -v setsid >/dev/null; then exec setsid "$@"; else exec "$@"; fi""";
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan SameStart = TimeSpan.FromSeconds(2);
    private static readonly string[] Credentials = ["EXOSCALE_API_KEY", "EXOSCALE_API_SECRET", "EXO_API_KEY", "EXO_API_SECRET"];

    internal static IReadOnlyList<string> OwnCommand()
    {
        var program = Environment.ProcessPath!;
        var isHost = Path.GetFileNameWithoutExtension(program) == "dotnet";
        return isHost ? [program, Assembly.GetEntryAssembly()!.Location, "rehearsal", "serve"] : [program, "rehearsal", "serve"];
    }

    internal static Process Launch(StateFolder folder, IReadOnlyList<string> command, IEnumerable<string> arguments)
    {
        // The previous log is no longer needed.
        File.Delete(folder.Log);
        new LineFile(folder.Log).Dispose();
        var start = new ProcessStartInfo(Shell, ["-c", Detach, folder.Log, .. command, .. arguments]) { WorkingDirectory = folder.Path };
        foreach (var name in Credentials)
            start.Environment.Remove(name);
        // A rehearsal trusts only the authorities of its clusters. Loading the public ones delays its first etcd.
        start.Environment["SSL_CERT_FILE"] = start.Environment["SSL_CERT_DIR"] = "/dev/null";
        return Process.Start(start)!;
    }

    internal static bool IsAlive(RehearsalDescription description)
    {
        using var process = Find(description);
        return process is not null;
    }

    /// <summary>Kills the process if it does not stop in time. Returns whether it was running.</summary>
    internal static async Task<bool> EndAsync(RehearsalDescription description, TimeProvider clock, CancellationToken cancellationToken)
    {
        using var process = Find(description);
        if (process is null)
            return false;
        _ = Kill(process.Id, SigTerm);
        try
        {
            await process.WaitForExitAsync(cancellationToken).WaitAsync(StopTimeout, clock, cancellationToken);
        }
        catch (TimeoutException)
        {
            process.Kill();
            await process.WaitForExitAsync(cancellationToken);
        }

        return true;
    }

    internal static string LogTail(StateFolder folder) => string.Join('\n', File.ReadLines(folder.Log).TakeLast(20));

    private static Process? Find(RehearsalDescription description)
    {
        Process? process = null;
        try
        {
            process = Process.GetProcessById(description.Pid);
            if (!process.HasExited && (process.StartTime.ToUniversalTime() - description.StartedAt.UtcDateTime).Duration() < SameStart)
                return process;
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or Win32Exception)
        {
            // The process id is unused, or belongs to another user.
        }

        process?.Dispose();
        return null;
    }

    [DllImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Kill(int pid, int signal);
}

/// <summary>The format of Exoscale's credentials: EXO and 24 characters, and 43 characters.</summary>
internal static class Credentials
{
    private const string Letters = "0123456789abcdefghijklmnopqrstuvwxyz";

    internal static string NewKey() => $"EXO{RandomNumberGenerator.GetString(Letters, 24)}";

    internal static string NewSecret() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));
}
