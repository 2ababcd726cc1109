using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Machines;

namespace Masterplan.Rehearsal.Cloud.Resources;

/// <summary>Assumption: deleting a volume that is attached or has snapshots is answered with a conflict.</summary>
internal sealed class BlockStorageResource(CloudState state, VolumeSnapshotResource snapshots, OperationQueue queue, QuotaLimits quota,
    IMachines machines, FaultPlan faults, TimeProvider clock) : IResource
{
    internal const int MostPerInstance = 5;
    private const string Kind = "block-storage";
    private const int DefaultSize = 100;
    private const int MostGib = 10_000;

    public IEnumerable<Route> Routes =>
    [
        new("GET block-storage",
            call => Json.Of(("block-storage-volumes", Json.Array(state.Volumes.All.Where(v => v.Zone == call.Zone).Select(Shape)))),
            "list-block-storage-volumes"),
        new("GET block-storage/*", call => Shape(Find(call)), "get-block-storage-volume"),
        new("POST block-storage", Create, "create-block-storage-volume"),
        new("PUT block-storage/*:resize-volume", Resize, "resize-block-storage-volume"),
        new("DELETE block-storage/*", Delete, "delete-block-storage-volume"),
        new("PUT block-storage/*:attach", Attach, "attach-block-storage-volume-to-instance"),
        new("PUT block-storage/*:detach", Detach, "detach-block-storage-volume"),
    ];

    public IEnumerable<Effect> Effects =>
    [
        new("create-block-storage-volume", o => Become(o, VolumeRecord.Detached), o => state.Volumes.Remove(o.Target), FillAsync),
        new("delete-block-storage-volume", Remove, o => Become(o, VolumeRecord.Detached)),
        new("attach-block-storage-volume-to-instance", o => Become(o, VolumeRecord.Attached), o => Become(o, VolumeRecord.Detached),
            PlaceAsync),
        new("detach-block-storage-volume", o => Become(o, VolumeRecord.Detached), o => Become(o, VolumeRecord.Attached), PlaceAsync),
    ];

    private JsonObject Shape(VolumeRecord volume) => Json.Of(
        ("id", volume.Id),
        ("name", volume.Name),
        ("size", volume.Size),
        ("blocksize", 4096),
        ("state", volume.State),
        ("encrypted", false),
        ("created-at", volume.CreatedAt),
        ("instance", volume.Instance is { } id ? Reply.Ref(id) : null),
        ("block-storage-snapshots", Json.ArrayOrNothing(SnapshotsOf(volume).Select(s => Reply.Ref(s.Id)))));

    private IEnumerable<VolumeSnapshotRecord> SnapshotsOf(VolumeRecord volume) =>
        state.VolumeSnapshots.All.Where(s => s.Volume == volume.Id);

    private VolumeRecord Find(Call call) =>
        state.Volumes.Find(call.Id) is { } volume && volume.Zone == call.Zone ? volume : throw Refusal.NotFound("Block storage volume");

    private JsonObject Create(Call call)
    {
        quota.Demand(QuotaLimits.Volumes);
        var source = call.Body.Has("block-storage-snapshot")
            ? snapshots.Find(call.Body.RequiredId("block-storage-snapshot"), call.Zone) : null;
        if (source is { State: not "created" })
            throw Refusal.Conflict($"Snapshot is {source.State}");
        var size = call.Body.Number("size", source?.Size ?? 1, MostGib) ?? source?.Size ?? DefaultSize;
        quota.Demand(QuotaLimits.VolumeGib, size);
        var volume = new VolumeRecord(Surroundings.Current.NewId(), call.Zone, call.Body.Text("name") ?? "", size, VolumeRecord.Creating,
            Reply.Now(clock));
        volume = volume with { Source = source?.Name };
        state.Volumes.Put(volume.Id, volume);
        return Start("create-block-storage-volume", volume, source?.Id);
    }

    /// <summary>The only change that is answered with the volume instead of an operation.</summary>
    private JsonObject Resize(Call call)
    {
        var volume = Find(call);
        if (volume.Instance is { } id && state.Instances.Find(id)?.State != InstanceStates.Stopped)
            throw Refusal.Conflict("Volume is attached to a running instance");
        var size = call.Body.Number("size", volume.Size, MostGib) ?? throw Refusal.Bad("'size' is required");
        quota.Demand(QuotaLimits.VolumeGib, size - volume.Size);
        volume = volume with { Size = size };
        state.Volumes.Put(volume.Id, volume);
        return Shape(volume);
    }

    private JsonObject Delete(Call call)
    {
        var volume = Find(call);
        if (volume.Instance is not null || (faults.SnapshotsHoldTheirVolume && SnapshotsOf(volume).Any()))
            throw Refusal.Conflict(volume.Instance is null ? "Volume has snapshots" : "Volume is attached");
        return Start("delete-block-storage-volume", volume with { State = VolumeRecord.Deleting });
    }

    private void Remove(OperationRecord operation)
    {
        if (faults.IsOn(FaultNames.SnapshotsCascade) && state.Volumes.Find(operation.Target) is { } volume)
            SnapshotsOf(volume).ToList().ForEach(snapshot => state.VolumeSnapshots.Remove(snapshot.Id));
        state.Volumes.Remove(operation.Target);
    }

    private JsonObject Attach(Call call)
    {
        var volume = Find(call);
        var instance = state.InstanceOf(call);
        if (volume.State != VolumeRecord.Detached)
            throw Refusal.Conflict($"Volume is {volume.State}");
        if (state.Volumes.All.Count(other => other.Instance == instance.Id) >= MostPerInstance)
            throw Refusal.Conflict($"Instance has {MostPerInstance} volumes");
        return Start("attach-block-storage-volume-to-instance", volume with { State = VolumeRecord.Attaching, Instance = instance.Id });
    }

    private JsonObject Detach(Call call)
    {
        var volume = Find(call);
        if (volume.State != VolumeRecord.Attached)
            throw Refusal.Conflict("Volume not attached");
        return Start("detach-block-storage-volume", volume with { State = VolumeRecord.Detaching });
    }

    private JsonObject Start(string command, VolumeRecord volume, Guid? source = null)
    {
        state.Volumes.Put(volume.Id, volume);
        return queue.Start(command, volume.Id, volume.Name, Durations.Attach, Kind, source);
    }

    private Task FillAsync(OperationRecord operation, CancellationToken cancellationToken) =>
        operation.Other is { } snapshot ? machines.CopyVolumeAsync(snapshot, operation.Target, cancellationToken) : Task.CompletedTask;

    private Task PlaceAsync(OperationRecord operation, CancellationToken cancellationToken)
    {
        VolumeRecord volume;
        lock (state.Gate)
            volume = state.Volumes.Find(operation.Target)!;
        var machine = volume.State == VolumeRecord.Attaching ? volume.Instance : null;
        return machines.PlaceVolumeAsync(volume.Id, volume.Size, machine, cancellationToken);
    }

    private void Become(OperationRecord operation, string next)
    {
        var volume = state.Volumes.Find(operation.Target) ?? throw Refusal.NotFound("Block storage volume");
        state.Volumes.Put(volume.Id, volume with { State = next, Instance = next == VolumeRecord.Attached ? volume.Instance : null });
    }
}

