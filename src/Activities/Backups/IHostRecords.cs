namespace Masterplan.Activities.Backups;

/// <summary>
/// The parts of a host that keep a cluster running, such as workflows and channels.
/// They travel with the cluster's records, and only the host knows their form.
/// </summary>
internal interface IHostRecords
{
    Task<string> ReadAsync(string cluster, CancellationToken token);

    /// <summary>
    /// Overwrites nothing that was changed here. It follows the restore of the cluster's records,
    /// and reports all that differs from the reading before that.
    /// </summary>
    Task RestoreAsync(string cluster, string saved, string before, Restored report, CancellationToken token);
}

internal sealed class Restored
{
    /// <summary>Such as "channel 'ops'".</summary>
    public List<string> Items { get; } = [];

    public List<string> Warnings { get; } = [];

    public void Add(string item) => Items.Add(item);

    public void Keep(string item) =>
        Warnings.Add($"This host keeps its own {item}, which differs from the bucket's.");
}
