using System.Text.Json.Nodes;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Admission;

namespace Masterplan.Activities.Tests.Kubernetes.Admission;

public sealed class VitalWritesTests
{
    private const string SparesItself = "namespaceSelector: {matchExpressions: [{key: webhooks, operator: NotIn, values: [never]}]}";
    private const string OptIn = "namespaceSelector: {matchLabels: {injection: enabled}}";

    private static readonly Dictionary<string, JsonObject> Labels = new() { ["policy"] = new() { ["webhooks"] = "never" } };

    [Theory]
    [InlineData("*", "*", "*", "", true)]
    [InlineData("*", "*/*", "*", "", true)]
    [InlineData("*", "*", "*", OptIn, true)]
    [InlineData("*", "*", "Namespaced", OptIn, false)]
    [InlineData("*", "*", "*", "objectSelector: {matchExpressions: [{key: checked, operator: Exists}]}", false)]
    [InlineData("", "*/status", "Cluster", "", true)]
    [InlineData("", "pods", "*", "", true)]
    [InlineData("", "pods", "*", SparesItself, false)]
    [InlineData("", "pods", "*", OptIn, false)]
    [InlineData("", "pods/exec", "*", "", false)]
    [InlineData("", "namespaces", "*", "", false)]
    [InlineData("cert-manager.io", "*/*", "*", "", false)]
    [InlineData("networking.k8s.io", "ingresses", "*", "", false)]
    public void Only_webhooks_that_can_block_the_control_plane_or_their_own_pods_count(string group, string resource, string scope, string selector, bool counts)
    {
        var webhook = YamlObjects.Parse($$$"""
            clientConfig: {service: {namespace: policy, name: policy}}
            rules: [{operations: [CREATE, UPDATE], apiGroups: ["{{{group}}}"], resources: ["{{{resource}}}"], scope: "{{{scope}}}"}]
            {{{selector}}}
            """).Single();

        VitalWrites.PassThrough(webhook, Labels).ShouldBe(counts);
    }
}
