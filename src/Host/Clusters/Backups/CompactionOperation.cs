using Masterplan.Activities.Records.Claims;

[assembly: Operation(typeof(CompactionOperation))]

namespace Masterplan.Host.Clusters.Backups;

internal sealed class CompactionOperation : Operation
{
    public override string Id => "etcd-compaction";

    public override string Command => "compact";

    public override string Summary => "Return the unused space of etcd, and let a full etcd accept changes again.";

    public override string Label => "Compact etcd";

    /// <summary>A full etcd stops every other run, so its repair must not wait for them.</summary>
    public override Footprint Footprint => Footprint.Harmless;

    public override IReadOnlyList<string> Effects =>
        ["Both etcd clusters drop their history and return the space, one member at a time. Every object stays."];
}
