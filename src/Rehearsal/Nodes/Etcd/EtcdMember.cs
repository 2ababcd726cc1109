using System.Security.Cryptography.X509Certificates;
using Masterplan.Rehearsal.Nodes.Processes;

namespace Masterplan.Rehearsal.Nodes.Etcd;

internal sealed class EtcdMember(SimulatedMachine machine, EtcdOptions options, string version, string dataFolder, bool isRestored)
{
    public SimulatedMachine Machine => machine;

    public EtcdOptions Options => options;

    public string Version => version;

    /// <summary>The path on the machine's disk, outside any container.</summary>
    public string DataFolder => dataFolder;

    public bool IsRestored => isRestored;

    public string Name => options.Name;

    public string PeerUrl => options.AdvertisedPeer;

    public EtcdCluster? Cluster { get; set; }

    public ulong Id { get; set; }

    public bool Serves => Cluster is { } cluster && cluster.Leader is { } leader && cluster.Running.Contains(this)
        && (leader == this || leader.Reaches(this));

    /// <summary>etcd answers clients only after it has had a quorum once since its start.</summary>
    internal bool HasServed { get => field || Serves; set; }

    public bool IsLearner => Cluster?.Register.Members.Any(slot => slot.Id == Id && slot.IsLearner) == true;

    public bool Reaches(EtcdMember other) => this == other || (PeerFault(other) is null && other.PeerFault(this) is null);

    public string? PeerFault(EtcdMember other)
    {
        var url = new Uri(other.PeerUrl);
        if (url.Scheme == "http" || other.Options.PeerCertificate is not { } theirs)
            return null;
        if (options.PeerRoots is null || options.PeerCertificate is not { } ours)
            return "x509: certificate signed by unknown authority";
        return Trust.VerifyServer(theirs, options.PeerRoots, url.Host, machine.World.Now)
            ?? (other.Options is { PeerAuth: true, PeerRoots: { } roots } ? Trust.VerifyClient(ours, roots, machine.World.Now) : null);
    }

    public string? ClientFault(Uri endpoint, X509Certificate2Collection? roots, X509Certificate2? client)
    {
        if (options.Certificate is not { } server)
            return endpoint.Scheme == "http" ? null : "tls: first record does not look like a TLS handshake";
        if (endpoint.Scheme == "http")
            return "error reading server preface: EOF";
        if (roots is null)
            return "tls: failed to verify certificate: x509: certificate signed by unknown authority";
        if (Trust.VerifyServer(server, roots, endpoint.Host, machine.World.Now) is { } fault)
            return fault;
        if (!options.ClientAuth || options.ClientRoots is null)
            return null;
        return client is null ? "remote error: tls: certificate required"
            : Trust.VerifyClient(client, options.ClientRoots, machine.World.Now);
    }
}

internal sealed class EtcdOptions
{
    private readonly ProgramFlags _flags;
    private readonly FileView _files;

    public EtcdOptions(ProcessContext context)
    {
        _flags = ProgramFlags.Parse(context);
        _files = context.Files;
        Name = _flags["name"] ?? "default";
        DataDir = _flags["data-dir"] ?? $"/var/lib/{Name}.etcd";
        PeerUrls = Urls("listen-peer-urls", "http://localhost:2380");
        ClientUrls = Urls("listen-client-urls", "http://localhost:2379");
        MetricsUrls = _flags["listen-metrics-urls"] is null ? [] : Urls("listen-metrics-urls", "");
        AdvertisedPeer = _flags["initial-advertise-peer-urls"] ?? "http://localhost:2380";
        if (_flags["advertise-client-urls"] is null && _flags["listen-client-urls"] is not null)
            throw new RefusalException(
                "error verifying flags, --advertise-client-urls is required when --listen-client-urls is set explicitly. See "
                    + "'etcd --help'.");
        Token = _flags["initial-cluster-token"] ?? "etcd-cluster";
        State = _flags["initial-cluster-state"] ?? "new";
        InitialCluster = (_flags["initial-cluster"] ?? $"{Name}={AdvertisedPeer}").Split(',').Select(m => m.Split('=', 2))
            .Where(m => m.Length == 2).ToDictionary(m => m[0].Trim(), m => m[1].Trim(), StringComparer.Ordinal);
    }

