using System.Text.Json.Nodes;
using k8s.Models;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Tests.Kubernetes;

public sealed class ApiPathTests
{
    [Fact]
    public void A_model_gives_its_group_version_and_plural()
    {
        string[] paths =
        [
            ApiPath.List<V1Node>(), ApiPath.List<Corev1Event>("shop"), ApiPath.Of<V2HorizontalPodAutoscaler>("shop", "web"),
            ApiPath.Of<V1ClusterRoleBinding>("system:node"), ApiPath.List<V1Ingress>().InOrAll(""), ApiPath.List<V1TokenReview>(),
        ];

        paths.ShouldBe(
        [
            "/api/v1/nodes", "/api/v1/namespaces/shop/events", "/apis/autoscaling/v2/namespaces/shop/horizontalpodautoscalers/web",
            "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/system:node", "/apis/networking.k8s.io/v1/ingresses",
            "/apis/authentication.k8s.io/v1/tokenreviews",
        ]);
    }

    [Theory]
    [InlineData("a/../../nodes")]
    [InlineData("a?dryRun=All&b#c")]
    [InlineData("a b%2F")]
    public void A_value_stays_in_its_place(string value)
    {
        var address = new Uri(new Uri("https://api.invalid"), ApiPath.Of<V1Secret>(value, value).WithLabels(value));

        address.AbsolutePath.Split('/').Select(Uri.UnescapeDataString).ShouldBe(["", "api", "v1", "namespaces", value, "secrets", value]);
        address.Query.Split('=').Select(Uri.UnescapeDataString).ShouldBe(["?labelSelector", value]);
    }

    [Fact]
    public void An_empty_namespace_does_not_mean_all() => $"{ApiPath.List<V1Pod>("")}".ShouldBe("/api/v1/namespaces//pods");

    [Theory]
    [InlineData("v1", "Namespace", null, "/api/v1/namespaces/x")]
    [InlineData("v1", "ConfigMap", "kube-system", "/api/v1/namespaces/kube-system/configmaps/x")]
    [InlineData("apps/v1", "Deployment", "web", "/apis/apps/v1/namespaces/web/deployments/x")]
    [InlineData("policy/v1", "PodDisruptionBudget", "web", "/apis/policy/v1/namespaces/web/poddisruptionbudgets/x")]
    [InlineData("rbac.authorization.k8s.io/v1", "ClusterRole", null, "/apis/rbac.authorization.k8s.io/v1/clusterroles/x")]
    [InlineData("networking.k8s.io/v1", "IngressClass", null, "/apis/networking.k8s.io/v1/ingressclasses/x")]
    [InlineData("networking.k8s.io/v1", "NetworkPolicy", "web", "/apis/networking.k8s.io/v1/namespaces/web/networkpolicies/x")]
    [InlineData("apiregistration.k8s.io/v1", "APIService", null, "/apis/apiregistration.k8s.io/v1/apiservices/x")]
    public void An_object_lives_where_its_kind_and_namespace_say(string version, string kind, string? space, string path) =>
        ApiPath.Of(Manifest(version, kind, space)).ToString().ShouldBe(path);

    private static JsonObject Manifest(string version, string kind, string? space) =>
        new() { ["apiVersion"] = version, ["kind"] = kind, ["metadata"] = new JsonObject { ["name"] = "x", ["namespace"] = space } };
}
