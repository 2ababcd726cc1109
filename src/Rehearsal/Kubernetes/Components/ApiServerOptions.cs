using System.Security.Cryptography.X509Certificates;
using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Processes;

namespace Masterplan.Rehearsal.Kubernetes.Components;

internal sealed class ApiServerOptions
{
    private static readonly string[] FilesThatMustBe =
    [
        "audit-policy-file", "encryption-provider-config", "admission-control-config-file", "authorization-config",
        "kubelet-certificate-authority", "requestheader-client-ca-file", "egress-selector-config-file", "tracing-config-file",
        "audit-webhook-config-file", "authentication-token-webhook-config-file", "token-auth-file",
    ];

    private static readonly string[] AdmissionPlugins = """
        AlwaysAdmit AlwaysDeny AlwaysPullImages CertificateApproval CertificateSigning CertificateSubjectRestriction
        ClusterTrustBundleAttest DefaultIngressClass DefaultStorageClass DefaultTolerationSeconds DenyServiceExternalIPs
        EventRateLimit ExtendedResourceToleration ImagePolicyWebhook JobValidation LimitPodHardAntiAffinityTopology LimitRanger
        MutatingAdmissionPolicy MutatingAdmissionWebhook NamespaceAutoProvision NamespaceExists NamespaceLifecycle
        NodeDeclaredFeatureValidator NodeRestriction OwnerReferencesPermissionEnforcement PersistentVolumeClaimResize
        PodGroupProtection PodGroupWorkloadExists PodNodeSelector PodResizeValidator PodSecurity PodTolerationRestriction
        PodTopologyLabels Priority ResourceQuota RuntimeClass ServiceAccount StorageObjectInUseProtection TaintNodesByCondition
        ValidatingAdmissionPolicy ValidatingAdmissionWebhook
        """.Split([' ', '\n']);

    private readonly ProgramFlags _flags;

    public ApiServerOptions(ProgramStart start)
    {
        _flags = ProgramFlags.Parse(start);
        var files = start.Files;
        Port = int.Parse(_flags["secure-port"] ?? "6443");
        Emulated = Emulation.Of(start.Version, _flags);
        _flags.Need("etcd-servers");
        ServiceRange = _flags.Need("service-cluster-ip-range");
        Issuer = _flags.Items("service-account-issuer").FirstOrDefault()
            ?? throw new RefusalException("Error: service-account-issuer is a required flag");
        Certificate = Trust.Pair(files, _flags.Need("tls-cert-file"), _flags.Need("tls-private-key-file"));
        var clientCa = _flags["client-ca-file"];
        var roots = clientCa is null ? null : Trust.Pool(files.Need(clientCa), clientCa);
        if (_flags["etcd-cafile"] is { } etcdCa)
            EtcdRoots = Trust.Pool(files.Need(etcdCa), etcdCa);
        if (_flags["etcd-certfile"] is { } etcdCertificate)
            EtcdClient = Trust.SharedPair(files, etcdCertificate, _flags.Need("etcd-keyfile"));
        Pair(files, "kubelet-client-certificate", "kubelet-client-key");
        Pair(files, "proxy-client-cert-file", "proxy-client-key-file");
        foreach (var name in FilesThatMustBe.Where(n => _flags[n] is not null))
            files.Need(_flags[name]!);
        Authorities = AggregatedTrust.Flags.Where(flag => _flags[flag] is not null)
            .ToDictionary(flag => flag, flag => files.NeedText(_flags[flag]!));
        if (_flags["admission-control-config-file"] is { } admission)
            Admission = Yaml.Parse(files.NeedText(admission));
        CheckEncryption(files);
        CheckAdmissionPlugins();
        var keys = _flags.All("service-account-key-file")
            .SelectMany(k => AggregatedTrust.Blocks(files.NeedText(k)).DefaultIfEmpty(""), (k, pem) => ServiceAccountTokens.ReadKey(pem)
                ?? throw new RefusalException($"Error: could not parse public keys from {k}")).ToList();
        TokenSigner = ServiceAccountTokens.ReadKey(
            files.NeedKey(_flags["service-account-signing-key-file"]
                ?? throw new RefusalException("Error: service-account-signing-key-file is a required flag")))
            ?? throw new RefusalException("Error: failed to parse service-account-signing-key-file");
        Authenticator = new Authenticator(roots, keys.Count > 0 ? keys : [TokenSigner], AnonymousRule(files), start.Clock);
        var modes = _flags["authorization-config"] is not null ? ["RBAC"] : _flags.Items("authorization-mode").ToList();
        if (modes.Find(m => m is not ("Node" or "RBAC" or "Webhook" or "AlwaysAllow" or "AlwaysDeny" or "ABAC")) is { } unknown)
            throw new RefusalException($"Error: authorization-mode: \"{unknown}\" is not a valid mode");
        Authorizes = modes.Contains("RBAC");
    }

