using Masterplan.Activities.Records.Claims;

[assembly: Operation(typeof(KeyRotationOperation))]

namespace Masterplan.Host.Clusters.Certificates;

internal sealed class KeyRotationOperation : Operation
{
    public override string Id => "encryption-key-rotation";

    public override string Command => "certificates";

    public override string Switch => "--rotate-encryption-key";

    public override string Summary =>
        "Replace the key that encrypts Kubernetes Secrets in etcd. Masters restart three times, one at a time.";

    public override string Label => "Rotate encryption key";

    public override string Page => "encryption";

    public override int Rank => 75;

    public override Footprint Footprint => Footprint.Routine with { Keeps = Parts.None };

    public override IReadOnlyList<string> Effects =>
        ["A new key encrypts every Kubernetes Secret. Masters restart three times, one at a time. Pods continue."];
}
