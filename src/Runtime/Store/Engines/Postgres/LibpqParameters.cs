using Npgsql;

namespace Masterplan.Runtime.Store.Engines.Postgres;

/// <summary>Gives psql's parameters the meaning that they have there, in Npgsql's terms.</summary>
internal sealed class LibpqParameters(Func<string, string?> environment, List<string> faults)
{
    private const string DefaultFolder = "/var/run/postgresql";
    private const int DefaultPort = 5432;
    private const int LongestTimeout = 1024;

    private static readonly Dictionary<string, string> Renamed = new()
    {
        ["dbname"] = "Database", ["user"] = "Username", ["password"] = "Password", ["passfile"] = "Passfile", ["options"] = "Options",
        ["application_name"] = "Application Name", ["krbsrvname"] = "Kerberos Service Name", ["channel_binding"] = "Channel Binding",
        ["target_session_attrs"] = "Target Session Attributes", ["gssencmode"] = "GSS Encryption Mode", ["sslmode"] = "SSL Mode",
        ["sslnegotiation"] = "SSL Negotiation", ["sslrootcert"] = "Root Certificate", ["sslcert"] = "SSL Certificate",
        ["sslkey"] = "SSL Key", ["sslpassword"] = "SSL Password", ["require_auth"] = "Require Auth",
    };

    private static readonly string[] Computed = ["host", "hostaddr", "port", "connect_timeout"];

    /// <summary>Masterplan has its own encoding and keepalives, and uses only the primary.</summary>
    private static readonly string[] Ignored =
    [
        "client_encoding", "fallback_application_name", "keepalives", "keepalives_idle", "keepalives_interval", "keepalives_count",
        "tcp_user_timeout", "load_balance_hosts", "sslcompression", "sslsni", "gsslib", "gssdelegation", "max_protocol_version",
    ];

    /// <summary>Other values demand something that Npgsql does not do, so ignoring them would weaken the connection.</summary>
    private static readonly Dictionary<string, string[]> Limited = new()
    {
        ["ssl_min_protocol_version"] = ["TLSv1", "TLSv1.1", "TLSv1.2"], ["ssl_max_protocol_version"] = ["TLSv1.3"],
        ["min_protocol_version"] = ["3.0"], ["sslcertmode"] = ["allow"], ["replication"] = ["0", "false", "off", "no"],
        ["sslcrl"] = [], ["sslcrldir"] = [], ["requirepeer"] = [], ["service"] = [], ["sslkeylogfile"] = [],
    };

    /// <summary>Npgsql itself reads the variables for the user, the password and client certificates.</summary>
    private static readonly Dictionary<string, string> Variables = new()
    {
        ["host"] = "PGHOST", ["hostaddr"] = "PGHOSTADDR", ["port"] = "PGPORT", ["dbname"] = "PGDATABASE", ["options"] = "PGOPTIONS",
        ["sslmode"] = "PGSSLMODE", ["sslrootcert"] = "PGSSLROOTCERT", ["channel_binding"] = "PGCHANNELBINDING",
        ["connect_timeout"] = "PGCONNECT_TIMEOUT",
    };

    private readonly Dictionary<string, string> _values = [];
    private readonly NpgsqlConnectionStringBuilder _settings = [];

    public NpgsqlConnectionStringBuilder Read(List<LibpqParameter> parameters)
    {
        foreach (var (keyword, variable) in Variables)
            _values[keyword] = environment(variable) ?? "";
        parameters.ForEach(Take);

        foreach (var (keyword, name) in Renamed.Where(pair => Value(pair.Key).Length > 0))
            PostgresSetting.Set(_settings, name, keyword == "require_auth" ? MethodsOf(Value(keyword)) : Value(keyword), keyword, faults);
        foreach (var (keyword, allowed) in Limited)
            if (Value(keyword).Length > 0 && !allowed.Contains(Value(keyword), StringComparer.OrdinalIgnoreCase))
                faults.Add($"Masterplan cannot do what '{keyword}' demands. Leave it out.");

        SetTimeout();
        SetVerification();
        SetHosts();
        return _settings;
    }

