using System.Diagnostics.CodeAnalysis;
using System.Net;
using Npgsql;

namespace Masterplan.Runtime.Store.Engines.Postgres;

/// <summary>
/// Reads an address, psql's keywords or Npgsql's connection string. No fault quotes the setting or keeps the library's exception,
/// because a mistake can move the password to any place in it.
/// </summary>
public static partial class PostgresSetting
{
    internal const string Name = "MASTERPLAN_POSTGRES";
    internal const string SystemRoots = "system";
    internal const string BadHost = "A host is not a name, an IP address or the folder of a socket.";
    internal const string BadPort = "A port is not a number from 1 to 65535.";

    private const string Example =
        "Example: 'Host=db;Database=masterplan;Username=masterplan' or 'postgres://masterplan@db:5432/masterplan'.";

    /// <summary>Of Debian and Alpine, Red Hat, and SUSE.</summary>
    private static readonly string[] SystemBundles =
        ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem"];

    /// <summary>
    /// Returns Npgsql's connection string, in which the password replaces the setting's own. Throws one <see cref="StoreException"/>
    /// for all faults.
    /// </summary>
    public static string Read(string setting, string? password = null) => Read(setting, password, Environment.GetEnvironmentVariable);

    internal static string Read(string setting, string? password, Func<string, string?> environment)
    {
        var faults = new List<string>();
        var settings = Parse(setting, environment, faults);
        if (password is not null)
            Set(settings, "Password", password, $"{Name}_PASSWORD", faults);
        ChoosePrimary(settings, faults);
        ChooseSystemRoots(settings, environment, faults);
        CheckTls(settings, faults);
        if (faults.Count == 0)
            return settings.ToString();

        var separator = faults.Count == 1 ? " " : $"{Environment.NewLine}  ";
        throw new StoreException(
            StoreFault.Other, string.Join(separator, [$"The setting {Name} is invalid:", .. faults.Distinct(), Example]));
    }

    internal static bool IsSocket(string host) => host.StartsWith('/') || host.StartsWith('@');

    internal static bool IsHost(string host) =>
        IsSocket(host) ? !host.Contains('\0') : HostName().IsMatch(host) || IPAddress.TryParse(host, out _);

    /// <summary>Zero if the text is no port.</summary>
    internal static int PortOf(string text) => ushort.TryParse(text, CultureInfo.InvariantCulture, out var port) ? port : 0;

    internal static void Set(NpgsqlConnectionStringBuilder settings, string keyword, string value, string shown, List<string> faults)
    {
        var name = keyword.Replace(" ", "", StringComparison.Ordinal).ToUpperInvariant();
        try
        {
            settings[keyword] = name == "SSLMODE" ? value.Replace("-", "", StringComparison.Ordinal) : value;
        }
        catch (ArgumentException)
        {
            faults.Add($"'{shown}' has an invalid value. {ChoicesOf(name)}".TrimEnd());
        }
    }

    private static string ChoicesOf(string name) => name switch
    {
        "SSLMODE" => "Write disable, allow, prefer, require, verify-ca or verify-full.",
        "CHANNELBINDING" or "GSSENCRYPTIONMODE" => "Write disable, prefer or require.",
        "TARGETSESSIONATTRIBUTES" => "Write primary or read-write.",
        "SSLNEGOTIATION" => "Write postgres or direct.",
        _ => "",
    };

    private static NpgsqlConnectionStringBuilder Parse(string setting, Func<string, string?> environment, List<string> faults)
    {
        if (LibpqSyntax.IsAddress(setting))
            return new LibpqParameters(environment, faults).Read(LibpqSyntax.OfAddress(setting, faults));
        if (OtherAddress().IsMatch(setting))
        {
            faults.Add("An address (URL) must begin with postgres:// or postgresql://, without quotes.");
            return [];
        }

        var pairs = Pairs.Of(setting);
        if (LibpqKeyword().IsMatch(setting) && !IsOfNpgsql(pairs))
            return new LibpqParameters(environment, faults).Read(LibpqSyntax.OfKeywords(setting, faults));
        if (pairs is not null)
            return OfPairs(pairs, faults);

        faults.Add("It is neither an address nor a list of keywords with values. Put a value with ';' or '=' in single quotes.");
        return [];
    }

    /// <summary>Both lists may begin with "host=". Npgsql would take all of psql's parameters for the first value.</summary>
    private static bool IsOfNpgsql(List<(string Keyword, string Value)>? pairs)
    {
        var known = new NpgsqlConnectionStringBuilder();
        if (pairs is null || !pairs.All(pair => known.ContainsKey(pair.Keyword)))
            return false;

        var hosts = pairs.Where(pair => pair.Keyword is "host" or "server").ToList();
        return hosts.Count > 0
            ? !hosts.Any(host => FurtherKeyword().IsMatch(host.Value))
            : pairs.Count > 1 && !FurtherKeyword().IsMatch(pairs[0].Value);
    }

    private static NpgsqlConnectionStringBuilder OfPairs(List<(string Keyword, string Value)> pairs, List<string> faults)
    {
        var settings = new NpgsqlConnectionStringBuilder();
        foreach (var (index, (keyword, value)) in pairs.Index())
        {
            if (!settings.ContainsKey(keyword))
                faults.Add($"Parameter {index + 1} has an unknown keyword. Put a value with ';' in single quotes.");
            else if (value.Length == 0)
                settings.Remove(keyword);
            else
                Set(settings, keyword, value, keyword, faults);
        }

        if (string.IsNullOrWhiteSpace(settings.Host))
            faults.Add("It has no host.");
        else
            CheckHosts(settings, faults);
        if (settings.MinPoolSize > settings.MaxPoolSize)
            faults.Add("'Minimum Pool Size' is above 'Maximum Pool Size'.");
        return settings;
    }

