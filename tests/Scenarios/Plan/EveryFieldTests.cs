using System.Reflection;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsals.Harness;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Plan;

/// <summary>Walks the spec's schema, and changes each field of a living cluster. PlanTests shows that a run makes the steps of its plan.</summary>
public sealed class EveryFieldTests
{
    private const string Cluster = """
        {
          "masters": {"count": 3}, "workers": {"count": 2}, "workerPools": [{"name": "extra", "count": 2}],
          "access": {"oidc": {"issuer": "https://login.example.org", "clientId": "kubernetes"}},
          "addOns": {"autoscaler": "masterplan.example.org:8443"}
        }
        """;

    /// <summary>This cluster has no Service of type LoadBalancer, no Cilium and no NGINX.</summary>
    private static readonly string[] Unused = ["addOns.loadBalancers", "images.cilium", "images.ciliumOperator", "images.ingress"];

    /// <summary>`plan` shows the removal or upgrade that a bootstrap refuses.</summary>
    private static readonly string[] OnlyForApply =
        ["workers.skip", "workerPools.skip", "workerPools.name", "kubernetes.version"];

    /// <summary>For fields whose type does not suggest another valid value, by the end of their path.</summary>
    private static readonly Dictionary<string, JsonNode> Others = JsonNode.Parse("""
        {
          "workerPools.name": "other", "name": "other", "zone": "de-fra-1", "masters.count": 5, "count": 4, "instanceType": "standard.huge",
          "labels": {"team": "shop"}, "taints": ["team=shop:PreferNoSchedule"], "privateNetworks": ["backend"], "skip": [1],
          "autoscale.max": 5, "kubernetes.version": "v1.37.1", "serviceCidr": "10.101.0.0/16", "clusterDomain": "example.local",
          "endpointName": "api.example.org", "serviceAccountIssuers": ["https://issuer.example.org"], "etcd.version": "v3.6.19",
          "plugin": "cilium", "encryption": "none", "private": "backend", "podCidr": "10.245.0.0/16", "flannelVersion": "v0.28.12", "cniPluginsVersion": "v1.9.2",
          "flannelCniPluginVersion": "v1.9.2-flannel1", "operatingSystem.version": "4757.2.7", "imageUrl": "https://example.org/flatcar.qcow2",
          "imageMd5": "0123456789abcdef0123456789abcdef", "bootMode": "legacy", "Cidrs": ["127.0.0.0/8", "203.0.113.0/24"],
          "issuer": "https://other.example.org", "clientId": "other", "certificateAuthority": "no certificate", "Claim": "other",
          "addOns.ingress": "none", "standbyIngress": "nginx", "addOns.autoscaler": "other.example.org:8443", "mirror": "https://mirror.example.org",
          "registries": {"docker.io": "https://mirror.example.org"}, "timeZone": "Europe/Zurich", "start": "02:00", "bucket": "backups",
          "checksums": {"https://example.org/file": "SHA512"},
          "backup.endpoint": "https://s3.example.org", "settingsVersion": 1, "days": ["Sat"], "freezes": ["2026-12-24"],
          "manifests": [{"name": "own", "content": "{apiVersion: v1, kind: ConfigMap, metadata: {name: own}}"}], "helmVersion": "v4.2.1",
          "charts": [{"name": "web", "repository": "https://charts.example.org", "version": "1.0.0"}],
          "flags": {"v": "2"}, "featureGates": {"ContextualLogging": "true"}, "kubelet": {"maxPods": 50},
          "files": [{"path": "/etc/own", "content": "a"}], "sysctls": {"vm.swappiness": "1"}, "kernelModules": ["iscsi_tcp"],
          "autoUpgrade": "patch", "health.http": [{"name": "shop", "url": "https://shop.example.org"}],
          "health.prometheus": [{"name": "up", "url": "https://prometheus.example.org", "query": "up", "min": "1"}],
          "health.jobs": [{"name": "smoke", "image": "busybox"}], "backup.volumes": [{"namespace": "shop"}],
          "autoUpgradeFollows": "staging", "everyMinutes": 15, "hooks": [{"name": "silence", "before": "unknown"}],
          "triggers": [{"name": "nightly", "workflow": "cluster-backup", "cron": "0 3 * * *"}],
          "firewallRules": [{"ports": ["9100"], "cidrs": ["203.0.113.0/24"]}], "level": "restricted", "exemptNamespaces": ["monitoring"],
          "upgradeSoak": "2d", "bastion.address": "198.51.100.7", "bastion.user": "jump", "hostKey": "no key", "privateKey": "${secret:jump}"
        }
        """.Replace("SHA512", new('a', 128), StringComparison.Ordinal))!.AsObject().ToDictionary(pair => pair.Key, pair => pair.Value!);

