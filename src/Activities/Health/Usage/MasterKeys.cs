using System.Buffers.Text;
using k8s.Models;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Health.Usage;

/// <summary>Each API server decrypts Secrets, and issues and accepts the cluster's tokens.</summary>
internal static class MasterKeys
{
    private static readonly ApiPath Tokens = ApiPath.Of<V1ServiceAccount>("kube-system", "default").Below("token");
    private static readonly ApiPath Reviews = ApiPath.List<V1TokenReview>();

    public static Task<TrafficPath[]> ReadSecretsAsync(UsageProbe probe) => Task.WhenAll(
        from master in probe.Masters
        let path = UsageProbe.PathTo(master, UsageKinds.Secret)
        select probe.TryAsync(
            token => ReadSecretAsync(probe.ApiOf(master), path, token),
            error => error.Judge(path, $"Secrets cannot be read through '{master}'")));

    public static async Task<TrafficPath[]> UseTokensAsync(UsageProbe probe)
    {
        var key = RecordedKey(probe);
        var issued = await Task.WhenAll(probe.Masters.Select(master => IssueAsync(probe, master, key)));
        var tokens = issued.Select(one => one.Token).OfType<string>().ToList();
        return await Task.WhenAll(issued.Select(async one =>
        {
            if (one.Token is null)
                return one.Path;

            var ofNextMaster = tokens[(tokens.IndexOf(one.Token) + 1) % tokens.Count];
            return await ReviewAsync(probe, one.Path, ofNextMaster);
        }));
    }

    public static bool IsSignedBy(string token, string publicKey)
    {
        if (token.Split('.') is not [var header, var claims, var signature] || !Base64Url.IsValid(signature))
            return false;

        using var key = ECDsa.Create();
        key.ImportFromPem(publicKey);
        var signed = Encoding.ASCII.GetBytes($"{header}.{claims}");
        return key.VerifyData(signed, Base64Url.DecodeFromChars(signature), HashAlgorithmName.SHA256);
    }

    /// <summary>A list may come from the server's cache, whereas one object comes from etcd.</summary>
    private static async Task<TrafficPath> ReadSecretAsync(
        KubernetesApi api, TrafficPath path, CancellationToken token)
    {
        var list = await ReadAsync(ApiPath.List<V1Secret>().With("limit", "100"), "PartialObjectMetadataList");
        if (JsonNode.Parse(list).Field("items.metadata") is { } first)
        {
            var secret = ApiPath.Of<V1Secret>($"{first["namespace"]}", $"{first["name"]}");
            await ReadAsync(secret, "PartialObjectMetadata");
        }

        return path;

        // The server decrypts the whole Secret, but sends only its metadata.
        Task<string> ReadAsync(string url, string form) =>
            api.ReadTextAsync(url, ("Accept", $"application/json;as={form};v=v1;g=meta.k8s.io"), token);
    }

    /// <summary>Null during a rotation, which has two keys. Reading a missing key would create it.</summary>
    private static string? RecordedKey(UsageProbe probe)
    {
        var (secrets, cluster) = (probe.Scope.Secrets, probe.Scope.Cluster);
        if (secrets.FindRotation(cluster) is { IsOpen: true } || secrets.Missing(cluster).Count > 0)
            return null;

        return secrets.ServiceAccountKeys(cluster).PublicKey;
    }

    /// <summary>A master with another pair of keys accepts its own tokens, but not those of pods.</summary>
    private static Task<(TrafficPath Path, string? Token)> IssueAsync(
        UsageProbe probe, string master, string? key)
    {
        var path = UsageProbe.PathTo(master, UsageKinds.Token);
        return probe.TryAsync<(TrafficPath, string?)>(
            async deadline =>
            {
                var shortest = new JsonObject { ["expirationSeconds"] = 600 };
                var status = await probe.ApiOf(master).AskAsync(Tokens, shortest, deadline);
                var token = status.String("token");
                if (key is null || IsSignedBy(token, key))
                    return (path, token);

                return (path.Failed($"'{master}' signs tokens with another key than the cluster's."), null);
            },
            error => (error.Judge(path, $"'{master}' issues no token for a service account"), null));
    }

    private static Task<TrafficPath> ReviewAsync(UsageProbe probe, TrafficPath path, string token)
    {
        var symptom = $"'{path.To}' does not accept the token of a service account";
        return probe.TryAsync(
            async deadline =>
            {
                var question = new JsonObject { ["token"] = token };
                var status = await probe.ApiOf(path.To).AskAsync(Reviews, question, deadline);
                return status.String("authenticated") == "true"
                    ? path
                    : path.Failed($"{symptom}: {status.String("error")}.");
            },
            error => error.Judge(path, symptom));
    }
}
