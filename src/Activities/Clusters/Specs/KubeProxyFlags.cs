namespace Masterplan.Activities.Clusters.Specs;

/// <summary>With --config, kube-proxy ignores all flags but those of its log. So each other flag becomes its field in that file.</summary>
internal static class KubeProxyFlags
{
    public static IReadOnlyList<string> OfLog { get; } = ["v", "vmodule", "logging-format", "log-flush-frequency"];

    /// <summary>kube-proxy has no flags for the mode nftables, and uses those of iptables for it.</summary>
    public static IReadOnlyDictionary<string, Field> Fields { get; } = new Dictionary<string, Field>(StringComparer.Ordinal)
    {
        ["bind-address-hard-fail"] = new("bindAddressHardFail", Switch),
        ["config-sync-period"] = new("configSyncPeriod", Text),
        ["conntrack-max-per-core"] = new("conntrack.maxPerCore", Number),
        ["conntrack-min"] = new("conntrack.min", Number),
        ["conntrack-tcp-be-liberal"] = new("conntrack.tcpBeLiberal", Switch),
        ["conntrack-tcp-timeout-close-wait"] = new("conntrack.tcpCloseWaitTimeout", Text),
        ["conntrack-tcp-timeout-established"] = new("conntrack.tcpEstablishedTimeout", Text),
        ["conntrack-udp-timeout"] = new("conntrack.udpTimeout", Text),
        ["conntrack-udp-timeout-stream"] = new("conntrack.udpStreamTimeout", Text),
        ["iptables-masquerade-bit"] = new("nftables.masqueradeBit", Number),
        ["iptables-min-sync-period"] = new("nftables.minSyncPeriod", Text),
        ["iptables-sync-period"] = new("nftables.syncPeriod", Text),
        ["kube-api-burst"] = new("clientConnection.burst", Number),
        ["kube-api-content-type"] = new("clientConnection.contentType", Text),
        ["kube-api-qps"] = new("clientConnection.qps", Number),
        ["masquerade-all"] = new("nftables.masqueradeAll", Switch),
        ["metrics-bind-address"] = new("metricsBindAddress", Text),
        ["nodeport-addresses"] = new("nodePortAddresses", Items),
        ["oom-score-adj"] = new("oomScoreAdj", Number),
        ["profiling"] = new("enableProfiling", Switch),
        ["show-hidden-metrics-for-version"] = new("showHiddenMetricsForVersion", Text),
    };

    private static JsonValue Text(string value) => JsonValue.Create(value);

    private static JsonArray Items(string value) => [.. value.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(Text)];

    private static JsonValue? Switch(string value) => bool.TryParse(value, out var isOn) ? JsonValue.Create(isOn) : null;

    private static JsonValue? Number(string value) =>
        int.TryParse(value, CultureInfo.InvariantCulture, out var number) && $"{number}" == value ? JsonValue.Create(number) : null;

    /// <summary>Read returns null for a value of another type.</summary>
    public sealed record Field(string Path, Func<string, JsonNode?> Read);
}
