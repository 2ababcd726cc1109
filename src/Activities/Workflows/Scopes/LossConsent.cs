using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>The losses that a person has accepted for a run, as digests of their IDs. Null accepts all.</summary>
internal sealed record LossConsent(IReadOnlyList<string>? Digests)
{
    public static LossConsent All { get; } = new(Digests: null);

    public static LossConsent None { get; } = new([]);

    /// <summary>The start of a run for which a person has seen a list. Only such a list has the data of hostPaths.</summary>
    public DateTimeOffset? ListedAt { get; init; }

    public bool CoversAll => Digests is null;

    public static LossConsent Of(IEnumerable<string> ids) => new([.. ids.Distinct().Select(DigestOf)]);

    /// <summary>A recovery has announced the loss of its machines, and must not wait for the API that it restores.</summary>
    public static async Task<LossConsent> OfAsync(ClusterScope scope)
    {
        if (scope.FindService<ILossApprovals>() is not { } approvals || await scope.FootprintAsync() is { Reach: Reach.Alone })
            return All;

        return await approvals.ConsentAsync(scope.Context.WorkflowExecutionContext.Id, scope.Cluster, scope.CancellationToken);
    }

    public static LossConsent Parse(string text) => new([.. text.Split('-', StringSplitOptions.RemoveEmptyEntries).Skip(1)]);

    public LossConsent With(IEnumerable<string> ids) => this with { Digests = [.. Digests ?? [], .. Of(ids).Digests!] };

    /// <summary>Passes this consent on to an operation.</summary>
    public OperationRequest GiveTo(OperationRequest request)
    {
        if (Digests is null)
            return request with { AcceptsAllLosses = true };

        return Digests.Count == 0 ? request : request with { AcceptedLosses = ToString() };
    }

    public List<Loss> Uncovered(IEnumerable<Loss> losses)
    {
        if (Digests is null)
            return [];

        var accepted = Digests.ToHashSet(StringComparer.Ordinal);
        return [.. losses.Where(loss => !accepted.Contains(DigestOf(loss.Id)))];
    }

    /// <summary>The form in which a run's input stores a list.</summary>
    public override string ToString() => $"ids-{string.Join('-', Digests ?? [])}";

    private static string DigestOf(string id) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)))[..12];
}
