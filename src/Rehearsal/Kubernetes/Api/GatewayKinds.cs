namespace Masterplan.Rehearsal.Kubernetes.Api;

/// <summary>Definitions without a schema, in the place of the Gateway API's files.</summary>
internal static class GatewayKinds
{
    private const string Group = "gateway.networking.k8s.io";
    private const string AnySchema = "{openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}";

    private static readonly string[] Kinds =
    [
        "BackendTLSPolicy", "GatewayClass", "Gateway", "GRPCRoute", "HTTPRoute", "ListenerSet", "ReferenceGrant", "TCPRoute",
        "TLSRoute", "UDPRoute",
    ];

    public static string? DefinitionAt(string url)
    {
        var plural = Path.GetFileNameWithoutExtension(url).Split('_')[^1];
        if (Array.Find(Kinds, one => plural.StartsWith(one[..^1], StringComparison.OrdinalIgnoreCase)) is not { } kind)
            return null;

        var scope = kind == "GatewayClass" ? "Cluster" : "Namespaced";

        // Traefik watches the older version of this kind.
        string[] versions = kind == "ReferenceGrant" ? ["v1", "v1beta1"] : ["v1"];
        return $$"""
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata:
              name: {{plural}}.{{Group}}
              annotations: {api-approved.kubernetes.io: "unapproved, a stand-in"}
            spec:
              group: {{Group}}
              scope: {{scope}}
              names: {kind: {{kind}}, plural: {{plural}}, singular: {{kind.ToLowerInvariant()}} }
              versions: [{{string.Join(", ", versions.Select(Version))}}]
            """;
    }

    private static string Version(string name) => $$"""
        {name: {{name}}, served: true, storage: {{(name == "v1" ? "true" : "false")}}, subresources: {status: {} }, schema: {{AnySchema}} }
        """;
}
