using System.Text.Json.Nodes;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Tests.Health.Usage;

public sealed class UserObjectRuleTests
{
    private static readonly DateTimeOffset Noon = new(2031, 3, 3, 12, 0, 0, TimeSpan.Zero);

    private static readonly JsonObject[] IngressClasses =
    [
        Parse("""
            metadata: {name: traefik, annotations: {ingressclass.kubernetes.io/is-default-class: 'true'}}
            spec: {controller: traefik.io/ingress-controller}
            """),
        Parse("{metadata: {name: nginx}, spec: {controller: k8s.io/ingress-nginx}}"),
        Parse("{metadata: {name: tunnel}, spec: {controller: example.org/tunnel}}"),
    ];

    private static readonly JsonObject[] StorageClasses =
    [
        Parse("{metadata: {name: now}, provisioner: disks}"),
        Parse("{metadata: {name: later}, provisioner: disks, volumeBindingMode: WaitForFirstConsumer}"),
    ];

    /// <summary>Each row replaces one text in the second of two Ingresses that conflict.</summary>
    [Theory]
    [InlineData("/app", "/app", true)]
    [InlineData("/app", "/app/", true)]
    [InlineData("Prefix", "ImplementationSpecific", true)]
    [InlineData("ingressClassName: traefik", "ingressClassName: null", true)]
    [InlineData("note: a", "nginx.ingress.kubernetes.io/canary: 'false'", true)]
    [InlineData("/app", "/app/admin", false)]
    [InlineData("Prefix", "Exact", false)]
    [InlineData("shop.example", "www.example", false)]
    [InlineData("name: second-service", "name: first-service", false)]
    [InlineData("ingressClassName: traefik", "ingressClassName: nginx", false)]
    [InlineData("note: a", "nginx.ingress.kubernetes.io/canary: 'true'", false)]
    [InlineData("note: a", "traefik.ingress.kubernetes.io/router.entrypoints: websecure", false)]
    [InlineData("note: a", "traefik.ingress.kubernetes.io/router.priority: '9'", false)]
    [InlineData("labels: {}", "labels: {acme.cert-manager.io/http01-solver: 'true'}", false)]
    [InlineData("labels: {}", "deletionTimestamp: '2031-03-03T12:00:00Z'", false)]
    public void Ingresses_conflict_if_the_same_requests_lead_to_different_backends(string text, string other, bool conflict)
    {
        JsonObject[] ingresses = [Parse(Ingress("first")), Parse(Ingress("second").Replace(text, other, StringComparison.Ordinal))];

        var found = IngressConflict.Among(ingresses, IngressClasses).Select(one => $"{one.Route} {string.Join(' ', one.Ingresses)}");

        found.ShouldBe(conflict ? ["shop.example/app shop/first shop/second"] : []);
    }

    [Theory]
    [InlineData("tunnel")]
    [InlineData("missing")]
    public void Ingresses_of_an_unknown_controller_may_share_a_route(string className)
    {
        JsonObject[] ingresses = [Parse(Ingress("first", className)), Parse(Ingress("second", className))];

        IngressConflict.Among(ingresses, IngressClasses).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("Bound", 60, "volumeName: a", "", null)]
    [InlineData("Lost", 0, "volumeName: a", "", "its PersistentVolume 'a' was deleted")]
    [InlineData("Lost", 60, "volumeName: a", "deletionTimestamp: now", null)]
    [InlineData("Pending", 9, "storageClassName: now", "", null)]
    [InlineData("Pending", 11, "storageClassName: now", "", "the provisioner 'disks'")]
    [InlineData("Pending", 11, "storageClassName: later", "", null)]
    [InlineData("Pending", 11, "storageClassName: later", "annotations: {volume.kubernetes.io/selected-node: a}", "the provisioner")]
    [InlineData("Pending", 11, "storageClassName: typo", "", "its StorageClass 'typo' does not exist")]
    [InlineData("Pending", 11, "", "", "it has no StorageClass")]
    [InlineData("Pending", 11, "volumeName: a", "", "its PersistentVolume 'a' is missing")]
    public void A_claim_is_reported_once_waiting_is_no_excuse(string phase, int minutes, string spec, string metadata, string? reason)
    {
        var created = $"creationTimestamp: '{Noon.AddMinutes(-minutes):O}'";
        var claim = Parse($"{{metadata: {{{created}, {metadata}}}, spec: {{{spec}}}, status: {{phase: {phase}}}}}");

        var found = UnboundClaim.Of(JsonNode.Parse(claim.ToJsonString())!.AsObject(), StorageClasses, Noon);

        (found?.Reason[..(reason?.Length ?? 0)]).ShouldBe(reason);
    }

    [Fact]
    public void These_mistakes_harm_health_but_stop_no_soak()
    {
        var drift = new DriftReading
        {
            IngressConflicts = new([new("a/", ["shop/old", "shop/new"]), new("b/", ["shop/old", "shop/new"])]),
            UnboundClaims = new([new("shop", "pending", IsLost: false, "so"), new("shop", "lost", IsLost: true, "so")]),
        };
        var snapshot = Snapshots.Sound with { Drift = drift };

        var conditions = new UserObjectRule().Judge(snapshot).ToList();

        conditions.Where(one => one.IsFinding).Select(one => one.Key).ShouldBe(["ingress-conflict/shop/new", "volume-claim/shop/lost"]);
        conditions.Where(one => one.IsDue).Select(one => one.Key).ShouldBe(["volume-claim/shop/pending"]);
        Baseline.WithWorkloads(snapshot).Problems.ShouldBeEmpty();
    }

    private static string Ingress(string name, string className = "traefik") => $$"""
        metadata: {name: {{name}}, namespace: shop, labels: {}, annotations: {note: a} }
        spec:
          ingressClassName: {{className}}
          rules:
          - host: shop.example
            http: {paths: [{path: /app, pathType: Prefix, backend: {service: {name: {{name}}-service} } }]}
        """;

    private static JsonObject Parse(string yaml) => YamlObjects.Parse(yaml)[0].AsObject();
}
