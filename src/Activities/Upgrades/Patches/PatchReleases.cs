using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Upgrades.Patches;

/// <summary>Finds the newer patch versions that a cluster's nodes can download.</summary>
internal static class PatchReleases
{
    private const int HighestPatch = 99;

    /// <summary>A number may have been skipped.</summary>
    private const int MostGaps = 1;

    /// <summary>Looks again, and stores the result. A server that cannot be asked leaves the known releases, and a problem.</summary>
    public static async Task<PatchRecord> RefreshAsync(ClusterScope scope)
    {
        var upgrade = scope.FindUpgrade();
        var now = scope.Clock.GetUtcNow();
        try
        {
            var source = scope.Service<IArtifactSource>();
            var current = await scope.ClusterVersionAsync();
            var found = await FindAsync(source, scope.Plan.Spec, current, now, scope.CancellationToken);

            var refreshed = await scope.ChangePatchesAsync(record => record.With(upgrade) with
            {
                Releases = found.ConvertAll(release => Earlier(release, record)),
                LookProblem = null,
            });
            return await PatchLeader.RefreshAsync(scope, refreshed);
        }
        catch (HttpRequestException unanswered)
        {
            return await scope.ChangePatchesAsync(record => record.With(upgrade) with { LookProblem = unanswered.Message });
        }
    }

    /// <summary>A spec that has checksums of kubelets allows only those versions, and upstream is not asked.</summary>
    internal static async Task<List<PatchRelease>> FindAsync(
        IArtifactSource source,
        ClusterSpec spec,
        KubernetesVersion current,
        DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        var isPinned = PinsKubelets(spec);
        var found = new List<PatchRelease>();
        var gaps = 0;
        for (var patch = current.Patch + 1; patch <= HighestPatch && gaps <= MostGaps; patch++)
        {
            var version = current with { Patch = patch };
            var url = NodeArtifacts.KubeletUrl(version);
            if (isPinned && !spec.Artifacts.Checksums.ContainsKey(url))
                continue;

            var download = NodeArtifacts.Download(spec, url);
            var file = await source.FindAsync(isPinned ? download : url, cancellationToken);
            gaps = file is null && !isPinned ? gaps + 1 : 0;
            if (file is null)
                continue;

            var isMirrorUnchecked = !isPinned && download != url;
            if (isMirrorUnchecked && await source.FindAsync(download, cancellationToken) is null)
                continue;

            var at = file.ModifiedAt is { } modified && modified < now ? modified : now;
            found.Add(new($"{version}", at));
        }

        return found;
    }

    private static bool PinsKubelets(ClusterSpec spec) =>
        spec.Artifacts.Checksums.Keys.Any(url => url.EndsWith("/kubelet", StringComparison.Ordinal));

    /// <summary>A mirror that copies its files again gives them new times.</summary>
    private static PatchRelease Earlier(PatchRelease release, PatchRecord record) =>
        record.Releases.FirstOrDefault(known => known.Version == release.Version && known.At < release.At) ?? release;
}
