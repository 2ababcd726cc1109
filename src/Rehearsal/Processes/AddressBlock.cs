using System.IO.Hashing;
using System.Net.Sockets;

namespace Masterplan.Rehearsal.Processes;

/// <summary>A file in the temporary folder names the owner of a block, and counts while the owner's folder exists.</summary>
internal static class AddressBlock
{
    private const int Count = 254;

    /// <summary>A restarted rehearsal needs its previous block, because its machines know each other by address.</summary>
    internal static async Task<int> ClaimAsync(string folder, int? before, TimeProvider clock, CancellationToken cancellationToken)
    {
        await using var turn = await FileLock.TakeAsync(ClaimPath($"{Environment.UserName}.lock"), clock, cancellationToken);
        if (before is { } block)
        {
            // A copy of a data folder shares the block with its original, and may use it while that one is stopped.
            if (!TryClaim(folder, block) && !IsFree(block))
                throw new InvalidOperationException(
                    $"The addresses 127.88.{block}.0/24 of the rehearsal "
                        + $"in '{folder}' are in use by {Owner(block)}. Stop that rehearsal, then start this one again.");
            return block;
        }

        Sweep();
        var first = (int)(XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(folder)) % Count);
        foreach (var candidate in Enumerable.Range(0, Count).Select(i => (first + i) % Count + 1))
            if (TryClaim(folder, candidate))
                return candidate;
        throw new InvalidOperationException(
            "All address blocks 127.88.1.0/24 to 127.88.254.0/24 are in use. Stop a rehearsal, or delete the data folders of old ones.");
    }

    private static bool TryClaim(string folder, int block) => IsFree(block) && TryWrite(folder, block);

    private static bool IsFree(int block)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Parse(new RehearsalAddresses(block).Api), RehearsalAddresses.Port));
            socket.Listen();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static bool TryWrite(string folder, int block)
    {
        var path = ClaimPath($"127.88.{block}");
        try
        {
            if (File.Exists(path))
            {
                var owner = File.ReadAllText(path);
                if (owner == folder)
                    return true;
                if (Directory.Exists(owner))
                    return false;
                File.Delete(path);
            }

            using var file = new StreamWriter(new FileStream(path, FileMode.CreateNew, FileAccess.Write));
            file.Write(folder);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Removes the claims of deleted rehearsals.</summary>
    private static void Sweep()
    {
        foreach (var path in Directory.EnumerateFiles(Path.GetTempPath(), Path.GetFileName(ClaimPath("127.88.*"))))
        {
            try
            {
                if (!Directory.Exists(File.ReadAllText(path)))
                    File.Delete(path);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The file belongs to another user.
            }
        }
    }

    private static string Owner(int block) =>
        File.Exists(ClaimPath($"127.88.{block}")) ? $"'{File.ReadAllText(ClaimPath($"127.88.{block}"))}'" : "another process";

    private static string ClaimPath(string what) => Path.Combine(Path.GetTempPath(), $"masterplan-rehearsal-{what}");
}