    internal IReadOnlyDictionary<string, string> Authorities { get; }

    internal JsonNode? Admission { get; }

    public int Port { get; }

    public Version Emulated { get; }

    public string ServiceRange { get; }

    public string AdvertiseAddress => _flags["advertise-address"] ?? "127.0.0.1";

    public string Issuer { get; }

    public X509Certificate2 Certificate { get; }

    public Authenticator Authenticator { get; }

    public ECDsa TokenSigner { get; }

    public bool Authorizes { get; }

    public IReadOnlyList<Uri> EtcdServers => field ??= [.. _flags.Items("etcd-servers").Select(url => new Uri(url))];

    public X509Certificate2Collection? EtcdRoots { get; }

    public X509Certificate2? EtcdClient { get; }

    private void CheckAdmissionPlugins()
    {
        if (_flags.Items("enable-admission-plugins").Except(AdmissionPlugins).FirstOrDefault() is { } unknown)
            throw new RefusalException($"\"command failed\" err=\"enable-admission-plugins plugin \\\"{unknown}\\\" is unknown\"");
    }

    private void Pair(FileView files, string certificate, string key)
    {
        if (_flags[certificate] is { } path)
            Trust.SharedPair(files, path, _flags.Need(key));
    }

    private Func<string, bool> AnonymousRule(FileView files)
    {
        if (_flags["authentication-config"] is not { } path)
            return _ => _flags.Is("anonymous-auth", fallback: true);
        if (_flags["anonymous-auth"] is not null)
            throw new RefusalException(
                "Error: --anonymous-auth flag cannot be set when anonymous field is configured in authentication configuration file");
        var config = Yaml.Parse(files.NeedText(path)) as JsonObject;
        if (config.Text("kind") != "AuthenticationConfiguration")
            throw new RefusalException(
                $"Error: failed to load authentication configuration from file "
                    + $"\"{path}\": no kind \"{config.Text("kind")}\" is registered");
        var anonymous = config.At("anonymous");
        var paths = anonymous.Items("conditions").Select(c => c.Text("path")).ToList();
        return p => anonymous.Flag("enabled") && (paths.Count == 0 || paths.Contains(p));
    }

    private void CheckEncryption(FileView files)
    {
        if (_flags["encryption-provider-config"] is not { } path)
            return;
        var config = Yaml.Parse(files.NeedKey(path)) as JsonObject;
        if (config.Text("kind") != "EncryptionConfiguration" || !config.Items("resources").Any())
            throw new RefusalException($"Error: error while parsing encryption provider configuration file \"{path}\"");
        var keys = config.Items("resources").SelectMany(r => r.Items("providers"))
            .SelectMany(p => p.Items("secretbox", "keys").Concat(p.Items("aesgcm", "keys")).Concat(p.Items("aescbc", "keys")));
        foreach (var secret in keys.Select(k => k.Text("secret") ?? ""))
            if (!Convert.TryFromBase64String(secret, new byte[secret.Length], out var length) || length is not (16 or 24 or 32))
                throw new RefusalException(
                    "Error: resources[0].providers[0].keys[0].secret: Invalid value: \"REDACTED\": secret is not of the expected length");
    }
}
