namespace Masterplan.Rehearsal.Kubernetes.Api;

/// <summary>Definitions without a schema, in the place of the Gateway API's files.</summary>
public static class GatewayKinds
{
    private const string Group = "gateway.networking.k8s.io";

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
        return $$"""
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: {{plural}}.{{Group}} }
            spec:
              group: {{Group}}
              scope: {{scope}}
              names: {kind: {{kind}}, plural: {{plural}}, singular: {{kind.ToLowerInvariant()}} }
              versions: [{name: v1, served: true, storage: true}]
            """;
    }
}
