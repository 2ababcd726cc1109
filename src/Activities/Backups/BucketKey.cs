namespace Masterplan.Activities.Etcd.Backups;

public sealed record BucketKey(string Id, string Secret)
{
    public const string IdSetting = "MASTERPLAN_BUCKET_KEY";
    public const string SecretSetting = "MASTERPLAN_BUCKET_SECRET";

    public override string ToString() => $"key '{Id}'";
}
