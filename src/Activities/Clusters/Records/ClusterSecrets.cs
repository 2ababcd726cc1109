using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Utilities;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.Utilities.IO.Pem;

namespace Masterplan.Activities.Clusters.Records;

internal sealed partial class ClusterSecrets(ISecretStore store, CertificateFactory factory)
{
    private static readonly Dictionary<CertificateAuthorityName, string> CommonNames = new()
    {
        [CertificateAuthorityName.Kubernetes] = "kubernetes",
        [CertificateAuthorityName.KubernetesEtcd] = "kubernetes-etcd-ca",
        [CertificateAuthorityName.FrontProxy] = "front-proxy-ca",
        [CertificateAuthorityName.InfraEtcd] = "infra-etcd-ca",
    };

    private const string ServiceAccount = "service-account";
    private const string Encryption = "encryption-keys";
    private const string Signer = "authorities/signer-ca";
    private const string Ssh = "ssh";
    private const string Registered = "registered-key";
    private const string Volumes = "volume-key";
    private const string Settings = "settings";
    private const string Registries = "registries/";
    private const string Own = "own/";
    private const string Bastions = "bastions/";
    internal const int LongestOwn = 256 * 1024;

    /// <summary>Shared secrets that are not stored. They are created before the first node is configured.</summary>
    public IReadOnlyList<string> Missing(string cluster) =>
    [
        .. CommonNames.Keys.Select(AuthorityOf).Concat([ServiceAccount, Encryption, Ssh]).Select(secret => NameOf(cluster, secret))
            .Where(name => store.Read(name) is null),
    ];

    public IssuedCertificate Authority(string cluster, CertificateAuthorityName name) =>
        GetOrCreate(cluster, AuthorityOf(name), () => factory.CreateAuthority(CommonNames[name]));

    /// <summary>The autoscalers of all clusters trust it, because one certificate of Masterplan's server serves them all.</summary>
    public IssuedCertificate ServerAuthority() => GetOrCreate("server/authority", () => factory.CreateAuthority("masterplan"));

    /// <summary>Signs approved CertificateSigningRequests. Of all authorities, only this one has its key on the masters.</summary>
    public IssuedCertificate SigningAuthority(string cluster) =>
        GetOrCreate(cluster, Signer, () => factory.CreateAuthority("signer-ca"));

    /// <summary>Proves to the ingress controller that a PROXY header comes from a worker's haproxy.</summary>
    public string IngressToken(string cluster) =>
        GetOrCreate(cluster, "ingress-token", () => RandomNumberGenerator.GetHexString(48, lowercase: true));

    public KeyPair ServiceAccountKeys(string cluster) => GetOrCreate(cluster, ServiceAccount, CertificateFactory.CreateKeyPair);

    /// <summary>The first key encrypts.</summary>
    public IReadOnlyList<EncryptionKey> EncryptionKeys(string cluster) => GetOrCreate(cluster, Encryption, EncryptionKey.First);

    internal static IReadOnlyList<EncryptionKey> EncryptionKeysAmong(
        IReadOnlyDictionary<string, byte[]> secrets, string cluster) =>
        secrets.TryGetValue(NameOf(cluster, Encryption), out var keys)
            ? Deserialize<IReadOnlyList<EncryptionKey>>(keys)
            : throw new SecretException($"The state of cluster '{cluster}' lacks its encryption keys.");

    public void SaveEncryptionKeys(string cluster, IReadOnlyList<EncryptionKey> keys) => Save(cluster, Encryption, keys);

    public SshKey SshKey(string cluster) => GetOrCreate(cluster, Ssh, () => Clusters.Records.SshKey.Create($"masterplan@{cluster}"));

    internal SshKey? FindSshKey(string cluster) => Find<SshKey>(cluster, Ssh);

    internal RegisteredKey? FindRegisteredKey(string cluster) => Find<RegisteredKey>(cluster, Registered);

    internal void SaveRegisteredKey(string cluster, RegisteredKey key) => Save(cluster, Registered, key);

    internal void ForgetRegisteredKey(string cluster) => store.DeleteAll(NameOf(cluster, Registered));

    /// <summary>They are kept here because files may contain secrets, and so that a backup's records have them.</summary>
    internal AcceptedSettings AcceptedSettings(string cluster) =>
        Find<string>(cluster, Settings) is { } json ? JsonSerializer.Deserialize<AcceptedSettings>(json)! : new();

    /// <summary>As one string. A support bundle masks each string of a secret, and flags have values such as 'true'.</summary>
    internal void SaveAcceptedSettings(string cluster, AcceptedSettings settings)
    {
        if (settings.Versions.Count == 0)
            store.DeleteAll(NameOf(cluster, Settings));
        else
            Save(cluster, Settings, JsonSerializer.Serialize(settings));
    }

    /// <summary>For users' activities. Null until the cluster's first upgrade.</summary>
    public UpgradeRecord? FindUpgrade(string cluster) =>
        store is SecretStore stored ? stored.Upgrades.Find(cluster) : UpgradeRecords.FindInFormat3(store, cluster);

