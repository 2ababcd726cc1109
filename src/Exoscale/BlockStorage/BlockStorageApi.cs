using Masterplan.Exoscale.Http;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Exoscale.BlockStorage;

internal sealed class BlockStorageApi(ExoscaleRequests requests)
{
    public async Task<IReadOnlyList<Volume>> ListAsync(CancellationToken cancellationToken = default) =>
        (await requests.GetAsync<Volumes>("block-storage", cancellationToken)).BlockStorageVolumes ?? [];

    public Task<Volume> GetAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.GetAsync<Volume>(Path(id), cancellationToken);

    public Task<Volume?> FindAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.FindAsync<Volume>(Path(id), cancellationToken);

    /// <summary>The size is in GiB, and at least that of the snapshot. The name has at most 255 characters and need not be
    /// unique.</summary>
    public Task<Operation> CreateAsync(string name, int size, Guid? snapshotId = null, CancellationToken cancellationToken = default) =>
        requests.PostAsync(
            "block-storage",
            new { Name = name, Size = size, BlockStorageSnapshot = snapshotId is { } id ? new ResourceRef(id) : null },
            cancellationToken);

    /// <summary>The new volume has the size that the snapshot's volume had.</summary>
    public Task<Operation> CreateFromSnapshotAsync(string name, Guid snapshotId, CancellationToken cancellationToken = default) =>
        requests.PostAsync("block-storage", new { Name = name, BlockStorageSnapshot = new ResourceRef(snapshotId) }, cancellationToken);

    /// <summary>Volumes only grow, and only while no running instance has them.</summary>
    public Task<Volume> ResizeAsync(Guid id, int size, CancellationToken cancellationToken = default) =>
        requests.PutAsync<Volume>($"{Path(id)}:resize-volume", new { Size = size }, cancellationToken);

    public Task<Operation> DeleteAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.DeleteAsync(Path(id), cancellationToken);

    public Task<Operation> AttachAsync(Guid id, Guid instanceId, CancellationToken cancellationToken = default) =>
        requests.PutAsync($"{Path(id)}:attach", new { Instance = new ResourceRef(instanceId) }, cancellationToken);

    public Task<Operation> DetachAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.DetachAsync($"{Path(id)}:detach", null, cancellationToken);

    public async Task<IReadOnlyList<VolumeSnapshot>> ListSnapshotsAsync(CancellationToken cancellationToken = default) =>
        (await requests.GetAsync<Snapshots>("block-storage-snapshot", cancellationToken)).BlockStorageSnapshots ?? [];

    public Task<VolumeSnapshot?> FindSnapshotAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.FindAsync<VolumeSnapshot>($"block-storage-snapshot/{id}", cancellationToken);

    public Task<Operation> CreateSnapshotAsync(Guid id, string name, CancellationToken cancellationToken = default) =>
        requests.PostAsync($"{Path(id)}:create-snapshot", new { Name = name }, cancellationToken);

    public Task<Operation> DeleteSnapshotAsync(Guid id, CancellationToken cancellationToken = default) =>
        requests.DeleteAsync($"block-storage-snapshot/{id}", cancellationToken);

    private static string Path(Guid id) => $"block-storage/{id}";

    // The API may omit an empty list.
    private sealed record Volumes(IReadOnlyList<Volume>? BlockStorageVolumes);

    private sealed record Snapshots(IReadOnlyList<VolumeSnapshot>? BlockStorageSnapshots);
}

/// <summary>The size is in GiB.</summary>
internal sealed record Volume(Guid Id = default, string Name = "", long Size = 0, VolumeState State = default, ResourceRef? Instance = null,
    DateTimeOffset? CreatedAt = null)
{
    /// <summary>The API omits an empty list.</summary>
    public IReadOnlyList<ResourceRef>? BlockStorageSnapshots { get; init; }

    [JsonIgnore]
    public IEnumerable<Guid> SnapshotIds => (BlockStorageSnapshots ?? []).Select(snapshot => snapshot.Id);
}

internal enum VolumeState
{
    Unknown,
    Creating,
    Detached,
    Attaching,
    Attached,
    Detaching,
    Snapshotting,
    Deleting,
    Deleted,
    Error,
}

/// <summary>The API may omit the volume's size, and names no unit for it.</summary>
internal sealed record VolumeSnapshot(Guid Id = default, string Name = "", long VolumeSize = 0, ResourceRef? BlockStorageVolume = null,
    DateTimeOffset? CreatedAt = null)
{
    /// <summary>Only a snapshot in the state <c>created</c> can fill a volume.</summary>
    public string? State { get; init; }

    /// <summary>It was deleted, and may stay listed while a volume that it has filled exists.</summary>
    [JsonIgnore]
    public bool IsLeaving => State is "destroying" or "partially-destroyed" or "destroyed";
}
