using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Clusters.Bootstrap;

/// <summary>The commented spec that <c>init</c> writes, and that the console offers for a new cluster.</summary>
internal sealed record FirstSpec(string Name)
{
    public const string Trial = "trial";
    public const string Production = "production";

    public static IReadOnlyList<string> Zones { get; } = [.. KnownZones.All];

    public string Preset { get; init; } = Trial;

    public string Zone { get; init; } = Zones[0];

    /// <summary>Empty for a spec that only serves a rehearsal.</summary>
    public IReadOnlyList<string> OperatorCidrs { get; init; } = [];

    /// <summary>Only the operator's networks reach the API.</summary>
    public bool ClosesApi { get; init; }

    /// <summary>Empty if the nodes reach each other at their public addresses.</summary>
    public string PrivateNetwork { get; init; } = "";

    /// <summary>All customers of Exoscale share the names of buckets.</summary>
    public string Bucket { get; init; } =
        $"{Name}-backups-{Surroundings.Current.Random.GetHexString(8, lowercase: true)}";

    /// <summary>Another zone, in the same country if it has two.</summary>
    public string BucketZone =>
        Zones.FirstOrDefault(other => other != Zone && Zone.StartsWith(other[..3], StringComparison.Ordinal)) ?? "at-vie-1";

    public decimal? CostPerMonth => ClusterCost.PerMonth(new(Check()));

    public string Yaml => $"""
        # Apply changes with: masterplan apply {Name} --spec {Name}.yaml
        name: {YamlText.Scalar(Name)}
        {Fields}
        """;

    /// <summary>Everything but the name.</summary>
    public string Fields => $"""
        zone: {YamlText.Scalar(Zone)}
        kubernetes:
          version: {Pins.Kubernetes}  # raise it to upgrade

        access:
          # Who can reach SSH. It must include the public address of the machine that runs Masterplan.
          operatorCidrs: {Networks}
        {(ClosesApi ? ClosedApi : OpenApi)}

        {Sizes}

        # Create this bucket in {BucketZone}. It keeps the cluster's keys and backups if this machine or the zone is lost.
        # {AboutCountry}
        backup:
          bucket: {YamlText.Scalar(Bucket)}
          endpoint: https://sos-{BucketZone}.exo.io{FrequentBackups}
        {NodeNetwork}
        """;

    private string Networks => OperatorCidrs.Count == 0
        ? "[127.0.0.0/8]  # only for a rehearsal"
        : "[" + string.Join(", ", OperatorCidrs.Select(YamlText.Scalar)) + "]";

    private static string OpenApi => """
          # Who can reach the API. Exoscale's elastic IP needs an open port; clients need a certificate.
          apiCidrs: [0.0.0.0/0]
        """;

    private string ClosedApi => $"""
          # Who can reach the API. Add the networks of your team and your pipelines.
          apiCidrs: {Networks}
          apiElasticIp: false  # kubeconfigs get a context for each master
        """;

    private string NodeNetwork => PrivateNetwork.Length == 0 ? "" : $"""

        network:
          private: {YamlText.Scalar(PrivateNetwork)}  # it needs DHCP

        """;

    private string AboutCountry => BucketZone[..2] == Zone[..2]
        ? "Both zones are in the same country."
        : $"That is in another country, because {Zone} is the only zone in its own.";

    private string Sizes => Preset == Production ? OfProduction : OfTrial;

    private static string OfTrial => """
        # With one master, the API is unavailable while it restarts.
        masters: {count: 1, instanceType: standard.small, diskGib: 30}
        workers: {count: 1, instanceType: standard.small, diskGib: 20}

        addOns:
          volumes: false  # they need an API key that may manage IAM
        """;

    private static string OfProduction => """
        masters: {count: 3, instanceType: standard.medium, diskGib: 50}
        workers: {count: 3, instanceType: standard.large, diskGib: 100}

        # A teardown is refused until an admin lifts this.
        protected: true
        repair:
          masters: true  # a server starts, reboots or replaces one lost master

        addOns:
          ingressElasticIp: true  # one address for DNS, which outlives the workers
        """;

    private string FrequentBackups => Preset != Production ? "" : """

          everyMinutes: 15  # etcd; volumes are saved once a day
          keepHourly: 24
        """;

    /// <summary>Throws with every fault.</summary>
    public ClusterSpec Check()
    {
        var faults = new List<ConfigurationFault>();
        if (Preset is not (Trial or Production))
            faults.Add(new("--preset", $"'{Preset}' is not known; use trial or production."));
        if (!Zones.Contains(Zone))
            faults.Add(new("--zone", $"'{Zone}' is not known; use one of {string.Join(", ", Zones)}."));
        if (ClosesApi && OperatorCidrs.Count == 0)
            faults.Add(new("--closed-api", "It needs --operator-cidr."));
        if (Bucket.Length == 0)
            faults.Add(new("--bucket", "It is empty."));

        var values = new ClusterSpec
        {
            Name = Name,
            Access = OperatorCidrs.Count > 0 ? new() { OperatorCidrs = OperatorCidrs } : new(),
            Backup = new() { Bucket = Bucket },
        };
        faults.AddRange(ClusterSpecRules.Check(values));
        return faults.Count == 0 ? ClusterSpecReader.Read(Yaml, Name) : throw new ConfigurationException("The new spec", faults);
    }

    /// <summary>A single address means only itself.</summary>
    public FirstSpec WithNetworks(params IEnumerable<string> lists)
    {
        var networks = lists.SelectMany(list => list.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries));
        return this with { OperatorCidrs = [.. networks.Select(one => one.Contains('/') ? one : $"{one}/32").Distinct()] };
    }
}
