using Masterplan.Operations.Workflows;

namespace Masterplan.Server.Elsa.Definitions.Shipped;

/// <summary>What a database remembers of one shipped workflow.</summary>
/// <param name="Release">The newest release that has brought the workflow.</param>
/// <param name="Sources">The hashes of its files in the builds of that release, the current one last.</param>
/// <param name="Fingerprint">The content of the current file.</param>
/// <param name="Basis">The shipped content that was last in use, from which a user's edit began; null if there was none.</param>
/// <param name="IsOffered">Whether the current file waits for the user's choice.</param>
internal sealed record ShippedState(Version Release, IReadOnlyList<string> Sources, string Fingerprint, string? Basis, bool IsOffered)
{
    /// <summary>A host that is older, or whose file another build has replaced, leaves the workflow alone.</summary>
    public bool Supersedes(Version release, string source) =>
        Release > release || (Release == release && Sources[^1] != source && Sources.Contains(source));

    public bool IsSettledFor(string source) => Sources[^1] == source && !IsOffered;
}

internal enum ShippedAction
{
    None,
    Publish,
    Offer,
}

/// <summary>Decides what a release does with one of its workflows.</summary>
internal static class ShippedDecision
{
    public static (ShippedAction Action, ShippedState State) Of(
        Version release, ShippedWorkflow shipped, ShippedState? known, IReadOnlyList<StoredVersion> versions)
    {
        if (known?.Supersedes(release, shipped.Source) == true)
            return versions.Count == 0 ? (ShippedAction.Publish, known with { Basis = shipped.Fingerprint }) : (ShippedAction.None, known);

        var earlier = known?.Release == release ? known.Sources.Where(source => source != shipped.Source) : [];
        var inUse = new ShippedState(release, [.. earlier, shipped.Source], shipped.Fingerprint, shipped.Fingerprint, IsOffered: false);
        var published = versions.FirstOrDefault(version => version.IsPublished);
        if (published?.Fingerprint == shipped.Fingerprint)
            return (ShippedAction.None, inUse);
        if (versions.Count == 0)
            return (ShippedAction.Publish, inUse);
        if (known is { IsOffered: false } && known.Fingerprint == shipped.Fingerprint)
            return (ShippedAction.None, inUse with { Basis = known.Basis });

        var basis = known?.Basis;
        if (known is null && versions.Any(version => version.Fingerprint == shipped.Fingerprint))
            basis = shipped.Fingerprint;
        // An edit that was applied to a new database has replaced the file of that time, which is stored beside it.
        if (known?.Fingerprint != shipped.Fingerprint)
            basis ??= known?.Fingerprint;
        // A user may have published the offered version in Studio.
        if (published is not null && published.Fingerprint == known?.Fingerprint)
            basis = published.Fingerprint;
        if (basis == shipped.Fingerprint)
            return (ShippedAction.None, inUse);
        var hasDraft = versions.Any(one => one is { IsLatest: true, IsPublished: false } && one.Fingerprint != shipped.Fingerprint);
        return published is not null && published.Fingerprint == basis && !hasDraft
            ? (ShippedAction.Publish, inUse)
            : (ShippedAction.Offer, inUse with { Basis = basis, IsOffered = true });
    }
}
