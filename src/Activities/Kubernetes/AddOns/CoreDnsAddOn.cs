namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record CoreDnsAddOn() : AddOn(AddOnManifests.CoreDns, "CoreDNS")
{
    private const string Imports = "coredns-custom";
    private const string Folder = "/etc/coredns-custom";

    public override AddOnPlacement Placement => AddOnPlacement.UntaintedNode;

    public override bool IsWanted(ClusterSpec spec) => spec.AddOns.CoreDns;

    protected override string? TextOf(string placeholder, AddOnValues values) => placeholder switch
    {
        "dnsAddress" => ServiceNetwork.DnsAddress(values.Spec.Kubernetes.ServiceCidr),
        "clusterDomain" => ConfigText.Word(values.Spec.Kubernetes.ClusterDomain, "Corefile"),
        _ => null,
    };

    /// <summary>The Corefile imports the ConfigMap coredns-custom, which belongs to the user. Its keys are those of AKS and k3s.</summary>
    protected override void Adjust(List<JsonObject> objects, AddOnValues values)
    {
        if (!values.Spec.ImportsDnsZones())
            return;
        var files = objects.Single(item => (string?)item["kind"] == "ConfigMap")["data"]!;
        var serverWithoutEnd = $"{files["Corefile"]}".TrimEnd().TrimEnd('}');
        files["Corefile"] = $"{serverWithoutEnd}    import {Folder}/*.override\n}}\nimport {Folder}/*.server\n";

        var pod = objects.Single(item => (string?)item["kind"] == "Deployment")["spec"]!["template"]!["spec"]!;
        var source = new JsonObject { ["name"] = Imports, ["optional"] = true };
        pod["volumes"]!.AsArray().Add(new JsonObject { ["name"] = Imports, ["configMap"] = source });
        var mount = new JsonObject { ["name"] = Imports, ["mountPath"] = Folder, ["readOnly"] = true };
        pod["containers"]![0]!["volumeMounts"]!.AsArray().Add(mount);
    }
}
