using Masterplan.Activities.Backups;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Simulator.Actors;

/// <summary>A team whose database is on a volume that its storage class would delete with the claim.</summary>
internal sealed class DatabaseTeam(Scene scene)
{
    public const string Space = "books";
    public const string Claim = "ledger";
    public const string OwnSnapshot = "before-the-migration";

    private const string Database = $$"""
        metadata: {name: {{Claim}} }
        spec:
          strategy: {type: Recreate}
          selector: {matchLabels: {app: ledger} }
          template:
            metadata: {labels: {app: ledger} }
            spec:
              containers: [{name: app, image: example.org/ledger}]
              volumes: [{name: data, persistentVolumeClaim: {claimName: {{Claim}} } }]
        """;

    private const string Storage = $$"""
        metadata: {name: {{Claim}} }
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi} } }
        """;

    public bool IsCovered => scene.Plan.Spec.SavedVolumes().Any(entry => entry.Matches(Space, labels: null));

    /// <summary>The one that the claim had at the last accident.</summary>
    public Guid? DamagedVolume { get; set; }

    /// <summary>Null unless the claim has one.</summary>
    public Guid? Volume
    {
        get
        {
            var objects = scene.World.Cluster?.Objects;
            var name = objects?.Find("persistentvolumeclaims", Space, Claim).Text("spec", "volumeName");
            return BoundClaim.CloudIdOf(objects?.Find("persistentvolumes", "", name ?? ""));
        }
    }

    /// <summary>Those of the claim's volume that backups have taken.</summary>
    public List<string> Snapshots =>
        Volume is { } id ? [.. scene.World.SnapshotsOf(id).Except([OwnSnapshot])] : [];

    public bool Install() => scene.Workloads.Try(objects =>
    {
        objects.Create("namespaces", "", Json.Of(("metadata", Json.Of(("name", Space)))));
        objects.Create("persistentvolumeclaims", Space, Yaml.Parse(Storage)!.AsObject());
        objects.Create("deployments", Space, Yaml.Parse(Database)!.AsObject());
    });

    /// <summary>Null if the claim has the data that an undelete should have brought back.</summary>
    public string? MissingData(bool isReverted)
    {
        if (Volume is not { } volume)
            return "the PVC has no volume";
        if (!isReverted)
            return volume == DamagedVolume ? null : "the PVC lacks its old volume";

        var isFilled = volume != DamagedVolume && scene.World.SourceOf(volume) is not (null or OwnSnapshot);
        return isFilled ? null : "the PVC does not have the data of a backup";
    }
}
