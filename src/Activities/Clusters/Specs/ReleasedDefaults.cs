namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The values of fields that a cluster's record lacks, because an earlier release wrote it.</summary>
internal static class ReleasedDefaults
{
    /// <summary>Where the defaults of format 0 differ from those of format 1.</summary>
    private const string Format0 = """
        {
          "defaults": {
            "etcd.version": "v3.6.15",
            "network.flannelVersion": "v0.28.10",
            "operatingSystem.version": "4757.2.1",
            "addOns.volumes": false,
            "addOns.networkPolicies": false,
            "addOns.loadBalancers": false,
            "images.haproxy": "docker.io/library/haproxy:3.2-alpine",
            "images.coreDns": "registry.k8s.io/coredns/coredns:v1.14.6",
            "images.metricsServer": "registry.k8s.io/metrics-server/metrics-server:v0.9.0",
            "images.ingress": "docker.io/nginx/nginx-ingress:5.5.4"
          }
        }
        """;

    /// <summary>
    /// The defaults of format 1, which stored only the user's text. Its lines never change. A new field adds a line with the value that
    /// leaves existing clusters as they are.
    /// </summary>
    internal static JsonElement OfExistingClusters { get; } = Load();

    /// <summary>The column Resolved for a cluster that was stored in format 0. Never throws.</summary>
    public static string OfFormat0(string specYaml, string cluster)
    {
        var stored = new StoredSpec(cluster, specYaml, Format0, version: "");
        return stored.Problem is null ? stored.Keep().Resolved : Format0;
    }

    /// <summary>A later add-on needs no line: it is off, and gets the image of the release that switches it on.</summary>
    internal static object Of(SpecField field)
    {
        if (OfExistingClusters.TryGetProperty(field.KeyOfDefault, out var value))
            return field.Read(value);
        return field is { Owner: AddOnsSpec, Value: bool } ? false : field.Value;
    }

    private static JsonElement Load()
    {
        using var stream = typeof(ReleasedDefaults).Assembly.GetManifestResourceStream("Specs/existing-clusters.json")!;
        using var document = JsonDocument.Parse(stream);
        return document.RootElement.Clone();
    }
}
