using Masterplan.Activities.Backups.Drills;

namespace Masterplan.Activities.Tests.Backups.Drills;

/// <summary>The keys have the layout of a real API server.</summary>
public sealed class StoredKeysTests
{
    private static readonly ApiResource[] Resources =
    [
        new("example.org", "v1", "services", "Svc", IsNamespaced: true) { IsCustom = true },
        new("", "v1", "services", "Service", IsNamespaced: true),
        new("", "v1", "endpoints", "Endpoints", IsNamespaced: true),
        new("", "v1", "nodes", "Node", IsNamespaced: false),
        new("apps", "v1", "deployments", "Deployment", IsNamespaced: true),
        new("rbac.authorization.k8s.io", "v1", "clusterroles", "ClusterRole", IsNamespaced: false),
    ];

    [Theory]
    [InlineData("/registry/services/specs/shop/web", "/api/v1/namespaces/shop/services/web")]
    [InlineData("/registry/services/endpoints/shop/web", "/api/v1/namespaces/shop/endpoints/web")]
    [InlineData("/registry/example.org/services/shop/web", "/apis/example.org/v1/namespaces/shop/services/web")]
    [InlineData("/registry/minions/prod-worker-1", "/api/v1/nodes/prod-worker-1")]
    [InlineData("/registry/deployments/shop/web", "/apis/apps/v1/namespaces/shop/deployments/web")]
    [InlineData("/registry/clusterroles/system:node", "/apis/rbac.authorization.k8s.io/v1/clusterroles/system:node")]
    public void A_key_leads_to_its_object(string key, string path)
    {
        var (resource, ids) = new StoredKeys([key], Resources).Served.ShouldHaveSingleItem();
        resource.PathOf(ids.ShouldHaveSingleItem().Key).ToString().ShouldBe(path);
    }

    [Fact]
    public void Keys_without_an_api_are_kept_apart_and_the_servers_own_are_left_out()
    {
        string[] keys = ["/registry/workloads/shop/a", "/registry/old.org/things/b", "/registry/ranges/serviceips", "/registry/masterleases/10.0.0.1"];
        var stored = new StoredKeys(keys, Resources);
        stored.Served.ShouldBeEmpty();
        stored.Unserved.Keys.ShouldBe(["/registry/workloads", "/registry/old.org/things"]);
    }
}
