using System.Buffers.Text;
using k8s.Models;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Certificates.Rotation;

internal static class TokenSecrets
{
    private const string Type = "kubernetes.io/service-account-token";

    /// <summary>The Secrets whose token this key has not signed. Without a key, all that have a token.</summary>
    public static async Task<List<(string Namespace, string Name)>> OfOtherKeysAsync(
        KubernetesApi api, KeyPair? key, CancellationToken cancellationToken)
    {
        var secrets = await api.ItemsAsync(ApiPath.List<V1Secret>().WithFields($"type={Type}"), cancellationToken);
        return
        [
            .. from secret in secrets
            let token = Encoding.ASCII.GetString(Convert.FromBase64String($"{secret["data"]?["token"]}"))
            where (string?)secret["type"] == Type && token.Length > 0 && (key is null || !IsSigned(token, key))
            select ($"{secret["metadata"]!["namespace"]}", $"{secret["metadata"]!["name"]}"),
        ];
    }

    private static bool IsSigned(string token, KeyPair key)
    {
        if (token.Split('.') is not [var header, var claims, var signature] || !Base64Url.IsValid(signature))
            return false;

        using var verifier = Pem.ReadKey(key.PublicKey);
        var signed = Encoding.ASCII.GetBytes($"{header}.{claims}");
        return verifier.VerifyData(signed, Base64Url.DecodeFromChars(signature), HashAlgorithmName.SHA256);
    }
}
