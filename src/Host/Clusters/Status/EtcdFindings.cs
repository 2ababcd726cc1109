using Masterplan.Activities.Etcd;
using Masterplan.Activities.Health;
using Masterplan.Activities.Notifications;
using Masterplan.Activities.Records.Claims;

namespace Masterplan.Host.Clusters.Status;

/// <summary>Trouble in etcd that no failed machine explains.</summary>
internal static class EtcdFindings
{
    public static bool Explain(EtcdView etcd, IEnumerable<Finding> findings) =>
        findings.Any(finding => finding.Key.StartsWith(KeyOf(etcd, ""), StringComparison.Ordinal));

    public static IEnumerable<Finding> OfData(string cluster, IEnumerable<EtcdView> views)
    {
        foreach (var etcd in views)
        {
            if (etcd.IsCorrupt)
                yield return Corrupt(cluster, etcd);
            else if (etcd.IsNearlyFull)
                yield return Full(cluster, etcd);
        }
    }

    /// <summary>The masters are those that were configured. Others have no member yet.</summary>
    public static IEnumerable<Finding> OfMembers(
        string cluster, ClusterObservation look, IReadOnlyList<string> masters, IReadOnlyList<ActiveRun> runs)
    {
        if (runs.Any(MayStopMembers))
            return [];

        var suspects = masters
            .Except(look.Outage.LostMasters)
            .Where(master => !HasFullDisk(look, master) && !runs.Any(run => run.IsAt(master)))
            .ToList();
        return look.Etcd.SelectMany(etcd => OfMembers(cluster, etcd, suspects));
    }

    private static IEnumerable<Finding> OfMembers(string cluster, EtcdView etcd, List<string> suspects)
    {
        var silent = etcd.Members
            .Where(member => !member.Answers)
            .Select(member => member.Name)
            .ToList();
        if (silent.Count == 1 || silent.Count < etcd.Members.Count)
            return silent.Intersect(suspects).Select(master => Silent(cluster, etcd, master));

        // Without a quorum, even the living members seem silent.
        var shouldHaveQuorum = suspects.Count * 2 > silent.Count;
        return shouldHaveQuorum ? [WithoutQuorum(cluster, etcd, suspects)] : [];
    }

    private static string KeyOf(EtcdView etcd, string cause) => $"etcd/{etcd.Id}/{cause}";

    private static bool HasFullDisk(ClusterObservation look, string master) =>
        look.Findings.Any(finding => finding.Key == MasterGauges.DiskKey(master));

    private static bool MayStopMembers(ActiveRun run) => run.Footprint.Reach switch
    {
        Reach.Alone or Reach.Final => true,
        Reach.Disruptive => run.Pace != RunPace.Halted,
        _ => false,
    };

    private static Finding Corrupt(string cluster, EtcdView etcd)
    {
        var command = $"restore {cluster}";
        var text = $"{etcd.Id}-etcd: {etcd.Summary}. "
            + $"`masterplan {command}` returns to the newest backup, and loses later changes.";
        return new(KeyOf(etcd, "damage"), "etcd's data is damaged", text, [Remedy.Run(Remedy.Always, command)])
        {
            IsIndependentOfRuns = true,
            IsGrave = true,
        };
    }

    private static Finding Full(string cluster, EtcdView etcd)
    {
        var command = $"compact {cluster}";
        var text = etcd.HasQuorum
            ? EtcdHealth.NearlyFullText(etcd.Id).Replace("compact NAME", command, StringComparison.Ordinal)
            : $"{etcd.Id}-etcd: {etcd.Summary}.";
        var title = etcd.HasQuorum ? "etcd is nearly full" : "etcd does not accept changes";
        return new(KeyOf(etcd, "space"), title, text, [Remedy.Run(Remedy.Always, command)])
        {
            IsIndependentOfRuns = true,
            IsGrave = !etcd.HasQuorum,
        };
    }

    private static Finding WithoutQuorum(string cluster, EtcdView etcd, List<string> running)
    {
        var names = string.Join(", ", running.Select(master => $"'{master}'"));
        var text = $"{etcd.Id}-etcd has no quorum, although these masters run: {names}. "
            + $"At least one of their members is down. {Advice(cluster, etcd, "MASTER")}";
        return new(KeyOf(etcd, "quorum"), "etcd has no quorum", text, Remedies(cluster)) { IsGrave = true };
    }

    private static Finding Silent(string cluster, EtcdView etcd, string master)
    {
        var text = $"The member of {etcd.Id}-etcd on '{master}' does not answer. {Advice(cluster, etcd, master)}";
        return new(KeyOf(etcd, master), "An etcd member is down", text, Remedies(cluster));
    }

    private static string Advice(string cluster, EtcdView etcd, string master) =>
        $"`masterplan logs {cluster} {master} {etcd.Id}-etcd` shows why. "
        + $"Start it on the node, or restore its files with `masterplan bootstrap {cluster}`.";

    private static Remedy[] Remedies(string cluster) =>
        [Remedy.RepairUnit, Remedy.Run(Remedy.FilesDiffer, $"bootstrap {cluster}")];
}