    public VolumeKey? FindVolumeKey(string cluster) => Find<VolumeKey>(cluster, Volumes);

    public void SaveVolumeKey(string cluster, VolumeKey key) => Save(cluster, Volumes, key);

    public void DeleteVolumeKey(string cluster) => store.DeleteAll(NameOf(cluster, Volumes));

    /// <summary>By host.</summary>
    public IReadOnlyDictionary<string, RegistryLogin> RegistryLogins(string cluster)
    {
        var folder = NameOf(cluster, Registries);
        var hosts = store.List(folder).Select(name => name[folder.Length..]).Order(StringComparer.Ordinal);
        return hosts.Select(host => KeyValuePair.Create(host, Find<RegistryLogin>(cluster, Registries + host)!))
            .Where(login => login.Value is not null).ToDictionary(StringComparer.Ordinal);
    }

    /// <summary>The cluster may not exist yet, because its first nodes may need the login.</summary>
    public void SaveRegistryLogin(string cluster, string host, RegistryLogin login)
    {
        List<ConfigurationFault> faults = [.. ClusterSpecRules.Check(new() { Name = cluster }), .. login.Faults(host)];
        if (faults.Count > 0)
            throw new ConfigurationException($"The login of cluster '{cluster}' at '{host}'", faults);
        Save(cluster, Registries + host, login);
    }

    public void DeleteRegistryLogin(string cluster, string host) => store.DeleteAll(NameOf(cluster, Registries + host));

    /// <summary>The names of the secrets that the user stored for manifests and charts.</summary>
    public IReadOnlyList<string> OwnNames(string cluster) =>
        [.. store.List(NameOf(cluster, Own)).Select(name => name[NameOf(cluster, Own).Length..]).Order(StringComparer.Ordinal)];

    /// <summary>All clusters that have a secret. Some of them may not exist yet.</summary>
    public IEnumerable<string> ClusterNames() =>
        store.List("clusters/").Select(name => name.Split('/')[1]).Distinct().Order(StringComparer.Ordinal);

    /// <summary>Null if the nodes of this role are reached directly.</summary>
    internal Bastion? FindBastion(string cluster, NodeRole role) => Find<Bastion>(cluster, Bastions + ClusterPlan.Word(role));

    internal void SaveBastion(string cluster, NodeRole role, Bastion? bastion)
    {
        var secret = Bastions + ClusterPlan.Word(role);
        if (bastion is null)
            store.DeleteAll(NameOf(cluster, secret));
        else
            Save(cluster, secret, bastion);
    }

    internal string? FindOwn(string cluster, string name) => Find<string>(cluster, Own + name);

    /// <summary>The cluster may not exist yet, because its first bootstrap may need the secret.</summary>
    public void SaveOwn(string cluster, string name, string value)
    {
        List<ConfigurationFault> faults = [.. ClusterSpecRules.Check(new() { Name = cluster })];
        if (!SecretReferences.IsName(name))
            faults.Add(new("secret", "Its name must have 1 to 63 lower-case letters, digits and dashes."));
        if (value.Length is 0 or > LongestOwn)
            faults.Add(new("value", $"It has {value.Length} characters; a secret has 1 to {LongestOwn}."));
        if (faults.Count > 0)
            throw new ConfigurationException($"The secret of cluster '{cluster}'", faults);
        Save(cluster, Own + name, value);
    }

    public void DeleteOwn(string cluster, string name) => store.DeleteAll(NameOf(cluster, Own + name));

    public IReadOnlyDictionary<string, IssuedCertificate> Certificates(string cluster, string holder) =>
        Find<Dictionary<string, IssuedCertificate>>(cluster, CertificatesOf(holder)) ?? [];

    public void SaveCertificates(string cluster, string holder, IReadOnlyDictionary<string, IssuedCertificate> certificates) =>
        Save(cluster, CertificatesOf(holder), certificates);

    public void DeleteCertificates(string cluster, string holder) => store.DeleteAll(NameOf(cluster, CertificatesOf(holder)));

    public void DeleteAll(string cluster) => store.DeleteAll($"clusters/{cluster}");

    /// <summary>The names of the secrets without which a cluster cannot be opened.</summary>
    internal static List<string> RootsOf(string cluster) =>
    [
        .. CommonNames.Keys.Select(AuthorityOf)
            .Concat([Signer, ServiceAccount, Encryption, Ssh, Rotation])
            .Select(secret => NameOf(cluster, secret)),
    ];

    internal static string EncryptionOf(string cluster) => NameOf(cluster, Encryption);

    internal static bool IsUsers(string cluster, string name) =>
        name.StartsWith(NameOf(cluster, Own), StringComparison.Ordinal)
        || name.StartsWith(NameOf(cluster, Registries), StringComparison.Ordinal);

    internal static bool IsIssued(string cluster, string name) =>
        name.StartsWith(NameOf(cluster, CertificatesOf("")), StringComparison.Ordinal);

    private static string NameOf(string cluster, string secret) => $"clusters/{cluster}/{secret}";

    private static string AuthorityOf(CertificateAuthorityName name) => $"authorities/{CommonNames[name]}";

