namespace Masterplan.Activities.Kubernetes.AddOns;

/// <summary>The Corefile imports the ConfigMap coredns-custom, which belongs to the user. Its keys are named as on AKS and k3s.</summary>
internal static class CoreDnsImports
{
    private const string Name = "coredns-custom";
    private const string Folder = "/etc/coredns-custom";

    public static void AddTo(List<JsonObject> objects)
    {
        var files = objects.Single(item => (string?)item["kind"] == "ConfigMap")["data"]!;
        var serverWithoutEnd = $"{files["Corefile"]}".TrimEnd().TrimEnd('}');
        files["Corefile"] = $"{serverWithoutEnd}    import {Folder}/*.override\n}}\nimport {Folder}/*.server\n";

        var pod = objects.Single(item => (string?)item["kind"] == "Deployment")["spec"]!["template"]!["spec"]!;
        var source = new JsonObject { ["name"] = Name, ["optional"] = true };
        pod["volumes"]!.AsArray().Add(new JsonObject { ["name"] = Name, ["configMap"] = source });
        var mount = new JsonObject { ["name"] = Name, ["mountPath"] = Folder, ["readOnly"] = true };
        pod["containers"]![0]!["volumeMounts"]!.AsArray().Add(mount);
    }
}
