using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Activities.Cloud;

/// <summary>
/// Exoscale does not document the fingerprint of an Ed25519 key.
/// If it is not the usual MD5, the first one that the cloud shows after the registration is remembered.
/// </summary>
internal static class KeyFingerprints
{
    public static async Task<Operation> RegisterAsync(ClusterScope scope, CancellationToken token)
    {
        var key = scope.Secrets.SshKey(scope.Cluster).PublicKey;
        scope.Secrets.SaveRegisteredKey(scope.Cluster, new(Md5Of(key), Shown: null));
        try
        {
            return await scope.Cloud.SshKeys.RegisterAsync(scope.Plan.SshKeyName, key, token);
        }
        catch (ExoscaleException refusal) when (!refusal.IsOutcomeUnknown)
        {
            scope.Secrets.ForgetRegisteredKey(scope.Cluster);
            throw;
        }
    }

    public static bool Recognize(ClusterScope scope, string? shown, string publicKey)
    {
        var md5 = Md5Of(publicKey);
        var digits = shown?.Replace(":", "", StringComparison.Ordinal);
        var isUsual = md5.Equals(digits, StringComparison.OrdinalIgnoreCase);
        var registered = scope.Secrets.FindRegisteredKey(scope.Cluster);
        if (registered?.Md5 != md5)
            return isUsual;
        if (registered.Shown is not null)
            return isUsual || registered.Shown == shown;

        if (isUsual)
            scope.Secrets.ForgetRegisteredKey(scope.Cluster);
        else
            scope.Secrets.SaveRegisteredKey(scope.Cluster, registered with { Shown = shown });
        return true;
    }

#pragma warning disable CA5351 // The API shows this fingerprint; it protects nothing.
    private static string Md5Of(string publicKey) =>
        Convert.ToHexString(MD5.HashData(Convert.FromBase64String(publicKey.Split(' ')[1])));
#pragma warning restore CA5351
}
