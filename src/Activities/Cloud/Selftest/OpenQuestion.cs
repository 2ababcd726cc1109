namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>An assumption about Exoscale or Flatcar that their documentation does not settle.</summary>
internal sealed record OpenQuestion(string Id, string Text)
{
    public static OpenQuestion Patches { get; } = new("patches", "Which newer patches of Kubernetes exist?");

    public static OpenQuestion Quotas { get; } = new("quotas", "Which quotas does the account have?");

    public static OpenQuestion Boot { get; } =
        new("boot", "Does the image boot, and take Masterplan's Ignition config?");

    public static OpenQuestion ApiAddress { get; } =
        new("api-address", "Does the health check of the API's elastic IP accept the API servers?");

    public static OpenQuestion OwnAddress { get; } =
        new("own-address", "Does a worker reach its own site at the elastic IP of ingress?");

    public static OpenQuestion VolumeKey { get; } =
        new("volume-key", "Does the volume key's rule for its zone admit the driver?");

    public static OpenQuestion Memory { get; } =
        new("memory", "Does a small master have the 768 MiB that restore tests and undelete need?");

    public static OpenQuestion Extension { get; } =
        new("extension", "Does Flatcar publish its extension for Exoscale with its updates?");

    public static OpenQuestion SameVersion { get; } =
        new("same-version", "Does flatcar-update install the version that is running?");

    public static OpenQuestion Bucket { get; } = new("bucket", "Does the bucket accept Masterplan's uploads?");

    public static OpenQuestion BucketVersions { get; } =
        new("bucket-versions", "Can an overwritten and deleted object be read from its old version?");

    public static OpenQuestion BucketLock { get; } =
        new("bucket-lock", "Are old versions safe from the bucket's key?");

    public static OpenQuestion ManySnapshots { get; } =
        new("many-snapshots", "May 16 snapshots be ordered at once?");

    public static OpenQuestion SnapshotFields { get; } =
        new("snapshot-fields", "Does the list of snapshots have 'state' and 'volume-size'?");

    public static OpenQuestion UsedSnapshot { get; } =
        new("used-snapshot", "Can a snapshot be deleted after it has filled a volume?");

    public static OpenQuestion VolumeFirst { get; } =
        new("volume-first", "Can a volume be deleted before its snapshot?");

    public static OpenQuestion Groups { get; } =
        new("groups", "Is a new anti-affinity group listed at once, and may it be created or deleted twice?");

    public static OpenQuestion IngressFromMaster { get; } =
        new("ingress-from-master", "Does a master reach the elastic IP of ingress?");

    public static OpenQuestion WireGuard { get; } = new("wireguard", "Does the kernel's WireGuard connect two nodes?");

    public static IReadOnlyList<OpenQuestion> All { get; } =
    [
        Patches, Quotas, Boot, ApiAddress, OwnAddress, VolumeKey, Memory, Extension, SameVersion, Bucket,
        BucketVersions, BucketLock, ManySnapshots, SnapshotFields, UsedSnapshot, VolumeFirst, Groups, IngressFromMaster,
        WireGuard,
    ];
}

/// <summary>The text of an unsettled answer says why the question is still open.</summary>
internal sealed record Answer(bool IsSettled, string Text)
{
    public static Answer Settled(string text) => new(IsSettled: true, text);

    public static Answer Open(string reason) => new(IsSettled: false, reason);
}