    [Fact]
    [Trait("Length", "long")]
    public async Task A_change_of_any_field_is_refused_or_has_the_effect_that_the_field_declares()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Write(Cluster));
        var schema = JsonNode.Parse(await File.ReadAllTextAsync(Repository.PathOf("src/Activities/Clusters/Specs/cluster-spec.schema.json")))!;
        var fields = Fields(schema, "").ToList();
        var ignored = new List<string>();

        foreach (var (path, field) in fields)
        {
            var file = stage.Write(With(path, OtherValue(path, field)));
            var plan = await stage.RunAsync("plan", "demo", "--spec", file);
            if (OnlyForApply.Contains(path))
            {
                plan.ShouldSucceed().Steps().WithoutRecords().ShouldNotBeEmpty(path);
                plan = await stage.RunAsync("bootstrap", "demo", "--spec", file, "--dry-run");
            }

            var isRefused = plan.ExitCode == 2 && plan.Errors.Contains(path.Split('.')[0], StringComparison.Ordinal);
            var effect = EffectOf(path);
            if (!isRefused && (plan.ExitCode != 0 || plan.Texts("changes").Count == 0 || !HasEffect(plan, path, effect)))
                ignored.Add($"{path} ({effect}): exit code {plan.ExitCode} {plan.Errors}");
        }

        fields.Count.ShouldBeGreaterThan(80);
        ignored.ShouldBeEmpty();
    }

    private static bool HasEffect(Ended plan, string path, ChangeEffect effect) => effect switch
    {
        ChangeEffect.Fixed or ChangeEffect.FixedForExistingNodes or ChangeEffect.NeedsUpgrade => false,
        ChangeEffect.NextUse => plan.Steps().WithoutRecords().Count == 0,
        ChangeEffect.ReplacesNodes => plan.Texts("losses").Count > 0,
        _ when path == "access.apiElasticIp" => plan.Steps().WithoutRecords().Count > 0 && plan.Texts("losses").Count == 1,
        _ => plan.Texts("losses").Count == 0 && (plan.Steps().WithoutRecords().Count > 0 || Unused.Contains(path)),
    };

    private static ChangeEffect EffectOf(string path)
    {
        var (owner, property) = (typeof(ClusterSpec), default(PropertyInfo));
        foreach (var name in path.Split('.'))
        {
            property = owner.GetProperty(name, BindingFlags.Public | BindingFlags.Instance | BindingFlags.IgnoreCase)!;
            owner = name == "workerPools" ? typeof(WorkerPoolSpec) : property.PropertyType;
        }

        return property!.GetCustomAttribute<OnChangeAttribute>()!.Effect;
    }

    private static IEnumerable<(string Path, JsonNode Field)> Fields(JsonNode schema, string prefix) =>
        schema["properties"]!.AsObject().SelectMany(member => member.Key != "workerPools" && member.Value!["properties"] is null
            ? [($"{prefix}{member.Key}", member.Value)]
            : Fields(member.Value!["items"] ?? member.Value, $"{prefix}{member.Key}."));

    private static JsonNode OtherValue(string path, JsonNode field)
    {
        if (path.StartsWith("images.", StringComparison.Ordinal))
            return "example.org/other:v9.9.9";
        if (Others.FirstOrDefault(other => path.EndsWith(other.Key, StringComparison.Ordinal)).Value is { } value)
            return value.DeepClone();
        return (string?)field["type"] switch
        {
            "boolean" => !(bool)field["default"]!,
            "integer" => (int)field["default"]! + 1,
            _ => throw new InvalidOperationException($"Add another value for {path} to {nameof(Others)}."),
        };
    }

    private static string With(string path, JsonNode value)
    {
        var (spec, names) = (JsonNode.Parse(Cluster)!, path.Split('.'));
        var owner = spec;
        foreach (var name in names.SkipLast(1))
            owner = (owner[name] ??= new JsonObject()) is JsonArray pools ? pools[0]! : owner[name]!;
        owner[names[^1]] = value;
        return spec.ToJsonString();
    }
}
