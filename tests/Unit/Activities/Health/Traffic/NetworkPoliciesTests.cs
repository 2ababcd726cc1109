using k8s.Models;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Tests.Health.Traffic;

public sealed class NetworkPoliciesTests
{
    private const string Deny = "policyTypes: [Ingress, Egress]";
    private const string ToDns = "ports: [{port: 53, protocol: UDP}]";

    /// <summary>Semicolons separate the policies of the namespace.</summary>
    [Theory]
    [InlineData("pod", "probe", Deny, true)]
    [InlineData("pod", "other", Deny, false)]
    [InlineData("pod", "probe", "ingress: [{}]", false)]
    [InlineData("pod", "probe", $"{Deny}, ingress: [{{}}]", true)]
    [InlineData("pod", "probe", $"{Deny}; {Deny}, ingress: [{{}}], egress: [{{}}]", false)]
    [InlineData("pod", "probe", "podSelector: {matchLabels: {app: other}}", false)]
    [InlineData("pod", "probe", "ingress: [{from: [{podSelector: {}}]}]", false)]
    [InlineData("pod", "probe", "ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8}}]}]", true)]
    [InlineData("pod", "probe", "ingress: [{ports: [{port: 80}]}]", true)]
    [InlineData("webhook", "probe", "ingress: [{from: [{podSelector: {}}]}]", true)]
    [InlineData("webhook", "probe", "policyTypes: [Egress]", false)]
    [InlineData("api", "probe", "policyTypes: [Ingress]", false)]
    [InlineData("api", "probe", Deny, true)]
    [InlineData("dns", "probe", Deny, true)]
    [InlineData("dns", "probe", $"{Deny}, egress: [{{{ToDns}}}]", false)]
    [InlineData("dns", "dns", Deny, false)]
    [InlineData("dns", "dns", $"ingress: [{{{ToDns}, from: [{{namespaceSelector: {{}}}}]}}]", false)]
    [InlineData("dns", "dns", "ingress: [{from: [{namespaceSelector: {matchLabels: {a: b}}}]}]", true)]
    [InlineData("route", "dns", $"ingress: [{{{ToDns}}}]", true)]
    [InlineData("dns-server", "dns", Deny, false)]
    public void Only_a_policy_that_may_forbid_a_test_excuses_it(
        string kind, string space, string specs, bool isExcused)
    {
        var policies = specs.Split(';').SelectMany(spec =>
            YamlObjects.Parse($"metadata: {{name: a, namespace: {space}}}\nspec: {{{spec}}}"));

        new NetworkPolicies([.. policies], []).FindCause(TestOf(kind), [])
            .ShouldBe(isExcused ? $"{space}/a" : null);
    }

    [Theory]
    [InlineData("pod", "pod", null)]
    [InlineData("full-size", "pod", null)]
    [InlineData("dns", "dns", null)]
    [InlineData("pod", "dns", "all")]
    [InlineData("route", "route", "all")]
    public void No_policy_excuses_a_test_that_passes_elsewhere(
        string failing, string working, string? cause) =>
        new NetworkPolicies([], YamlObjects.Parse("metadata: {name: all}"))
            .FindCause(TestOf(failing), [TestOf(working)])
            .ShouldBe(cause);

    private static TrafficTest TestOf(string kind)
    {
        V1Pod?[] pods = kind switch
        {
            "webhook" => [null, PodIn("probe")],
            "api" => [PodIn("probe")],
            "dns" => [PodIn("probe"), PodIn("dns")],
            "dns-server" => [PodIn("dns")],
            "route" => [null, PodIn("dns")],
            _ => [PodIn("probe"), PodIn("probe")],
        };
        return new("a", "b", kind, "", pods);
    }

    private static V1Pod PodIn(string space) => new() { Metadata = new() { NamespaceProperty = space } };
}
