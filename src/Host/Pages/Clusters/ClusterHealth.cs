using Masterplan.Host.Pages.Parts;

namespace Masterplan.Host.Pages.Clusters;

/// <summary>Something that needs attention. Findings with the same title are shown together.</summary>
public sealed record Finding(Status Title, string? Cluster, string Detail)
{
    /// <summary>The page on which to act, if that is not the cluster's.</summary>
    public (string Label, string Path)? Link { get; init; }

    internal IReadOnlyList<string> Commands { get; init; } = [];

    /// <summary>The remedies that the detail does not show as buttons already.</summary>
    internal IEnumerable<CommandButton> Buttons
    {
        get
        {
            var shown = ProsePiece.Split(Detail).Where(piece => piece.IsCode).Select(piece => CommandButton.Of(piece.Text)?.Label);
            var buttons = Commands.Select(command => CommandButton.Of(command.Split(' '))).OfType<CommandButton>();
            return buttons.ExceptBy(shown, button => button.Label);
        }
    }
}

internal static class ClusterHealth
{
    public static Status Of(ClusterStatus cluster)
    {
        var health = cluster.Health;
        var tone = health switch
        {
            HealthVerdict.Healthy => Tone.Good,
            HealthVerdict.Changing => Tone.Busy,
            HealthVerdict.Broken or HealthVerdict.Unreachable => Tone.Bad,
            _ => Tone.Warn,
        };
        return new(tone, char.ToUpperInvariant(health[0]) + health[1..]);
    }

    public static Status Of(ClusterNode node, ClusterStatus cluster) => node.State switch
    {
        "Ready" => Status.Good(node.State),
        "not launched" => Status.Pending(node.State),
        "unknown" or "not registered" => cluster.Run is null ? Status.Warn(node.State) : Status.Pending(node.State),
        _ => node.IsReady ? Status.Warn(node.State) : Status.Bad(node.State),
    };

    public static string Readiness(ClusterStatus cluster) => $"{cluster.Nodes.Count(node => node.IsReady)} of {cluster.Nodes.Count}";

    public static IEnumerable<Finding> Findings(ClusterStatus cluster)
    {
        var found = Care(cluster);
        if (cluster.Problem is not null)
            found = found.Prepend(Found(Status.Bad("The cluster's records cannot be read"), cluster.Problem));
        else if (!IsExplainedByARun(cluster))
            found = Outages(cluster).Concat(found);
        var questions = cluster.Approvals.Select(approval => new Finding(Status.Warn("Approval needed"), cluster.Cluster, approval.Subject)
        {
            Link = ("Review", $"/approvals#approval-{approval.Id}"),
        });
        return found.Select(finding => finding with { Cluster = cluster.Cluster }).Concat(questions);
    }

    /// <summary>A run takes nodes and etcd members away on purpose. A halted bootstrap may not have started an API server yet.</summary>
    private static bool IsExplainedByARun(ClusterStatus cluster) =>
        cluster is { Health: HealthVerdict.Changing } or { Health: HealthVerdict.Incomplete, ApiServer: null };

    private static Finding Found(Status title, string detail, params IEnumerable<string> commands) =>
        new(title, null, detail) { Commands = [.. commands] };

    private static string Expiry(int days) =>
        days < 0 ? $"The first certificate expired {Plural.Of(-days, "day")} ago." : $"The first expires in {Plural.Of(days, "day")}.";

    private static IEnumerable<Finding> Outages(ClusterStatus cluster)
    {
        var away = cluster.Nodes.Where(node => !node.IsReady).Select(node => $"{node.Name} ({node.State})").ToList();
        if (cluster.ApiServer is null && cluster.Nodes.Any(node => node.Address is not null))
            yield return Found(Status.Bad("No API server answers"), "Check that the masters are running, and that this host reaches them.");
        else if (away.Count > 0)
            yield return Found(Status.Warn("Nodes are not ready"), Words.Some(away));

        foreach (var finding in cluster.Findings)
        {
            var commands = finding.Remedies.SelectMany(remedy => remedy.Commands).Select(words => string.Join(' ', words));
            var title = finding.IsGrave ? Status.Bad(finding.Title) : Status.Warn(finding.Title);
            yield return Found(title, finding.Text, commands);
        }

        foreach (var etcd in cluster.Etcd.Where(etcd => !EtcdFindings.Explain(etcd, cluster.Findings)))
        {
            var summary = $"{etcd.Id}-etcd: {etcd.Summary}";
            if (!etcd.HasQuorum)
                yield return Found(Status.Bad("etcd does not accept changes"), summary);
            else if (!etcd.AllHealthy)
                yield return Found(Status.Warn("etcd members are unhealthy"), summary);
        }
    }

    private static IEnumerable<Finding> Care(ClusterStatus cluster)
    {
        if (cluster.CertificateDays is { } days && CertificateLife.IsShort(days))
        {
            var title = days < 0 ? Status.Bad("Certificates have expired") : Status.Warn("Certificates expire soon");
            yield return Found(title, Expiry(days), $"certificates {cluster.Cluster} --renew");
        }
        var overdue = Plural.Of((int)cluster.Backup.OverdueHours, "hour");
        if (cluster.Backup.IsLate)
            yield return Found(Status.Warn("Backups are overdue"), $"The next was due {overdue} ago.", $"backup {cluster.Cluster}");
        if (cluster.Backup.DescribeCopyFailure() is { } failure)
            yield return Found(Status.Bad("Backups are not copied to the bucket"), failure, $"backup {cluster.Cluster}");
        if (cluster.Backup.Drills.DescribeFailure() is { } drill)
            yield return Found(Status.Bad("A backup failed its drill"), drill, $"backup {cluster.Cluster} --verify");
        if (cluster.Patches?.Problem is { } patch)
            yield return Found(Status.Warn("A patch is not installed"), patch);
        foreach (var machine in cluster.UnknownMachines)
            yield return Found(Status.Warn("An unknown instance has the cluster's label"), machine);
        foreach (var leftover in cluster.Leftovers)
            yield return Found(Status.Warn("A drain was not cleaned up"), leftover, $"drain-cleanup {cluster.Cluster}");
        if (cluster.UnappliedSettings is { } unapplied)
            yield return Found(Status.Warn("Settings are not applied"), unapplied, $"bootstrap {cluster.Cluster}");
        if (cluster.Rotation is { } rotation)
            yield return Found(Status.Warn("A rotation of the keys is open"), rotation.Text);
        foreach (var client in cluster.Rotation?.OldCredentials ?? [])
            yield return Found(Status.Warn("Old credentials are in use"), client);
        foreach (var volume in cluster.KeptVolumes)
            yield return Found(Status.Warn("A volume has no claim"), $"{volume}");
        foreach (var warning in cluster.Warnings)
            yield return Found(Status.Warn("The spec has a warning"), warning);
    }
}
