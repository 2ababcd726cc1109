using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Components;

/// <summary>A starting API server adds its authorities to a ConfigMap for aggregated APIs, and removes none.</summary>
internal static class AggregatedTrust
{
    private const string Name = "extension-apiserver-authentication";

    /// <summary>The ConfigMap's keys have the names of these flags.</summary>
    public static readonly string[] Flags = ["client-ca-file", "requestheader-client-ca-file"];

    public static void Publish(Registry objects, IReadOnlyDictionary<string, string> bundles)
    {
        try
        {
            objects.Create("configmaps", "kube-system", Json.Of(("metadata", Json.Of(("name", Name)))));
        }
        catch (ApiException exists) when (exists.Code == 409)
        {
            // Another API server was first.
        }

        objects.Change("configmaps", objects.Find("configmaps", "kube-system", Name)!, value =>
        {
            foreach (var (flag, bundle) in bundles)
                value.Make("data")[flag] = string.Concat(Blocks(value.Text("data", flag) ?? "").Union(Blocks(bundle)));
        });
    }

    public static IEnumerable<string> Blocks(string pem) =>
        pem.Split("-----BEGIN", StringSplitOptions.RemoveEmptyEntries).Select(rest => $"-----BEGIN{rest}");
}
