namespace Masterplan.Activities.Clusters.Specs;

/// <summary>A field that can protect a cluster more than its default does, so that omitting it would end that protection.</summary>
/// <param name="Path">The field.</param>
/// <param name="Effect">Completes the sentence "The spec omits the field, so …".</param>
/// <param name="IsWeakened">Gets the stored spec, the next one, and the time.</param>
internal sealed record SpecSafeguard(string Path, string Effect, Func<ClusterSpec, ClusterSpec, DateTimeOffset, bool> IsWeakened)
{
    private const string Everybody = "0.0.0.0/0";

    private static readonly string[] PodSecurityLevels = ["privileged", "baseline", "restricted"];

    public static IReadOnlyList<SpecSafeguard> All { get; } =
    [
        new("protected", "the cluster loses its protection from a teardown",
            (stored, next, _) => stored.Protected && !next.Protected),
        new("network.encryption", "pod traffic between nodes is sent in plain text",
            (stored, next, _) => stored.Network.Encryption != "none" && next.Network.Encryption == "none"),
        new("access.apiCidrs", "the API is opened to the internet",
            (stored, next, _) => Opens(stored.Access.ApiCidrs, next.Access.ApiCidrs)),
        new("access.apiElasticIp", "the API gets an elastic IP, which is open to the internet",
            (stored, next, _) => !stored.Access.ApiElasticIp && next.Access.ApiElasticIp),
        new("access.ingressCidrs", "ports 80 and 443 are opened to the internet",
            (stored, next, _) => Opens(stored.Access.IngressCidrs, next.Access.IngressCidrs)),
        new("kubernetes.podSecurity.level", "Pod Security admits more privileged pods",
            (stored, next, _) => StrictnessOf(next) < StrictnessOf(stored)),
        new("backup.bucket", "backups and keys are not copied to a bucket",
            (stored, next, _) => stored.Backup.Bucket.Length > 0 && next.Backup.Bucket.Length == 0),
        new("backup.volumes", "backups leave out the volumes",
            (stored, next, _) => stored.Backup.Volumes.Count > 0 && next.Backup.Volumes.Count == 0),
        new("maintenance.freezes", "its freezes end",
            (stored, next, now) => HasFreezeAhead(stored, now) && !HasFreezeAhead(next, now)),
    ];

    /// <summary>The safeguards that end only because the text of the next spec does not name them.</summary>
    public static List<SpecSafeguard> Omitted(ClusterSpec stored, ClusterSpec next, string text, DateTimeOffset now)
    {
        var weakened = All.Where(safeguard => safeguard.IsWeakened(stored, next, now)).ToList();
        if (weakened.Count == 0)
            return [];

        var written = ClusterSpecReader.Bind(text, next.Name, isStored: true).Written;
        return weakened.FindAll(safeguard => !written.Contains(safeguard.Path));
    }

    public string Describe(ClusterSpec next)
    {
        var value = SpecField.AllOf(next).Single(field => field.Path == Path).Text;
        var explicitValue = value.Length == 0 ? "''" : value;
        return $"The spec omits {Path}, so {Effect}. Write the field again, or end this on purpose with the value {explicitValue}.";
    }

    private static bool Opens(IReadOnlyList<string> stored, IReadOnlyList<string> next) =>
        !stored.Contains(Everybody) && next.Contains(Everybody);

    private static int StrictnessOf(ClusterSpec spec) => Array.IndexOf(PodSecurityLevels, spec.Kubernetes.PodSecurity.Level);

    private static bool HasFreezeAhead(ClusterSpec spec, DateTimeOffset now) =>
        MaintenanceCalendar.Freezes(spec.Maintenance).Any(freeze => freeze.Ends > now);
}
