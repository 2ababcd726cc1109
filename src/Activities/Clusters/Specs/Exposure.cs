namespace Masterplan.Activities.Clusters.Specs;

/// <summary>An unsafe value of a spec's field. Earlier releases had such defaults.</summary>
/// <param name="Field">A spec that names this field has chosen the value.</param>
/// <param name="Risk">One sentence.</param>
internal sealed record Exposure(string Field, string Risk)
{
    /// <summary>It has NGINX 1.31.3. See https://nginx.org/en/security_advisories.html.</summary>
    private const string NginxWithAdvisories = "/nginx-ingress:5.5.4";

    private static readonly KubernetesVersion RepairedHelm = new(4, 3, 3);

    /// <summary>What the user must do if adopting newer defaults does not end it.</summary>
    public string? ByHand { get; init; }

    public static IEnumerable<Exposure> Of(ClusterSpec spec, bool isRehearsal) =>
        [.. OfBackups(spec, isRehearsal), .. OfTraffic(spec), .. Advisories(spec)];

    public static IEnumerable<Exposure> Advisories(ClusterSpec spec)
    {
        var nginx = spec.Images.Ingress.Split('@')[0];
        if (spec.AddOns.Runs(IngressRules.Nginx) && nginx.EndsWith(NginxWithAdvisories, StringComparison.Ordinal))
            yield return new("images.ingress", $"The image {nginx} has known advisories.");
        if (spec.Charts.Count > 0 && KubernetesVersion.TryParse(spec.HelmVersion, out var helm) && helm < RepairedHelm)
            yield return new("helmVersion", $"With Helm {helm}, a chart can read a master's files.");
    }

    private static IEnumerable<Exposure> OfBackups(ClusterSpec spec, bool isRehearsal)
    {
        var backup = spec.Backup;
        if (backup.Bucket.Length == 0 && !isRehearsal)
        {
            yield return new("backup.bucket", "The cluster's keys and backups exist only on this host.")
            {
                ByHand = "Name a bucket in backup.bucket, or write '' there to accept that.",
            };
        }

        if (backup is { KeepDaily: 0, KeepWeekly: 0 })
            yield return new("backup.keepDaily", $"A series of {backup.Keep} backups deletes those of all earlier days.");
        if (spec.AddOns.Volumes && backup.Volumes.Count == 0)
            yield return new("backup.volumes", "Backups leave out the volumes.");
    }

    private static IEnumerable<Exposure> OfTraffic(ClusterSpec spec)
    {
        if (!spec.Network.UsesWireGuard() && spec.Network.Private.Length == 0)
        {
            var plain = new Exposure(NetworkRules.EncryptionPath, "Pod traffic crosses public addresses in plain text.");
            const string WithCilium = "Cilium has no tunnel. Use TLS between your pods, and write none into network.encryption.";
            yield return spec.Network.IsFlannel() ? plain : plain with { ByHand = WithCilium };
        }

        if (spec.AddOns.Runs(IngressRules.Traefik) && !spec.RedirectsToHttps())
            yield return new("settingsVersion", "Traefik also serves an Ingress with TLS in plain text.");
    }
}