    private static void CheckHosts(NpgsqlConnectionStringBuilder settings, List<string> faults)
    {
        foreach (var host in settings.Host!.Split(',', StringSplitOptions.TrimEntries).Where(host => !IsSocket(host)))
        {
            var split = HostWithPort().Match(host);
            if (!IsHost(split.Success ? split.Groups["host"].Value : host))
                faults.Add($"{BadHost} Separate the parameters with ';'.");
            if ((split.Success ? PortOf(split.Groups["port"].Value) : settings.Port) is 0 or > ushort.MaxValue)
                faults.Add(BadPort);
        }
    }

    private static void ChoosePrimary(NpgsqlConnectionStringBuilder settings, List<string> faults)
    {
        if (settings.TargetSessionAttributes is "standby" or "read-only")
            faults.Add("'target_session_attrs' asks for a server that accepts no writes. Masterplan needs the primary, so leave it out.");

        // Npgsql refuses the parameter for a single host.
        if (settings.Host?.Contains(',') != true)
            settings.Remove("Target Session Attributes");
        else if (settings.TargetSessionAttributes is null or "any" or "prefer-standby")
            settings.TargetSessionAttributes = "primary";
    }

    /// <summary>
    /// Without a file in its setting, Npgsql takes that of PGSSLROOTCERT or of the home folder before the system's CAs.
    /// The setting then names the system's own file.
    /// </summary>
    private static void ChooseSystemRoots(NpgsqlConnectionStringBuilder settings, Func<string, string?> environment, List<string> faults)
    {
        var inherited = environment("PGSSLROOTCERT");
        var isInherited = settings is { RootCertificate: null, SslMode: SslMode.VerifyFull } && inherited == SystemRoots;
        if (settings.RootCertificate != SystemRoots && !isInherited)
            return;

        if (settings.ShouldSerialize("SSL Mode") && settings.SslMode != SslMode.VerifyFull)
            faults.Add("'sslrootcert=system' needs 'sslmode=verify-full', because anybody can get a public certificate.");
        (settings.SslMode, settings.RootCertificate) = (SslMode.VerifyFull, null);

        var hasOwnFile = environment("HOME") is { } home && File.Exists(Path.Combine(home, ".postgresql", "root.crt"));
        if (inherited is null && !hasOwnFile)
            return;

        settings.RootCertificate = SystemBundles.Prepend(environment("SSL_CERT_FILE")).FirstOrDefault(File.Exists);
        if (settings.RootCertificate is null)
            faults.Add("'sslrootcert=system' needs the file of the system's CAs. Name it in SSL_CERT_FILE.");
    }

    private static void CheckTls(NpgsqlConnectionStringBuilder settings, List<string> faults)
    {
        if (settings.SslNegotiation == SslNegotiation.Direct && settings.SslMode < SslMode.Require)
            faults.Add("'sslnegotiation=direct' needs 'sslmode=require' or a stricter mode.");
        if (settings is { ChannelBinding: ChannelBinding.Require, SslMode: SslMode.Disable })
            faults.Add("'channel_binding=require' needs TLS. Change 'sslmode', or leave it out.");
        if (settings.SslMode >= SslMode.VerifyCA)
            CheckFile(settings.RootCertificate, "the CA's certificate (sslrootcert)");
        if (settings.SslMode < SslMode.Require)
            return;
        CheckFile(settings.SslCertificate, "the client certificate (sslcert)");
        CheckFile(settings.SslCertificate is null ? null : settings.SslKey, "the client certificate's key (sslkey)");

        void CheckFile(string? path, string content)
        {
            if (path is not null && !File.Exists(path))
                faults.Add($"The file of {content} was not found. Give its full path, and let Masterplan's user read it.");
        }
    }

    [GeneratedRegex(@"^[\w.-]+\z")]
    private static partial Regex HostName();

    [GeneratedRegex(@"^(?<host>\[.*\]|[^:]*):(?<port>[^:]*)\z")]
    private static partial Regex HostWithPort();

    [GeneratedRegex("^[^=]*:/")]
    private static partial Regex OtherAddress();

    [GeneratedRegex(@"^\s*[a-z_]+\s*=")]
    private static partial Regex LibpqKeyword();

    [GeneratedRegex(@"\s\w+\s*=")]
    private static partial Regex FurtherKeyword();

    /// <summary>Splits a connection string as Npgsql's builder does, but continues after a bad keyword or value.</summary>
    private sealed class Pairs : DbConnectionStringBuilder
    {
        private readonly List<(string, string)> _found = [];

        [AllowNull]
        public override object this[string keyword]
        {
            get => base[keyword];
            set => _found.Add((keyword, $"{value}"));
        }

        /// <summary>Null if the syntax is wrong. The keywords are in lower case.</summary>
        public static List<(string Keyword, string Value)>? Of(string text)
        {
            try
            {
                return new Pairs { ConnectionString = text }._found;
            }
            catch (ArgumentException)
            {
                return null;
            }
        }

        public override bool Remove(string keyword)
        {
            _found.Add((keyword, ""));
            return true;
        }
    }
}
