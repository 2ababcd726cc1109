using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;
using static Masterplan.Rehearsals.Harness.Applications;

namespace Masterplan.Scenarios.Masters;

/// <summary>The objects have the names of the add-on CoreDNS, so that it can be a successor too.</summary>
public sealed class HandoverTests
{
    private const string Account = "{apiVersion: v1, kind: ServiceAccount, "
        + "metadata: {name: coredns, namespace: kube-system, labels: {k8s-app: kube-dns}}}";

    private const string Settings = "configmap coredns -n kube-system";

    [Theory]
    [InlineData("manifest", "add-on")]
    [InlineData("manifest", "chart")]
    [InlineData("chart", "manifest")]
    [InlineData("chart", "add-on", Traits = ["Length", "long"])]
    [InlineData("kubectl", "add-on", Traits = ["Length", "long"])]
    [InlineData("shrinking chart", "add-on", Traits = ["Length", "long"])]
    [InlineData("shrinking chart", "manifest", Traits = ["Length", "long"])]
    [Trait("Needs", "system")]
    public async Task A_successor_keeps_the_object_and_no_field_of_its_predecessor(string from, string to)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        if (from == "kubectl")
            await stage.KubectlSucceedsAsync($"apply -f {stage.Write($"---\n{Map("former")}")}");
        else
            await stage.SucceedAsync(Bootstrap(stage, from, "former"));
        await stage.KubectlSucceedsAsync($"label {Settings} team=blue");
        var uid = await ReadAsync(stage, "metadata.uid");
        var handover = Bootstrap(stage, to, "later", from == "shrinking chart" ? Chart("") : "");

        // Only Helm knows the objects of a new chart.
        await (to == "chart" ? stage.SucceedAsync(handover) : (Task)stage.SucceedAsPlannedAsync(handover));

        (await ReadAsync(stage, "metadata.uid")).ShouldBe(uid);
        (await ReadAsync(stage, "data")).ShouldNotContain("former");
        (await ReadAsync(stage, "metadata.labels.team")).ShouldBe("blue");
        await stage.KubectlSucceedsAsync("get serviceaccount coredns -n kube-system");
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task An_add_on_beside_a_manifest_with_its_objects_is_an_obstacle()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.SucceedAsync(Bootstrap(stage, "manifest", "former"));
        var both = Bootstrap(stage, "add-on", "", Manifests("former"));

        var plan = await stage.RunAsync([.. both.Split(' '), "--dry-run"]);

        plan.ShouldExitWith(18).Output.ShouldContain("belongs to an add-on");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_selector_that_the_add_on_cannot_change_is_an_obstacle()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.KubectlSucceedsAsync("create deployment coredns -n kube-system --image example.org/dns");

        var plan = await stage.RunAsync([.. Bootstrap(stage, "add-on", "").Split(' '), "--dry-run"]);

        plan.ShouldExitWith(18).Output.ShouldContain("cannot take over Deployment kube-system/coredns");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_plan_of_an_adoption_names_the_fields_that_stay()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.KubectlSucceedsAsync($"create {Settings} --from-literal former=x");
        var spec = stage.Spec(1, 1, $"manifests: [{Manifest("own", "adopt: true,", Map("later"))}]");

        var plan = await stage.SucceedAsync($"plan demo --spec {spec}");

        plan.Summary["warnings"].ShouldContain("earlier installation: data.former.");
    }

    private static string Map(string key) => "{apiVersion: v1, kind: ConfigMap, "
        + $"metadata: {{name: coredns, namespace: kube-system}}, data: {{{key}: x}}}}";

    private static string Manifests(string key) => $"manifests: [{Manifest("own", "", Account, Map(key))}]";

    private static string Chart(string objects) => "charts: [{name: web, version: 1.0.0, "
        + $"repository: 'https://charts.example.org', values: {{extraObjects: [{objects}]}}}}]";

    private static string Bootstrap(Stage stage, string owner, string key, string more = "")
    {
        var plain = File.ReadAllText(stage.Spec());
        var spec = owner switch
        {
            "add-on" => plain.Replace("coreDns: false", "coreDns: true"),
            "manifest" => $"{plain}\n{Manifests(key)}",
            _ => $"{plain}\n{Chart($"{Account}, {Map(key)}")}",
        };
        return $"bootstrap demo --spec {stage.Write($"{spec}\n{more}")}";
    }

    private static async Task<string> ReadAsync(Stage stage, string field)
    {
        var answer =
            await stage.KubectlAsync(["get", .. Settings.Split(' '), "-o", $"jsonpath={{.{field}}}"]);
        return answer.ShouldSucceed().Output.Trim();
    }
}
