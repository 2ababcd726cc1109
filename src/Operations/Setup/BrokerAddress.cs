using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Web;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Setup;

/// <summary>
/// An address as https://www.rabbitmq.com/docs/uri-query-parameters describes it.
/// No message repeats a part of it, because a mistake can put the password anywhere.
/// </summary>
internal sealed class BrokerAddress
{
    public const string Setting = "MASTERPLAN_RABBITMQ";

    private const string Example = "It is not an address such as amqp://user:password@broker:5672/. "
        + $"Percent-encode the password's special characters, or move it to {Setting}_PASSWORD.";

    private static readonly string[] TlsParameters = ["cacertfile", "certfile", "keyfile", "verify", "server_name_indication"];

    private BrokerAddress(Uri given, List<ConfigurationFault> faults)
    {
        var query = HttpUtility.ParseQueryString(given.Query);
        var login = given.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString).ToList();
        (User, Password) = (login[0], login.ElementAtOrDefault(1) ?? "");
        UsesTls = given.Scheme == "amqps";
        ServerName = query["server_name_indication"] ?? given.IdnHost;
        SetsHeartbeat = query["heartbeat"] is not null;
        Verifies = query["verify"] != "verify_none";
        if (query["verify"] is not (null or "verify_none" or "verify_peer"))
            faults.Add(new("verify", "It is neither verify_peer nor verify_none."));
        if (!UsesTls && Array.Find(TlsParameters, name => query[name] is not null) is { } unused)
            faults.Add(new(unused, "It needs an address that begins with amqps://."));
        if (query["keyfile"] is not null && query["certfile"] is null)
            faults.Add(new("keyfile", "It needs certfile."));

        Authorities = Load("cacertfile", query["cacertfile"], ReadAuthorities, faults);
        ClientCertificate = Load("certfile", query["certfile"], file => X509Certificate2.CreateFromPemFile(file, query["keyfile"]), faults);

        foreach (var name in TlsParameters)
            query.Remove(name);
        Location = new UriBuilder(given) { UserName = "", Password = "", Query = query.ToString() }.Uri;
    }

    /// <summary>Without the login and the parameters of TLS.</summary>
    public Uri Location { get; }

    public string User { get; }

    public string Password { get; }

    public bool SetsHeartbeat { get; }

    public bool UsesTls { get; }

    public string ServerName { get; }

    public X509Certificate2? ClientCertificate { get; }

    private bool Verifies { get; }

    /// <summary>Null for those of the machine.</summary>
    private X509Certificate2Collection? Authorities { get; }

    public static Uri Parse(string text)
    {
        // An @ after the host shows that a character of the password has ended the login early.
        if (!Uri.TryCreate(text.Trim(), UriKind.Absolute, out var address)
            || address is not { Scheme: "amqp" or "amqps", Host.Length: > 0, Fragment: "" }
            || address.PathAndQuery.Contains('@'))
            throw new ConfigurationException($"The setting {Setting}", "", Example);

        _ = Of(address);
        return address;
    }

    public static BrokerAddress Of(Uri address)
    {
        var faults = new List<ConfigurationFault>();
        var read = new BrokerAddress(address, faults);
        return faults.Count == 0 ? read : throw new ConfigurationException($"The setting {Setting}", faults);
    }

    /// <summary>Null if the broker's certificate is accepted.</summary>
    public string? FaultOf(X509Certificate? certificate, X509Chain? sent, SslPolicyErrors errors)
    {
        if (!Verifies)
            return null;
        if (certificate is not X509Certificate2 leaf)
            return "it has sent none";
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
            return "it is for another name than the address has";
        if (Authorities is null)
            return errors == SslPolicyErrors.None ? null : FaultOf(sent);

        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.CustomTrustStore.AddRange(Authorities);
        chain.ChainPolicy.ExtraStore.AddRange(sent?.ChainPolicy.ExtraStore ?? []);
        return chain.Build(leaf) ? null : FaultOf(chain);
    }

    public override string ToString() => "the broker's address";

    private static string FaultOf(X509Chain? chain) =>
        chain?.ChainStatus.Any(status => status.Status.HasFlag(X509ChainStatusFlags.NotTimeValid)) == true
            ? "it has expired, or is not valid yet"
            : "its CA is unknown. Name the CA's file with ?cacertfile=PATH";

    private static X509Certificate2Collection ReadAuthorities(string file)
    {
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPemFile(file);
        return authorities.Count > 0 ? authorities : throw new CryptographicException();
    }

    private static T? Load<T>(string parameter, string? file, Func<string, T> read, List<ConfigurationFault> faults)
        where T : class
    {
        try
        {
            return file is null ? null : read(file);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            faults.Add(new(parameter, Settings.WhyUnreadable(exception)));
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            faults.Add(new(parameter, "The file has no certificate in the format PEM, or its key does not fit."));
        }

        return null;
    }
}
