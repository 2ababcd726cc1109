namespace Masterplan.Activities.Scopes;

/// <summary>The losses that a person has accepted for a run, as digests of their sentences. Null accepts all.</summary>
internal sealed record LossConsent(IReadOnlyList<string>? Digests)
{
    /// <summary>So many fit into a request's address. Plans list the losses of stored data first.</summary>
    private const int MostSent = 400;

    public static LossConsent All { get; } = new(Digests: null);

    public static LossConsent None { get; } = new([]);

    public bool CoversAll => Digests is null;

    public static LossConsent Of(IEnumerable<string> listed) => new([.. listed.Select(DigestOf)]);

    public static LossConsent Parse(string text) => new(text.Split('-', StringSplitOptions.RemoveEmptyEntries));

    public List<string> Uncovered(IEnumerable<string> losses) =>
        Digests is null ? [] : [.. losses.ExceptBy(Digests, DigestOf)];

    /// <summary>The form for requests and inputs. It is never empty, because an empty value counts as none.</summary>
    public override string ToString() => $"-{string.Join('-', Digests?.Take(MostSent) ?? [])}";

    private static string DigestOf(string loss) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(loss)))[..12];
}