    private static string MethodsOf(string methods) => methods.Replace("scram-sha-256", "ScramSHA256").Replace("password", "Password")
        .Replace("md5", "MD5").Replace("gss", "GSS").Replace("sspi", "SSPI").Replace("none", "None");

    private string Value(string keyword) => _values.GetValueOrDefault(keyword, "");

    private void Take(LibpqParameter parameter)
    {
        if (parameter.Keyword is not { } keyword)
            return;
        if (keyword == "requiressl")
            _values["sslmode"] = parameter.Value.StartsWith('1') ? "require" : "prefer";
        else if (Renamed.ContainsKey(keyword) || Limited.ContainsKey(keyword) || Computed.Contains(keyword) || Ignored.Contains(keyword))
            _values[keyword] = parameter.Value;
        else
            faults.Add($"{parameter.Place} has a keyword that psql does not know. Correct it, or leave it out.");
    }

    /// <summary>Zero would wait for ever, and a silent server would never be reported.</summary>
    private void SetTimeout()
    {
        if (Value("connect_timeout") is not { Length: > 0 } text)
            return;
        if (!int.TryParse(text, CultureInfo.InvariantCulture, out var seconds))
            faults.Add("'connect_timeout' is not a number of seconds.");
        else if (seconds > 0)
            _settings.Timeout = Math.Clamp(seconds, 2, LongestTimeout);
    }

    private void SetVerification()
    {
        var root = _settings.RootCertificate ?? Path.Combine(environment("HOME") ?? "/", ".postgresql", "root.crt");
        if (root == PostgresSetting.SystemRoots)
            return;
        if (_settings.SslMode == SslMode.Require && File.Exists(root))
            (_settings.SslMode, _settings.RootCertificate) = (SslMode.VerifyCA, root);

        // Npgsql would accept a certificate for any name from any public authority.
        if (_settings is { SslMode: SslMode.VerifyCA, RootCertificate: null } && !File.Exists(root))
            faults.Add("'sslmode=verify-ca' needs the CA's certificate. Name its file in 'sslrootcert'.");
    }

    private void SetHosts()
    {
        var hosts = HostsOf();
        var ports = Value("port").Split(',').Select(PortOf).ToList();
        if (hosts.Any(host => !PostgresSetting.IsHost(host)))
            faults.Add($"{PostgresSetting.BadHost} {LibpqSyntax.Encode}");
        if (ports.Contains(0))
            faults.Add($"{PostgresSetting.BadPort} {LibpqSyntax.Encode}");
        if (ports.Count != 1 && ports.Count != hosts.Count)
            faults.Add($"There are {ports.Count} ports for {hosts.Count} hosts. Give one port for all, or one for each.");
        if (faults.Count > 0)
            return;

        if (ports.Distinct().Count() == 1)
            (_settings.Host, _settings.Port) = (string.Join(',', hosts), ports[0]);
        else
            _settings.Host = string.Join(',', hosts.Zip(ports, (host, port) => host.Contains(':') ? $"[{host}]:{port}" : $"{host}:{port}"));

        // PostgreSQL has no TLS on its sockets, and psql does not ask for it there.
        if (hosts.All(PostgresSetting.IsSocket))
            (_settings.SslMode, _settings.RootCertificate) = (SslMode.Disable, null);
    }

    private List<string> HostsOf()
    {
        var names = Value("host").Split(',');
        if (Value("hostaddr").Length == 0)
            return [.. names.Select(name => name.Length == 0 ? DefaultFolder : name)];

        var checksName = _settings.SslMode == SslMode.VerifyFull || _settings.RootCertificate == PostgresSetting.SystemRoots;
        if (checksName && Value("host").Length > 0 && Value("host") != Value("hostaddr"))
            faults.Add("Masterplan cannot verify the name in 'host' while it connects to 'hostaddr'. Leave out 'hostaddr'.");
        return [.. Value("hostaddr").Split(',').Select((address, i) => address.Length > 0 ? address : names.ElementAtOrDefault(i) ?? "")];
    }

    private static int PortOf(string text) => text.Length == 0 ? DefaultPort : PostgresSetting.PortOf(text);
}
