using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.ControlPlane.Etcd;

internal static class EtcdObserver
{
    public static async Task<IReadOnlyList<string>> FaultsAsync(ClusterScope scope, INode? held = null)
    {
        var faults = new List<string>();
        foreach (var cluster in EtcdCluster.All)
            if (await ObserveAsync(scope, cluster, held) is { AllHealthy: false } health)
                faults.Add($"{cluster.Id}-etcd: {health.Summary}");
        return faults;
    }

    // `held` is the node that the step has open already: opening it again would wait forever. `except` is a member that is being replaced.
    public static async Task<EtcdHealth> ObserveAsync(ClusterScope scope, EtcdCluster cluster, INode? held = null, string? except = null)
    {
        var masters = await scope.MasterAddressesAsync();
        return await ObserveAsync(cluster, masters, name => scope.OpenAsync(name), held, except, scope.CancellationToken);
    }

    /// <summary>
    /// Counts the members that etcd lists, because masters of the spec may be deleted, or have yet to join.
    /// The leaving master may be silent, so it is asked last.
    /// </summary>
    public static async Task<EtcdHealth> ObserveRestAsync(ClusterScope scope, EtcdCluster cluster, string leaving, bool isRemoved)
    {
        var held = await scope.HeldAsync();
        var masters = held.MasterAddresses(scope.Plan).OrderBy(master => master.Key == leaving).ToList();
        if (masters.Count == 0)
            return new(HasQuorum: false, AllHealthy: false, "no master has an address", Size: 0, Leader: null);

        return await AskInOrderAsync(
            cluster, masters, name => scope.OpenAsync(name), held: null,
            seen => EtcdVerdict.JudgeRest(seen, leaving, isRemoved), scope.CancellationToken);
    }

    public static Task<EtcdHealth> ObserveAsync(EtcdCluster cluster, IReadOnlyList<KeyValuePair<string, string>> masters,
        Func<string, Task<INode>> open, INode? held, string? except, CancellationToken cancellationToken) =>
        AskInOrderAsync(cluster, masters, open, held, seen => EtcdVerdict.Judge(seen, masters.Count, except), cancellationToken);

    private static async Task<EtcdHealth> AskInOrderAsync(EtcdCluster cluster, IReadOnlyList<KeyValuePair<string, string>> masters,
        Func<string, Task<INode>> open, INode? held, Func<EtcdObservation, EtcdHealth> judge, CancellationToken cancellationToken)
    {
        EtcdHealth? best = null;
        NodeException? unreachable = null;
        foreach (var master in masters)
        {
            try
            {
                await using var opened = master.Key == held?.Name ? null : await open(master.Key);
                var seen = await new EtcdCtl(opened ?? held!, cluster, masters).ObserveAsync(cancellationToken);
                var health = judge(seen);
                if (health.HasQuorum)
                    return health;
                best ??= health;
            }
            catch (NodeException exception) when (exception.IsTransient)
            {
                unreachable = exception;
            }
        }

        return best ?? throw unreachable!;
    }
}

// A member may be taken away only if all are healthy. Summary is for people; Size is in bytes.
internal sealed record EtcdHealth(bool HasQuorum, bool AllHealthy, string Summary, long Size, string? Leader)
{
    /// <summary>Bytes: four fifths of the quota.</summary>
    public const long NearlyFull = EtcdCluster.Quota / 5 * 4;

    /// <summary>The members with a vote and without a fault.</summary>
    internal IReadOnlyList<string> Healthy { get; init; } = [];

    public bool IsNearlyFull => Size > NearlyFull;

    private (bool, bool, string, long, string?) Verdict => (HasQuorum, AllHealthy, Summary, Size, Leader);

    /// <summary>Leaves out the list of members, which would be compared by reference.</summary>
    public bool Equals(EtcdHealth? other) => other is not null && Verdict == other.Verdict;

    public override int GetHashCode() => Verdict.GetHashCode();

    public static string NearlyFullText(string id) =>
        $"{id}-etcd is nearly full and will refuse changes. Delete objects that nobody needs.";
}

/// <summary>The rule of the majority is kubeadm's.</summary>
internal static class EtcdVerdict
{
    /// <summary>Log entries between received and applied.</summary>
    private const long MaximumLag = 1000;

