using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Scopes;

[assembly: AddOn(typeof(IngressAddOn))]

namespace Masterplan.Activities.Kubernetes.AddOns;

internal sealed record IngressAddOn() : AddOn(AddOnManifests.Ingress, "the ingress controller")
{
    private const string Token = "ingressToken";
    private const string TokenSecret = "haproxy-token";
    private const string Folder = "/etc/masterplan";

    public override IReadOnlyList<string> Ports => ["80/tcp", "443/tcp"];

    protected override IReadOnlyList<AddOnSecret> Secrets =>
    [
        new(
            Token,
            scope => scope.Plan.Spec.GuardsIngress() ? scope.Secrets.IngressToken(scope.Cluster) : null),
    ];

    public override bool IsWanted(ClusterSpec spec) => spec.AddOns.Runs(IngressRules.Nginx);

    public override Task<string?> PrepareAsync(ClusterScope scope, KubernetesApi api, string? kind) =>
        IngressHandover.BeforeNginxAsync(scope, api, kind);

    /// <summary>
    /// The controller believes the client address in a PROXY header, and every pod can connect to it.
    /// So it serves only connections whose header has the token of the workers' haproxy.
    /// Unlike a filter of addresses, this works with every pod network.
    /// </summary>
    protected override void Adjust(List<JsonObject> objects, AddOnValues values)
    {
        if (values.Spec.AddOns.StandbyIngress == IngressRules.Nginx)
            IngressHandover.MarkStandby(objects);
        if (!values.Spec.GuardsIngress())
            return;
        var token = values.Secret(Token);
        var settings = objects.Single(item => IsOfKind(item, "ConfigMap"));
        // A pattern may match no file, so pods from before the guard still accept this configuration.
        settings["data"]!["server-snippets"] = $"include {Folder}/*.conf;";
        objects.Insert(objects.IndexOf(settings), Secret($"{settings["metadata"]!["namespace"]}", token));

        var template = objects.Single(item => IsOfKind(item, "Deployment"))["spec"]!["template"]!;
        // NGINX does not notice a changed file.
        template["metadata"]!["annotations"] = new JsonObject
        {
            ["masterplan/token"] = AddOnValues.Hash(token),
        };
        var volume = new JsonObject
        {
            ["name"] = TokenSecret,
            ["secret"] = new JsonObject { ["secretName"] = TokenSecret },
        };
        var mount = new JsonObject { ["name"] = TokenSecret, ["mountPath"] = Folder, ["readOnly"] = true };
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
            ["metadata"] = new JsonObject { ["name"] = TokenSecret, ["namespace"] = scope },
            ["data"] = new JsonObject
            {
                ["token.conf"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(check)),
            },
        };
    }

    private static bool IsOfKind(JsonObject item, string kind) => (string?)item["kind"] == kind;
}
