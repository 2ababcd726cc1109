using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Drills;

/// <summary>The copy's API server has the flags of the real one, without those that lead outside or hold the cluster's trust.</summary>
internal static class CopyFlags
{
    public const string EtcdUrl = "http://127.0.0.1:2379";
    public const string ApiUrl = "https://127.0.0.1:6443";
    public const string Authority = $"{Sandbox.Keys}/ca.crt";
    public const string ClientCertificate = $"{Sandbox.Keys}/client.crt";
    public const string ClientKey = $"{Sandbox.Keys}/client.key";

    private const string Enable = "--enable-admission-plugins=";

    /// <summary>A quota would refuse an object that it counts already. The others call out.</summary>
    private static readonly string[] DisabledPlugins =
        ["MutatingAdmissionWebhook", "ValidatingAdmissionWebhook", "ImagePolicyWebhook", "ResourceQuota"];

    private static readonly string[] Dropped =
    [
        "audit-*", "authentication-*", "authorization-webhook-*", "egress-selector-*", "encryption-provider-config*", "etcd-*", "kubelet-*",
        "peer-*", "proxy-client-*", "requestheader-*", "service-account-key-file", "service-account-signing-*", "shutdown-*", "tls-*",
        "token-auth-file", "tracing-*", "watch-cache*", "goaway-chance",
    ];

    private static readonly string[] OfEmulation = ["emulated-version", "emulation-*", "runtime-config-emulation-*", "min-compatibility-*"];

    private static readonly string[] Own =
    [
        "--bind-address=127.0.0.1",
        "--secure-port=6443",
        $"--etcd-servers={EtcdUrl}",
        "--etcd-compaction-interval=0",
        "--endpoint-reconciler-type=none",
        // Each list then decodes what etcd holds, and the objects need not fit into memory.
        "--watch-cache=false",
        $"--client-ca-file={Authority}",
        $"--tls-cert-file={Sandbox.Keys}/server.crt",
        $"--tls-private-key-file={Sandbox.Keys}/server.key",
        $"--service-account-key-file={Sandbox.Keys}/sa.pub",
        $"--service-account-signing-key-file={Sandbox.Keys}/sa.key",
        $"--encryption-provider-config={Sandbox.Keys}/encryption.yaml",
        $"--disable-admission-plugins={string.Join(',', DisabledPlugins)}",
    ];

    /// <summary>The kubelet and systemd both read $$ as $, so the words of the manifest need no change.</summary>
    public static IReadOnlyList<string> ApiServer(StaticPod real, bool isOtherVersion)
    {
        var pod = YamlObjects.Parse(Encoding.UTF8.GetString(real.Manifest.Content.Span))[0];
        var flags = pod["spec"]!["containers"]![0]!["command"]!.AsArray().Skip(1).Select(word => $"{word}").ToList();
        var plugins = flags.Where(flag => flag.StartsWith(Enable, StringComparison.Ordinal))
            .SelectMany(flag => flag[Enable.Length..].Split(',')).Except(DisabledPlugins);
        // Lists of disabled plugins add up.
        string[] dropped =
        [
            .. Dropped, .. isOtherVersion ? OfEmulation : [], NameOf(Enable),
            .. Own.Select(NameOf).Where(name => name != "disable-admission-plugins"),
        ];
        return [.. flags.Where(flag => !dropped.Has(NameOf(flag))), $"{Enable}{string.Join(',', plugins)}", .. Own];
    }

    /// <summary>Only the encryption keys are the cluster's. A restore brings the retired ones back too.</summary>
    public static IReadOnlyList<NodeFile> Files(IReadOnlyList<EncryptionKey> keys)
    {
        var factory = new CertificateFactory(Surroundings.Current.Clock);
        var authority = factory.CreateAuthority("masterplan-copy");
        var profile = CertificateProfile.ForClient("copy", CertificateAuthorityName.Kubernetes, "masterplan-copy", "system:masters");
        var client = factory.CreateLeaf(profile, authority);
        var server = factory.CreateLeaf(profile with { Purposes = KeyPurposes.Server, Addresses = ["127.0.0.1"] }, authority);
        var tokens = CertificateFactory.CreateKeyPair();
        return
        [
            TextFile.Secret(Authority, authority.Certificate),
            TextFile.Secret(ClientCertificate, client.Certificate),
            TextFile.Secret(ClientKey, client.PrivateKey),
            TextFile.Secret($"{Sandbox.Keys}/server.crt", server.Certificate),
            TextFile.Secret($"{Sandbox.Keys}/server.key", server.PrivateKey),
            TextFile.Secret($"{Sandbox.Keys}/sa.pub", tokens.PublicKey),
            TextFile.Secret($"{Sandbox.Keys}/sa.key", tokens.PrivateKey),
            TextFile.Secret($"{Sandbox.Keys}/encryption.yaml", ControlPlaneFiles.EncryptionConfiguration(keys)),
        ];
    }

    /// <summary>Without fsync, the copy leaves the disk to the live etcd.</summary>
    public static IReadOnlyList<string> Etcd(string folder) =>
    [
        $"{NodePaths.Binaries}/etcd", "--name=copy", $"--data-dir={folder}", $"--listen-client-urls={EtcdUrl}",
        $"--advertise-client-urls={EtcdUrl}", "--listen-peer-urls=http://127.0.0.1:2380", $"--quota-backend-bytes={2 * EtcdCluster.Quota}",
        "--unsafe-no-fsync", "--heartbeat-interval=20", "--election-timeout=100", "--log-level=warn",
    ];

    private static string NameOf(string flag) => flag[2..].Split('=')[0];
}