    public static EtcdHealth Judge(EtcdObservation observation, int expectedMembers, string? except = null)
    {
        var voters = observation.Members.Where(member => !member.IsLearner).ToList();
        var reference = voters.Select(member => member.Status).OfType<EtcdMemberStatus>()
            .GroupBy(status => (status.ClusterId, status.Leader, status.RaftTerm))
            .OrderByDescending(group => group.Count())
            .FirstOrDefault()?.First();
        var faults = voters.Select(member => (member.Name, Fault: Fault(member.Status, reference))).ToList();
        var healthy = faults.Count(member => member.Fault is null && member.Name != except);
        var total = Math.Max(voters.Count, expectedMembers);
        var quorum = healthy >= (total / 2) + 1 && observation.LinearizableRead && observation.Alarms.Count == 0;
        return new(
            quorum,
            AllHealthy: quorum && healthy == total - (except is null ? 0 : 1),
            Summarize(healthy, total, faults, observation),
            Size: voters.Max(member => member.Status?.Size) ?? 0,
            Leader: reference is null ? null
                : observation.Members.FirstOrDefault(member => member.Status?.MemberId == reference.Leader)?.Name)
        {
            Healthy = [.. faults.Where(member => member.Fault is null).Select(member => member.Name)],
        };
    }

    /// <summary>
    /// The members that stay after a stop. A full etcd still has its quorum, and can be compacted only when its dead members
    /// have left. So its alarm keeps only a master that answers.
    /// </summary>
    internal static EtcdHealth JudgeRest(EtcdObservation observation, string leaving, bool isRemoved = false)
    {
        if (isRemoved)
            observation = observation with { Members = [.. observation.Members.Where(member => member.Name != leaving)] };

        var isAlive = observation.Members.Any(member => member.Name == leaving && member.Status is not null);
        return Judge(isAlive ? observation : WithoutNoSpace(observation), expectedMembers: 0, leaving);
    }

    private static EtcdObservation WithoutNoSpace(EtcdObservation observation)
    {
        var members = observation.Members.Select(member =>
            member.Status is { } status ? member with { Status = status with { Errors = Others(status.Errors) } } : member);
        return observation with { Members = [.. members], Alarms = Others(observation.Alarms) };

        static List<string> Others(IEnumerable<string> alarms) => [.. alarms.Where(alarm => !Defragmentation.IsNoSpace(alarm))];
    }

    private static string? Fault(EtcdMemberStatus? status, EtcdMemberStatus? reference) => status switch
    {
        null => "does not answer",
        { Errors: [var error, ..] } => error,
        { Leader: "0" or "" } => "knows no leader",
        _ when status.ClusterId != reference!.ClusterId => $"belongs to another cluster ({status.ClusterId})",
        _ when status.Leader != reference.Leader || status.RaftTerm != reference.RaftTerm =>
            $"follows another leader (term {status.RaftTerm})",
        _ when status.RaftIndex - status.RaftAppliedIndex >= MaximumLag =>
            $"lags {status.RaftIndex - status.RaftAppliedIndex} entries behind",
        _ => null,
    };

    private static string Summarize(int healthy, int total, IReadOnlyList<(string Name, string? Fault)> faults, EtcdObservation observation)
    {
        var parts = new List<string> { $"{healthy} of {total} members are healthy" };
        // Every member repeats the alarms as its errors.
        var own = faults.Where(member => member.Fault is not null && !observation.Alarms.Any(alarm => alarm.Trim() == member.Fault.Trim()));
        parts.AddRange(own.Select(member => $"'{member.Name}' {member.Fault}"));
        parts.AddRange(observation.Alarms.Select(alarm => InWords(alarm, observation)).Distinct());
        if (!observation.LinearizableRead)
            parts.Add("no linearizable read works");
        return string.Join("; ", parts);
    }

    /// <summary>etcd writes an alarm as "memberID:1 alarm:CORRUPT".</summary>
    private static string InWords(string alarm, EtcdObservation observation)
    {
        if (Defragmentation.IsNoSpace(alarm))
            return "it is full (NOSPACE), and refuses changes until it is compacted";
        if (alarm.Trim().Split(':', ' ') is not [_, var id, _, "CORRUPT"])
            return $"it has the alarm {alarm.Trim()}";

        var member = observation.Members.FirstOrDefault(member => member.Status?.MemberId == id);
        return $"the data of {(member is null ? $"member {id}" : $"'{member.Name}'")} is damaged (CORRUPT)";
    }
}

// Sizes are in bytes. What is not in use is free again after a defragmentation.
internal sealed record EtcdMemberStatus(
    string ClusterId, string MemberId, string Leader, long RaftTerm, long RaftIndex, long RaftAppliedIndex, string Version,
    IReadOnlyList<string> Errors,
    long Size = 0, long SizeInUse = 0)
{
    public long Revision { get; init; }
}

internal sealed record EtcdObservation(IReadOnlyList<EtcdMember> Members, bool LinearizableRead, IReadOnlyList<string> Alarms);