internal sealed class VolumeSnapshotResource(
    CloudState state, OperationQueue queue, IMachines machines, FaultPlan faults, TimeProvider clock) : IResource
{
    private const string Kind = "block-storage-snapshot";
    private const int MostPerVolume = 20;

    public IEnumerable<Route> Routes =>
    [
        new("GET block-storage-snapshot",
            call => Json.Of(("block-storage-snapshots",
                Json.Array(state.VolumeSnapshots.All.Where(s => s.Zone == call.Zone).Select(Shape)))), "list-block-storage-snapshots"),
        new("GET block-storage-snapshot/*", call => Shape(Find(call.Id, call.Zone)), "get-block-storage-snapshot"),
        new("POST block-storage/*:create-snapshot", Create, "create-block-storage-snapshot"),
        new("DELETE block-storage-snapshot/*",
            call => Start("delete-block-storage-snapshot", Find(call.Id, call.Zone) with { State = "destroying" }),
            "delete-block-storage-snapshot"),
    ];

    public IEnumerable<Effect> Effects =>
    [
        new("create-block-storage-snapshot", Keep, Remove,
            (o, cancellation) => machines.CopyVolumeAsync(o.Other!.Value, o.Target, cancellation)),
        new("delete-block-storage-snapshot", Remove, Keep),
    ];

    internal VolumeSnapshotRecord Find(Guid id, string zone) =>
        state.VolumeSnapshots.Find(id) is { } snapshot && snapshot.Zone == zone ? snapshot
            : throw Refusal.NotFound("Block storage snapshot");

    /// <summary>The API makes <c>volume-size</c> optional and names no unit, so nothing may rely on it.</summary>
    private static JsonObject Shape(VolumeSnapshotRecord snapshot) => Json.Of(
        ("id", snapshot.Id),
        ("name", snapshot.Name),
        ("size", snapshot.Size),
        ("state", snapshot.State),
        ("created-at", snapshot.CreatedAt),
        ("block-storage-volume", Reply.Ref(snapshot.Volume)));

    private JsonObject Create(Call call)
    {
        var volume = state.Volumes.Find(call.Id) is { } found && found.Zone == call.Zone ? found
            : throw Refusal.NotFound("Block storage volume");
        if (faults.IsOn(FaultNames.StorageQuota))
            throw Refusal.Conflict($"Quota exceeded for resource '{Kind}'");
        if (state.VolumeSnapshots.All.Count(snapshot => snapshot.Volume == volume.Id) >= MostPerVolume)
            throw Refusal.Conflict($"Volume has {MostPerVolume} snapshots");
        return Start("create-block-storage-snapshot",
            new(Surroundings.Current.NewId(), call.Zone, call.Body.Text("name") ?? "", volume.Id, volume.Size, "creating",
                Reply.Now(clock)));
    }

    private JsonObject Start(string command, VolumeSnapshotRecord snapshot)
    {
        state.VolumeSnapshots.Put(snapshot.Id, snapshot);
        return queue.Start(command, snapshot.Id, snapshot.Name, Durations.Attach, Kind, snapshot.Volume);
    }

    private void Keep(OperationRecord operation) =>
        state.VolumeSnapshots.Put(operation.Target, state.VolumeSnapshots.Find(operation.Target)! with { State = "created" });

    private void Remove(OperationRecord operation) => state.VolumeSnapshots.Remove(operation.Target);
}
