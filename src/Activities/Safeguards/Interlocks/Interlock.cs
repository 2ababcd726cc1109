using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Safeguards.Interlocks;

/// <summary>Decides whether something may stop or be deleted now. A fact that was not read never counts as good.</summary>
internal static class Interlock
{
    public static Ruling Decide(Stakes change, Facts facts, LossConsent consent)
    {
        var stakes = facts.AtStake(change);
        return OfOtherStop(stakes, facts)
            ?? OfQuorum(stakes, facts, EtcdCluster.Infra, facts.Infra)
            ?? OfQuorum(stakes, facts, EtcdCluster.Kubernetes, facts.Kubernetes)
            ?? OfApiServer(stakes, facts)
            ?? OfDrain(stakes, facts)
            ?? OfStrandedPods(facts)
            ?? OfData(stakes, facts, consent)
            ?? new Ruling.Proceed();
    }

    private static Ruling.Wait? OfOtherStop(Stakes stakes, Facts facts)
    {
        if ((stakes & Stakes.ControlPlane) == Stakes.None || facts.StoppingMaster is not { } other)
            return null;

        return new(Stakes.ControlPlane, $"Node '{facts.Node}' waits until another step has finished with '{other}'");
    }

    private static Ruling.Wait? OfQuorum(Stakes stakes, Facts facts, EtcdCluster etcd, Member member)
    {
        var stake = ChangeStakes.Of(etcd);
        if (!stakes.HasFlag(stake) || member.Rest.Value is { HasQuorum: true })
            return null;

        // A stopped member may be restarted. Never delete or remove it, because its data may restore the quorum.
        var isForGood = (stakes & (Stakes.Disk | Stakes.Membership)) != Stakes.None;
        if (member.IsStopped && !isForGood)
            return null;

        var seen = member.Rest.Value?.Summary ?? member.Rest.Reason;
        return new(stake, $"{etcd.Id}-etcd has no quorum without '{facts.Node}': {seen}");
    }

    private static Ruling.Wait? OfApiServer(Stakes stakes, Facts facts)
    {
        if (!stakes.HasFlag(Stakes.ApiServer))
            return null;

        return facts.ApiServers switch
        {
            ApiServers.AnotherIsReady or ApiServers.NoneIsReady => null,
            ApiServers.OnlyOwnIsReady => new(
                Stakes.ApiServer, $"Node '{facts.Node}' has the only ready API server, and waits until another one is ready"),
            _ => new(Stakes.ApiServer, $"No API server answers this host, so '{facts.Node}' may have the only ready one"),
        };
    }

    private static Ruling.Wait? OfDrain(Stakes stakes, Facts facts)
    {
        if (!stakes.HasFlag(Stakes.Pods) || facts.Drain.Value is { IsDrained: true })
            return null;

        var reason = facts.Drain.Value is null ? facts.Drain.Reason : $"Node '{facts.Node}' is not drained";
        return new(Stakes.Pods, reason);
    }

    private static Ruling.Keep? OfStrandedPods(Facts facts) => facts.Stranded.Count > 0 ? new(facts.Stranded) : null;

    private static Ruling? OfData(Stakes stakes, Facts facts, LossConsent consent)
    {
        if (!stakes.HasFlag(Stakes.Disk) || consent.CoversAll)
            return null;
        if (facts.Losses.Value is not { } losses)
            return new Ruling.Wait(Stakes.Disk, facts.Losses.Reason);

        return consent.Uncovered(losses) is [_, ..] further ? new Ruling.Ask(further) : null;
    }
}

internal closed record Ruling
{
    public sealed record Proceed : Ruling;

    public sealed record Wait(Stakes For, string Reason) : Ruling;

    /// <summary>The drained worker stays until these workloads run elsewhere.</summary>
    public sealed record Keep(IReadOnlyList<Shortfall> Workloads) : Ruling;

    public sealed record Ask(IReadOnlyList<Loss> Losses) : Ruling;
}

/// <summary>A node and its peers, just before a change of that node.</summary>
internal sealed record Facts(string Node)
{
    /// <summary>A worker has no control plane to lose, and a node outside a draining turn owes no drain.</summary>
    public Stakes Has { get; init; } = Stakes.All;

    public IReadOnlyList<Exemption> Exemptions { get; init; } = [];

    /// <summary>Another master, on which a parallel step has ordered a stop.</summary>
    public string? StoppingMaster { get; init; }

    public Member Infra { get; init; }

    public Member Kubernetes { get; init; }

    public ApiServers ApiServers { get; init; }

    public Observed<DrainState> Drain { get; init; }

    /// <summary>The workloads that have left a worker that is about to be deleted, and do not run elsewhere.</summary>
    public IReadOnlyList<Shortfall> Stranded { get; init; } = [];

    /// <summary>One for each local volume or folder.</summary>
    public Observed<List<Loss>> Losses { get; init; }

    public Stakes AtStake(Stakes change) =>
        Exemptions.Aggregate(change & Has, (left, exemption) => left & ~exemption.GivesUp);
}

/// <summary>The rest is the etcd cluster without this member.</summary>
internal readonly record struct Member(Observed<EtcdHealth> Rest, bool IsStopped = false);

internal enum ApiServers
{
    Unknown,
    AnotherIsReady,
    OnlyOwnIsReady,
    NoneIsReady,
}
