namespace Masterplan.Activities.Kubernetes.AddOns;

/// <summary>
/// The ingress controller believes the client address in a PROXY header, and every pod can connect to it. So it serves only connections
/// whose header has the token of the workers' haproxy. Unlike a filter of addresses, this works with every pod network.
/// </summary>
internal static class IngressGuard
{
    private const string Name = "haproxy-token";
    private const string Folder = "/etc/masterplan";

    public static void AddTo(List<JsonObject> objects, string token)
    {
        var settings = objects.Single(item => IsOfKind(item, "ConfigMap"));
        // A pattern may match no file, so pods from before the guard still accept this configuration.
        settings["data"]!["server-snippets"] = $"include {Folder}/*.conf;";
        objects.Insert(objects.IndexOf(settings), Secret($"{settings["metadata"]!["namespace"]}", token));

        var template = objects.Single(item => IsOfKind(item, "Deployment"))["spec"]!["template"]!;
        // NGINX does not notice a changed file.
        template["metadata"]!["annotations"] = new JsonObject { ["masterplan/token"] = AddOnManifests.Hash(token) };
        var volume = new JsonObject { ["name"] = Name, ["secret"] = new JsonObject { ["secretName"] = Name } };
        var mount = new JsonObject { ["name"] = Name, ["mountPath"] = Folder, ["readOnly"] = true };
        template["spec"]!["volumes"] = new JsonArray(volume);
        template["spec"]!["containers"]![0]!["volumeMounts"] = new JsonArray(mount);
    }

    private static JsonObject Secret(string scope, string token)
    {
        var check = $$"""
            if ($proxy_protocol_tlv_unique_id != "{{Uri.EscapeDataString(token)}}") {
                return 403;
            }

            """;
        return new()
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Secret",
            ["metadata"] = new JsonObject { ["name"] = Name, ["namespace"] = scope },
            ["data"] = new JsonObject { ["token.conf"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(check)) },
        };
    }

    private static bool IsOfKind(JsonObject item, string kind) => (string?)item["kind"] == kind;
}
