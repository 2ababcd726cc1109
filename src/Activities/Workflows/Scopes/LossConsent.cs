using Masterplan.Activities.Claims;
using Masterplan.Activities.Records;

namespace Masterplan.Activities.Scopes;

/// <summary>The losses that a person has accepted for a run, as digests of their sentences. Null accepts all.</summary>
internal sealed record LossConsent(IReadOnlyList<string>? Digests)
{
    /// <summary>So many fit into a request's address. Plans list the losses of stored data first.</summary>
    private const int MostSent = 400;

    public static LossConsent All { get; } = new(Digests: null);

    public static LossConsent None { get; } = new([]);

    /// <summary>The start of a run for which a person has seen a list. Only such a list has the data of hostPaths.</summary>
    public DateTimeOffset? ListedAt { get; init; }

    public bool CoversAll => Digests is null;

    public static LossConsent Of(IEnumerable<string> listed) => new([.. listed.Select(DigestOf)]);

    /// <summary>A recovery has announced the loss of its machines, and must not wait for the API that it restores.</summary>
    public static async Task<LossConsent> OfAsync(ClusterScope scope)
    {
        if (scope.FindService<ILossApprovals>() is not { } approvals || await scope.FootprintAsync() is { Reach: Reach.Alone })
            return All;

        return await approvals.ConsentAsync(scope.Context.WorkflowExecutionContext.Id, scope.Cluster, scope.CancellationToken);
    }

    public static LossConsent Parse(string text) => new(text.Split('-', StringSplitOptions.RemoveEmptyEntries));

    public List<string> Uncovered(IEnumerable<string> losses) =>
        Digests is null ? [] : [.. losses.ExceptBy(Digests, DigestOf)];

    /// <summary>The form for requests and inputs. It is never empty, because an empty value counts as none.</summary>
    public override string ToString() => $"-{string.Join('-', Digests?.Take(MostSent) ?? [])}";

    private static string DigestOf(string loss) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(loss)))[..12];
}