    private static string CertificatesOf(string holder) => $"certificates/{holder}";

    private void Save<T>(string cluster, string secret, T value) =>
        store.Write(NameOf(cluster, secret), JsonSerializer.SerializeToUtf8Bytes(value));

    private T? Find<T>(string cluster, string secret) where T : class =>
        store.Read(NameOf(cluster, secret)) is { } bytes ? Deserialize<T>(bytes) : null;

    private T GetOrCreate<T>(string cluster, string secret, Func<T> create) => GetOrCreate(NameOf(cluster, secret), create);

    private T GetOrCreate<T>(string name, Func<T> create) =>
        Deserialize<T>(store.ReadOrAdd(name, () => JsonSerializer.SerializeToUtf8Bytes(create())));

    private static T Deserialize<T>(byte[] bytes) =>
        JsonSerializer.Deserialize<T>(bytes) ?? throw new SecretException(
            $"A secret holds '{Encoding.UTF8.GetString(bytes, 0, Math.Min(4, bytes.Length))}' where {typeof(T).Name} was expected.");
}

/// <summary>Two fingerprints of the SSH key. The cloud's is null until the cloud has shown it.</summary>
internal sealed record RegisteredKey(string Md5, string? Shown);

internal sealed record VolumeKey(string Key, string Secret, DateTimeOffset CreatedAt)
{
    public override string ToString() => "a volume key";
}

internal sealed record RegistryLogin(string Username, string Password)
{
    public IEnumerable<ConfigurationFault> Faults(string host)
    {
        if (!ClusterSpecRules.IsRegistry(host))
            yield return new("host", $"'{host}' is not a registry's host; one is registry.example.org:5000, without https:// and path.");
        if (string.IsNullOrEmpty(Username) || Username.Any(character => character == ':' || char.IsControl(character)))
            yield return new("username", "A user's name has at least one character, and no colon.");
        if (string.IsNullOrEmpty(Password) || Password.Any(char.IsControl))
            yield return new("password", "It is empty, or has a control character in it.");
    }

    /// <summary>For the header Authorization.</summary>
    public string Basic() => $"Basic {Encoded()}";

    public string Encoded() => Convert.ToBase64String(Encoding.UTF8.GetBytes($"{Username}:{Password}"));

    public override string ToString() => "a registry login";
}

internal sealed record SshKey(string PublicKey, string PrivateKey)
{
    public static SshKey Create(string comment)
    {
        var generator = new Ed25519KeyPairGenerator();
        generator.Init(new Ed25519KeyGenerationParameters(new SecureRandom()));
        var pair = generator.GenerateKeyPair();
        var text = new StringBuilder();
        using (var writer = new PemWriter(new StringWriter(text)))
            writer.WriteObject(new PemObject("OPENSSH PRIVATE KEY", OpenSshPrivateKeyUtilities.EncodePrivateKey(pair.Private)));
        return new($"ssh-ed25519 {Convert.ToBase64String(OpenSshPublicKeyUtilities.EncodePublicKey(pair.Public))} {comment}",
            text.ToString());
    }

    public override string ToString() => "an SSH key";
}

/// <summary>The secret is 32 bytes in base64. Masters no longer have a retired key, but older backups need it.</summary>
internal sealed record EncryptionKey(string Name, string Secret, bool IsRetired = false)
{
    public static IReadOnlyList<EncryptionKey> First() => [Create(1)];

    /// <summary>The new key only decrypts until every API server has it.</summary>
    public static IReadOnlyList<EncryptionKey> Add(IReadOnlyList<EncryptionKey> keys) =>
        Newest(keys) == keys[0] ? [.. keys, Create(NumberOf(keys[0]) + 1)] : keys;

    /// <summary>Does not reuse the key of a cancelled run, which a stolen master may have had.</summary>
    internal static IReadOnlyList<EncryptionKey> AddAnother(IReadOnlyList<EncryptionKey> keys) =>
        [.. keys, Create(NumberOf(Newest(keys)) + 1)];

    public static IReadOnlyList<EncryptionKey> Use(IReadOnlyList<EncryptionKey> keys) =>
        [Newest(keys), .. keys.Where(key => key != Newest(keys))];

    public static IReadOnlyList<EncryptionKey> Retire(IReadOnlyList<EncryptionKey> keys) =>
        [keys[0], .. keys.Skip(1).Select(key => key with { IsRetired = true })];

    /// <summary>The data of an older backup may need any of the keys.</summary>
    public static IReadOnlyList<EncryptionKey> Revive(IReadOnlyList<EncryptionKey> keys) =>
        [.. keys.Select(key => key with { IsRetired = false })];

    public override string ToString() => Name;

    internal bool IsOlderThan(EncryptionKey other) => NumberOf(this) < NumberOf(other);

    private static EncryptionKey Newest(IReadOnlyList<EncryptionKey> keys) => keys.OrderBy(NumberOf).Last();

    private static EncryptionKey Create(int number) => new($"key{number}", Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));

    private static int NumberOf(EncryptionKey key) => int.Parse(key.Name["key".Length..], CultureInfo.InvariantCulture);
}
