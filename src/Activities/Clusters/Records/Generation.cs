using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>One state of a cluster's records. As texts, generations sort by age.</summary>
/// <param name="Built">When the cluster was created. An earlier cluster may have had the same name.</param>
/// <param name="Number">Records of releases up to 0.4.0 have 0.</param>
/// <param name="Token">Random, because two copies of a database count alike.</param>
internal sealed partial record Generation(string Built, long Number, string Token)
{
    public static Generation First(ClusterRow cluster)
    {
        var built = cluster.CreatedAt.UtcDateTime.ToString("yyyyMMddHHmmss", CultureInfo.InvariantCulture);
        return new(built, 0, "00000000");
    }

    public static Generation? Parse(string text)
    {
        if (Pattern().Match(text) is not { Success: true, Groups: var parts })
            return null;

        return new(parts[1].Value, long.Parse(parts[2].Value, CultureInfo.InvariantCulture), parts[3].Value);
    }

    public Generation After(long number) =>
        new(Built, Math.Max(Number, number) + 1, $"{Surroundings.Current.NewId():N}"[^8..]);

    public override string ToString() => $"{Built}-{Number:d9}-{Token}";

    [GeneratedRegex(@"\A([0-9]{14})-([0-9]{9})-([0-9a-f]{8})\z")]
    private static partial Regex Pattern();
}

/// <summary>The generation in the database.</summary>
internal sealed record OwnGeneration(Generation Current)
{
    /// <summary>Stored before the cloud is asked to mark them, because its answer may be lost.</summary>
    public IReadOnlyList<Generation> Proposed { get; init; } = [];

    /// <summary>Of the records as the last run left them. Null while a run is changing the cluster.</summary>
    public string? Digest { get; init; }

    public static string DocumentOf(string cluster) => $"clusters/{cluster}/generation";

    public static async Task<OwnGeneration> ReadAsync(
        IDbContextFactory<ClusterDatabase> databases, ClusterRow cluster, CancellationToken token) =>
        await databases.FindDocumentAsync<OwnGeneration>(DocumentOf(cluster.Name), token)
        ?? new(Generation.First(cluster));

    public bool Has(Generation seen) => seen == Current || Proposed.Contains(seen);

    public bool IsBehind(Generation seen) =>
        seen.Built == Current.Built && seen.Number >= Current.Number && !Has(seen);

    /// <summary>Another host on the same database may have got further meanwhile.</summary>
    public OwnGeneration Confirm(Generation marked, string? digest)
    {
        if (marked.Number < Current.Number)
            return this;

        var open = Proposed.Where(other => other.Number >= marked.Number && other != marked);
        return new(marked) { Proposed = [.. open], Digest = digest };
    }
}

/// <summary>Another copy of the database has newer records of the cluster.</summary>
internal sealed class OldRecordsException(string cluster, string evidence)
    : MasterplanException($"{Describe(cluster, evidence)} {AdviceFor(cluster)}", isTransient: false, exitCode: 8)
{
    public string Finding => Describe(cluster, evidence);

    private protected override Cause UsualCause => new Cause.StaleState();

    public static string CommandFor(string cluster) => $"backup {cluster} --fetch";

    public static HintedText AdviceFor(string cluster) =>
        $"If another host manages the cluster, use that host. "
        + $"Otherwise, {Hint.Of(CommandFor(cluster))} brings this one up to date.";

    private static string Describe(string cluster, string evidence) =>
        $"This host's state of cluster '{cluster}' is stale: {evidence}. "
        + "Its keys may be outdated, so this host changes neither the cluster nor its bucket.";
}
