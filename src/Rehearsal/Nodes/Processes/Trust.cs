using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;

namespace Masterplan.Rehearsal.Nodes.Processes;

/// <summary>Checks certificates as Go's TLS does, with the same messages.</summary>
internal static class Trust
{
    public const string ServerUsage = "1.3.6.1.5.5.7.3.1";
    public const string ClientUsage = "1.3.6.1.5.5.7.3.2";
    private const int MostPairs = 200;

    /// <summary>Caches faults by host name, or by authorities and usage. Null means that there is none.</summary>
    private static readonly ConditionalWeakTable<X509Certificate2, ConcurrentDictionary<string, string?>> Known = [];

    private static readonly ConcurrentDictionary<string, X509Certificate2Collection> Pools = new(StringComparer.Ordinal);

    private static readonly ConcurrentDictionary<(string Certificate, string Key), X509Certificate2> Pairs = new();

    /// <summary>All nodes of a cluster share the result.</summary>
    public static X509Certificate2Collection Pool(byte[] pem, string path) => Pools.GetOrAdd(Encoding.UTF8.GetString(pem), Import, path);

    private static X509Certificate2Collection Import(string pem, string path)
    {
        var pool = new X509Certificate2Collection();
        try
        {
            pool.ImportFromPem(pem);
        }
        catch (CryptographicException)
        {
            pool.Clear();
        }

        return pool.Count > 0 ? pool
            : throw new RefusalException(
                $"unable to load client CA provider: data does not contain any valid RSA or ECDSA certificates: {path}");
    }

    /// <summary>For clients that start again and again. Loading a key takes longer than their work. Do not dispose of the result.</summary>
    public static X509Certificate2 SharedPair(FileView files, string certificatePath, string keyPath)
    {
        if (Pairs.Count > MostPairs)
            Pairs.Clear();
        return Pairs.GetOrAdd((files.NeedText(certificatePath), files.NeedKey(keyPath)), pem => Pair(pem.Certificate, pem.Key));
    }

    public static X509Certificate2 Pair(FileView files, string certificatePath, string keyPath) =>
        Pair(files.NeedText(certificatePath), files.NeedKey(keyPath));

    public static X509Certificate2 Pair(string certificatePem, string keyPem)
    {
        try
        {
            return X509Certificate2.CreateFromPem(certificatePem, keyPem);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new RefusalException(e.Message.Contains("match", StringComparison.OrdinalIgnoreCase)
                ? "tls: private key does not match public key"
                : $"tls: failed to find any PEM data in key or certificate input: {e.Message}");
        }
    }

    /// <summary>Checks the pair but may omit the key. Only real TLS needs it, and loading it is slow.</summary>
    public static X509Certificate2 Identity(string certificatePem, string keyPem)
    {
        try
        {
            var certificate = X509Certificate2.CreateFromPem(certificatePem);
            var key = PemEncoding.Find(keyPem);
            if (keyPem[key.Label] == "PRIVATE KEY"
                && Convert.FromBase64String(keyPem[key.Base64Data]).AsSpan().IndexOf(certificate.GetPublicKey()) >= 0)
                return certificate;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            // Pair names the fault.
        }

        return Pair(certificatePem, keyPem);
    }

    public static string? VerifyServer(X509Certificate2 server, X509Certificate2Collection roots, string host, DateTimeOffset now)
    {
        var fault = Verify(server, roots, ServerUsage, now) ?? Known.GetOrCreateValue(server).GetOrAdd(host, _ => VerifyName(server, host));
        return fault is null ? null : $"tls: failed to verify certificate: {fault}";
    }

    public static string? VerifyClient(X509Certificate2 client, X509Certificate2Collection roots, DateTimeOffset now) =>
        Verify(client, roots, ClientUsage, now) is { } fault ? $"remote error: tls: bad certificate ({fault})" : null;

    public static IEnumerable<string> NamesOf(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(s => s.EnumerateDnsNames().Concat(s.EnumerateIPAddresses().Select(a => a.ToString())));

    private static string? VerifyName(X509Certificate2 server, string host)
    {
        if (server.MatchesHostname(host.Trim('[', ']'), allowWildcards: true, allowCommonName: false))
            return null;
        var names = string.Join(", ", NamesOf(server));
        return $"x509: certificate is valid for {(names.Length == 0 ? "no names" : names)}, not {host}";
    }

    private static string? Verify(X509Certificate2 certificate, X509Certificate2Collection roots, string usage, DateTimeOffset now)
    {
        if (now < certificate.NotBefore || now > certificate.NotAfter)
            return $"x509: certificate has expired or is not yet valid: current "
                + $"time {now:yyyy-MM-ddTHH:mm:ssZ} "
                + $"is {(now > certificate.NotAfter ? "after" : "before")} {(now > certificate.NotAfter ? certificate.NotAfter
                    : certificate.NotBefore).ToUniversalTime():yyyy-MM-ddTHH:mm:ssZ}";
        // Building a chain reads the system's certificate stores, and nodes check the same few certificates all the time.
        var authorities = roots.Where(root => now >= root.NotBefore && now <= root.NotAfter).ToArray();
        var key = string.Join(' ', authorities.Select(root => root.Thumbprint).Append(usage));
        return Known.GetOrCreateValue(certificate).GetOrAdd(key, _ => VerifyChain(certificate, authorities, usage, now));
    }

    private static string? VerifyChain(X509Certificate2 certificate, X509Certificate2[] roots, string usage, DateTimeOffset now)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(roots);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.VerificationTime = now.LocalDateTime;
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(usage));
        if (chain.Build(certificate))
            return null;
        return chain.ChainStatus.Any(s => s.Status.HasFlag(X509ChainStatusFlags.NotValidForUsage))
            ? "x509: certificate specifies an incompatible key usage"
            : "x509: certificate signed by unknown authority";
    }
}
