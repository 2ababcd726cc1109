using Masterplan.Activities.Notifications;

namespace Masterplan.Activities.Health;

/// <summary>The disk and the clock of a master. A value is null if its command failed.</summary>
internal sealed record MasterGauges(string Name, long? FreeBytes, TimeSpan? ClockOffset)
{
    /// <summary>etcd needs room for a snapshot, and for a second copy during a defragmentation.</summary>
    private const long LeastFree = 2L << 30;

    /// <summary>Leases between the nodes last 15 s.</summary>
    private static readonly TimeSpan MostOffset = TimeSpan.FromSeconds(10);

    /// <summary>Null if the master does not answer.</summary>
    public static async Task<MasterGauges?> ReadAsync(ClusterScope scope, string master)
    {
        try
        {
            await using var node = await scope.OpenAsync(master);
            var free = await NumberAsync(scope, node, "df", "--block-size=1", "--output=avail", "/var/lib");
            var before = scope.Clock.GetUnshiftedNow().ToUnixTimeSeconds();
            var seconds = await NumberAsync(scope, node, "date", "+%s");
            var after = scope.Clock.GetUnshiftedNow().ToUnixTimeSeconds();
            if (seconds is not { } time)
                return new(master, free, null);

            var nearest = Math.Clamp(time, before, Math.Max(before, after));
            return new(master, free, TimeSpan.FromSeconds(time - nearest));
        }
        catch (Exception exception) when (exception is NodeException or OperationCanceledException)
        {
            return null;
        }
    }

    public static string DiskKey(string master) => $"disk/{master}";

    public IEnumerable<Finding> Findings()
    {
        if (FreeBytes < LeastFree)
        {
            var text = $"'{Name}' has {FreeBytes >> 20} MiB free in /var/lib, and etcd stops when that disk is full. "
                + "Make room there, or raise masters.diskGib.";
            var remedy = Remedy.Work(Remedy.DiskFull, "Make room on the node's disk.");
            yield return new(DiskKey(Name), "A master's disk is nearly full", text, [remedy])
            {
                IsIndependentOfRuns = true,
            };
        }

        if (ClockOffset is { } offset && offset.Duration() > MostOffset)
        {
            var direction = offset > TimeSpan.Zero ? "ahead of" : "behind";
            var text = $"The clock of '{Name}' is {offset.Duration().TotalSeconds:0} s {direction} this host's. "
                + "Leases and certificates need the right time. Check `timedatectl` on both.";
            yield return new($"clock/{Name}", "A master's clock differs", text, []) { IsIndependentOfRuns = true };
        }
    }

    private static async Task<long?> NumberAsync(ClusterScope scope, INode node, params string[] command)
    {
        var result = await node.RunAsync(new(command), scope.CancellationToken);
        var last = result.Output.TrimEnd().Split('\n')[^1];
        return long.TryParse(last, CultureInfo.InvariantCulture, out var number) ? number : null;
    }
}
