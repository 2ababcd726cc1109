using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Clusters.Records.Migrations;

internal static class Format0Specs
{
    /// <summary>Where the defaults of format 0 differ from those of format 1.</summary>
    private const string Defaults = """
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

    /// <summary>Never throws.</summary>
    public static (string Yaml, string Resolved) Migrate(string specYaml, string cluster)
    {
        var (yaml, defaults) = EarlierSpecText.Migrate(specYaml, Defaults);
        var stored = new StoredSpec(cluster, yaml, defaults, version: "");
        return (yaml, stored.Problem is null ? stored.Keep().Resolved : defaults);
    }
}