    public string Name { get; }

    public string DataDir { get; }

    public IReadOnlyList<Uri> PeerUrls { get; }

    public IReadOnlyList<Uri> ClientUrls { get; }

    public IReadOnlyList<Uri> MetricsUrls { get; }

    public string AdvertisedPeer { get; }

    public string Token { get; }

    public string State { get; }

    public Dictionary<string, string> InitialCluster { get; }

    public bool ClientAuth => _flags.Is("client-cert-auth");

    public bool PeerAuth => _flags.Is("peer-client-cert-auth");

    public X509Certificate2? Certificate { get; private set; }

    public X509Certificate2Collection? ClientRoots { get; private set; }

    public X509Certificate2? PeerCertificate { get; private set; }

    public X509Certificate2Collection? PeerRoots { get; private set; }

    public void LoadCertificates()
    {
        (Certificate, ClientRoots) = Load(ClientUrls, "");
        (PeerCertificate, PeerRoots) = Load(PeerUrls, "peer-");
    }

    /// <summary>etcd reads its own certificates for each new connection, but its authorities only at its start.</summary>
    public bool ReloadCertificates(string changed)
    {
        try
        {
            if (Uses("") && Certificate is not null)
                Certificate = Load(ClientUrls, "").Certificate;
            if (Uses("peer-") && PeerCertificate is not null)
                PeerCertificate = Load(PeerUrls, "peer-").Certificate;
            return Uses("") || Uses("peer-");
        }
        catch (RefusalException)
        {
            // A certificate and its key are replaced one after the other.
            return false;
        }

        bool Uses(string prefix) => changed == _flags[prefix + "cert-file"] || changed == _flags[prefix + "key-file"];
    }

    public void CheckName()
    {
        if (InitialCluster.TryGetValue(Name, out var peer) is false)
            throw new RefusalException($"couldn't find local name \"{Name}\" in the initial cluster configuration");
        if (peer != AdvertisedPeer)
            throw new RefusalException(
                $"--initial-cluster has {Name}={peer} but missing from "
                    + $"--initial-advertise-peer-urls={AdvertisedPeer} (len([\"{AdvertisedPeer}\"]) != len([\"{peer}\"]))");
        if (State is not ("new" or "existing"))
            throw new RefusalException($"invalid value \"{State}\" for flag -initial-cluster-state: invalid value \"{State}\"", 2);
    }

    private (X509Certificate2? Certificate, X509Certificate2Collection? Roots) Load(IReadOnlyList<Uri> urls, string prefix)
    {
        if (urls.All(u => u.Scheme == "http"))
            return (null, null);
        var certificate = _flags[prefix + "cert-file"]
            ?? throw new RefusalException($"cannot listen on TLS for {urls[0].Authority}: KeyFile and CertFile are not presented");
        var key = _flags[prefix + "key-file"]
            ?? throw new RefusalException($"cannot listen on TLS for {urls[0].Authority}: KeyFile and CertFile are not presented");
        var roots = _flags[prefix + "trusted-ca-file"];
        return (Trust.SharedPair(_files, certificate, key), roots is null ? null : Trust.Pool(_files.Need(roots), roots));
    }

    private IReadOnlyList<Uri> Urls(string flag, string fallback) =>
        [.. (_flags[flag] ?? fallback).Split(',')
            .Select(u => Uri.TryCreate(u.Trim(), UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https" ? new Uri(u.Trim())
            : throw new RefusalException(
                $"invalid value \"{u}\" for flag -{flag}: URL scheme must be http, https, unix, or unixs: {u}", 2))];
}
