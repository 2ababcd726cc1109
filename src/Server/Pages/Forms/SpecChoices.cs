using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale;
using Masterplan.Operations.Setup;

namespace Masterplan.Server.Pages.Forms;

public sealed record SpecChoice(string Value, string Label)
{
    public SpecChoice(string value) : this(value, value)
    {
    }
}

/// <summary>The values that a spec's form offers, by the field's path or name. A field whose source does not answer stays a text field.
/// </summary>
internal sealed class SpecChoices(IEnumerable<IClouds> clouds, IEnumerable<IArtifactSource> sources, TimeProvider clock)
{
    private const int MostPatches = 20;
    private static readonly TimeSpan Fresh = TimeSpan.FromHours(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (DateTimeOffset At, Task<IReadOnlyList<SpecChoice>> Choices)> _asked = new(StringComparer.Ordinal);

    public async Task<IReadOnlyDictionary<string, IReadOnlyList<SpecChoice>>> ReadAsync(CancellationToken cancellationToken)
    {
        var zones = AskAsync(nameof(ZonesAsync), ZonesAsync, cancellationToken);
        var types = AskAsync(nameof(InstanceTypesAsync), InstanceTypesAsync, cancellationToken);
        var versions = AskAsync(nameof(VersionsAsync), VersionsAsync, cancellationToken);
        return new Dictionary<string, IReadOnlyList<SpecChoice>>(StringComparer.Ordinal)
        {
            ["zone"] = await zones,
            ["instanceType"] = await types,
            ["kubernetes.version"] = await versions,
            ["masters.count"] = [new("1"), new("3"), new("5")],
            ["network.plugin"] = [new("flannel"), new("cilium")],
            ["network.encryption"] = [new(NetworkRules.NoEncryption), new(NetworkRules.WireGuard)],
            ["addOns.ingress"] = [new("nginx"), new("traefik"), new("none")],
            ["addOns.standbyIngress"] = [new("none"), new("nginx"), new("traefik")],
            ["operatingSystem.bootMode"] = [new("uefi"), new("legacy")],
        };
    }

    private async Task<IReadOnlyList<SpecChoice>> AskAsync(
        string name, Func<Task<IReadOnlyList<SpecChoice>>> ask, CancellationToken cancellationToken)
    {
        Task<IReadOnlyList<SpecChoice>> choices;
        lock (_lock)
        {
            var now = clock.GetUtcNow();
            if (!_asked.TryGetValue(name, out var last) || now - last.At > Fresh || last.Choices.IsFaulted || last.Choices.IsCanceled)
                _asked[name] = last = (now, Task.Run(ask, CancellationToken.None));
            choices = last.Choices;
        }

        await ((Task)choices.WaitAsync(Patience, clock, cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return choices.IsCompletedSuccessfully ? await choices : [];
    }

    private async Task<IReadOnlyList<SpecChoice>> ZonesAsync()
    {
        if (Cloud() is not { } cloud)
            return [];
        var zones = await cloud.Zones.ListOwnAsync();
        return [.. zones.Select(zone => zone.Name).Order(StringComparer.Ordinal).Select(name => new SpecChoice(name))];
    }

    private async Task<IReadOnlyList<SpecChoice>> InstanceTypesAsync()
    {
        if (Cloud() is not { } cloud)
            return [];
        return
        [
            .. from type in await cloud.InstanceTypes.ListAsync()
               where type.Authorized
               orderby type.Family != "standard", type.Family, type.Memory
               select new SpecChoice(type.Name, $"{type.Name} ({Plural.Of(type.Cpus, "CPU")}, {Words.Size(type.Memory)})"),
        ];
    }

    /// <summary>Newest first.</summary>
    private async Task<IReadOnlyList<SpecChoice>> VersionsAsync()
    {
        if (sources.FirstOrDefault() is not { } source)
            return [];
        var possible = Enumerable.InfiniteSequence(SupportedVersions.OldestNewMinor, 1)
            .TakeWhile(minor => SupportedVersions.Has(new(1, minor, 0)))
            .SelectMany(minor => Enumerable.Range(0, MostPatches + 1).Select(patch => new KubernetesVersion(1, minor, patch)))
            .OrderDescending()
            .ToList();
        var isPublished = await Task.WhenAll(possible.Select(version => source.IsPublishedAsync(NodeArtifacts.KubeletUrl(version))));
        return [.. possible.Where((_, index) => isPublished[index]).Select(version => new SpecChoice(version.ToString()))];
    }

    private IExoscaleApi? Cloud() => clouds.FirstOrDefault()?.Zone(new ClusterSpec().Zone);
}
