using Masterplan.Activities.Clusters.Records;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption;
using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Certificates.KeyRings;

/// <summary>No key expires, so one copy of the key ring opens all later backups, until an admin replaces the ring.</summary>
internal static class KeyRingSetup
{
    internal const string Purpose = "masterplan.secrets";

    internal static readonly TimeSpan KeyLifetime = TimeSpan.FromDays(3650);

    public static IServiceCollection AddSecrets(this IServiceCollection services, DirectoryInfo keys) => services
        .AddSingleton(provider => new KeyRingCheck(keys, provider.GetRequiredService<IDbContextFactory<ClusterDatabase>>()))
        .AddSingleton<CurrentKey>()
        .AddSingleton<KeyRingReplacement>()
        .AddSingleton(provider => provider.GetRequiredService<CurrentKey>().ForStorage)
        .AddSingleton<ISecretStore, SecretStore>();

    public static void UseKeyRing(this IDataProtectionBuilder protection, DirectoryInfo keys)
    {
        protection.SetApplicationName("masterplan").PersistKeysToFileSystem(keys).SetDefaultKeyLifetime(KeyLifetime)
            .UseCryptographicAlgorithms(new AuthenticatedEncryptorConfiguration { EncryptionAlgorithm = EncryptionAlgorithm.AES_256_GCM })
            .Services.AddSingleton<IDefaultKeyResolver, OldestKey>();
        if (Directory.Exists(keys.FullName) && keys.EnumerateFiles("key-*.xml").Any())
            protection.DisableAutomaticKeyGeneration();
    }

    /// <summary>Only its owner can open it.</summary>
    public static void CreateFolder(DirectoryInfo keys) =>
        Directory.CreateDirectory(keys.FullName, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

    private sealed class OldestKey : IDefaultKeyResolver
    {
        public DefaultKeyResolution ResolveDefaultKeyPolicy(DateTimeOffset now, IEnumerable<IKey> allKeys) =>
            allKeys.Where(key => !key.IsRevoked).MinBy(key => key.CreationDate) is { } oldest
                ? new() { DefaultKey = oldest } : new() { ShouldGenerateNewKey = true };
    }
}
