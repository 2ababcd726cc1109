using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Rehearsal.Kubernetes.Api;

namespace Masterplan.Simulator.Actors;

/// <summary>
/// The versions of Kubernetes that are published so far. Checksums are derived from the URL.
/// </summary>
internal sealed partial class Releases(KubernetesVersion first, TimeProvider clock) : IArtifactSource
{
    private readonly Dictionary<int, int> _newestPatches = new() { [first.Minor] = first.Patch };
    private readonly Dictionary<KubernetesVersion, DateTimeOffset> _times = [];
    private readonly DateTimeOffset _start = clock.GetUtcNow();

    public KubernetesVersion Newest(int minor) => new(1, minor, _newestPatches.GetValueOrDefault(minor));

    public KubernetesVersion Publish(int minor)
    {
        _newestPatches[minor] = Newest(minor).Patch + 1;
        _times[Newest(minor)] = clock.GetUtcNow();
        return Newest(minor);
    }

    public void WithdrawAfter(KubernetesVersion version) => _newestPatches[version.Minor] = version.Patch;

    public DateTimeOffset TimeOf(KubernetesVersion version) => _times.GetValueOrDefault(version, _start);

    public Task<PublishedFile?> FindAsync(string url, CancellationToken cancellationToken = default) =>
        Task.FromResult(Find(url));

    public Task<bool> IsPublishedAsync(string url, CancellationToken cancellationToken = default) =>
        Task.FromResult(Find(url) is not null);

    public Task<string> Sha512Async(string url, CancellationToken cancellationToken = default) =>
        Task.FromResult(Hash(url));

    public Task<string> ImageMd5Async(string url, CancellationToken cancellationToken = default) =>
        Task.FromResult(Hash(url)[..32]);

    public string? Substitute(string url) => GatewayKinds.DefinitionAt(url);

    private PublishedFile? Find(string url)
    {
        if (!KubernetesVersion.TryParse(Kubelet().Match(url).Groups[1].Value, out var version))
            return new(null);
        return version <= Newest(version.Minor) ? new(TimeOf(version)) : null;
    }

    private static string Hash(string url) =>
        Convert.ToHexStringLower(SHA512.HashData(Encoding.UTF8.GetBytes(url)));

    [GeneratedRegex(@"/(v\d+\.\d+\.\d+)/.*/kubelet\z")]
    private static partial Regex Kubelet();
}
