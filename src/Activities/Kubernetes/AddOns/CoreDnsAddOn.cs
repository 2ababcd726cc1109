using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

[assembly: AddOn(typeof(CoreDnsAddOn))]

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record CoreDnsAddOn() : AddOn(AddOnManifests.CoreDns, "CoreDNS")
{
    private const string Imports = "coredns-custom";
    private const string Folder = "/etc/coredns-custom";

    /// <summary>The value of nodesPerReplica in Kubernetes' own DNS autoscaler.</summary>
    private const int WorkersPerReplica = 16;

    public override AddOnPlacement Placement => AddOnPlacement.UntaintedNode;

    public override bool IsWanted(ClusterSpec spec) => spec.AddOns.CoreDns;

    /// <summary>
    /// Follows the number of workers, and leaves every other difference to a bootstrap.
    /// Returns whether it scaled.
    /// </summary>
    public static async Task<bool> ResizeAsync(ClusterScope scope, KubernetesApi api)
    {
        if (!scope.Plan.Spec.AddOns.CoreDns || !scope.Plan.Spec.ScalesDns())
            return false;

        var desired = DeploymentOf(Named(AddOnManifests.CoreDns).Render(scope.Plan));
        var path = ApiPath.Of(desired);
        var live = await api.GetAsync(path, scope.CancellationToken);
        TunedFields.Keep(desired, live);

        var current = $"{live?["spec"]?["replicas"]}";
        var wanted = desired["spec"]!["replicas"]!;
        if (current is "" or "0" || current == $"{wanted}")
            return false;

        var patch = new JsonObject { ["spec"] = new JsonObject { ["replicas"] = wanted.DeepClone() } };
        await scope.ChangeAsync(
            [Change.Of(Verbs.Scale, Subjects.AddOn, "CoreDNS", detail: $"{wanted}")],
            () => api.PatchAsync(path, patch, scope.CancellationToken));
        return true;
    }

    protected override string? TextOf(string placeholder, AddOnValues values) => placeholder switch
    {
        "dnsAddress" => ServiceNetwork.DnsAddress(values.Spec.Kubernetes.ServiceCidr),
        "clusterDomain" => ConfigText.Word(values.Spec.Kubernetes.ClusterDomain, "Corefile"),
        _ => null,
    };

    protected override void Adjust(List<JsonObject> objects, AddOnValues values)
    {
        var replicas = (long)Math.Ceiling((double)values.Workers / WorkersPerReplica);
        if (values.Spec.ScalesDns())
            DeploymentOf(objects)["spec"]!["replicas"] = Math.Max(2, replicas);
        if (values.Spec.ImportsDnsZones())
            ImportZones(objects);
        if (values.Spec.SpreadsNewDnsPods())
        {
            var constraint = DeploymentOf(objects).Field("spec.template.spec.topologySpreadConstraints")!;
            constraint["matchLabelKeys"] = new JsonArray("pod-template-hash");
        }
    }

    private static JsonObject DeploymentOf(IEnumerable<JsonObject> objects) =>
        objects.Single(item => (string?)item["kind"] == "Deployment");

    /// <summary>
    /// The Corefile imports the ConfigMap coredns-custom, which belongs to the user.
    /// Its keys are those of AKS and k3s.
    /// </summary>
    private static void ImportZones(List<JsonObject> objects)
    {
        var files = objects.Single(item => (string?)item["kind"] == "ConfigMap")["data"]!;
        var serverWithoutEnd = $"{files["Corefile"]}".TrimEnd().TrimEnd('}');
        files["Corefile"] = $"{serverWithoutEnd}    import {Folder}/*.override\n}}\n"
            + $"import {Folder}/*.server\n";

        var pod = DeploymentOf(objects)["spec"]!["template"]!["spec"]!;
        var source = new JsonObject { ["name"] = Imports, ["optional"] = true };
        pod["volumes"]!.AsArray().Add(new JsonObject { ["name"] = Imports, ["configMap"] = source });
        var mount = new JsonObject { ["name"] = Imports, ["mountPath"] = Folder, ["readOnly"] = true };
        pod["containers"]![0]!["volumeMounts"]!.AsArray().Add(mount);
    }
}
