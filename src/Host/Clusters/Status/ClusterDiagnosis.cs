using Masterplan.Activities.Health;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Rotation;
using Masterplan.Activities.Undeletion;

namespace Masterplan.Host.Clusters.Status;

/// <summary>The part of a look that asks disks, clocks, webhooks and the user's own servers.</summary>
internal sealed class ClusterDiagnosis(IServiceProvider services, TimeProvider clock)
{
    /// <summary>Pages and metrics look every few seconds, and must not send the user's checks as often.</summary>
    private static readonly TimeSpan KeptIfWell = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan KeptOtherwise = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, Diagnosis> _last = new(StringComparer.Ordinal);

    public Diagnosis? FindRecent(string cluster)
    {
        if (!_last.TryGetValue(cluster, out var last))
            return null;

        var kept = last is { Findings: [], SilentMasters: [], OfComponents: [] } ? KeptIfWell : KeptOtherwise;
        return clock.GetUtcNow() - last.At < kept ? last : null;
    }

    /// <summary>The user's checks have their own timeout. The rest is left out when the scope's time ends.</summary>
    public async Task<Diagnosis> ReadAsync(ClusterReading reading, CancellationToken cancellationToken)
    {
        var hurried = reading.Scope;
        var built = await reading.BuiltAsync();
        var canAsk = hurried.FindService<INodeConnector>() is not null;
        var masters = built
            .Where(node => canAsk && node.Role == NodeRole.Master)
            .Select(node => node.Name)
            .ToList();
        var gauging = Task.WhenAll(masters.Select(master => MasterGauges.ReadAsync(hurried, master)));

        var api = await ClusterObservations.TryAsync(reading.FindApiServerAsync);
        var patient = new ClusterScope(services, "", hurried.Plan, cancellationToken);
        var ofWebhooks = await TryAsync(api, ready => LiveFindings.OfWebhooksAsync(ready, hurried.CancellationToken));
        List<Finding> findings = [.. ofWebhooks];

        var gauges = (await gauging).OfType<MasterGauges>().ToList();
        var answering = gauges.ConvertAll(master => master.Name);
        findings.AddRange(gauges.SelectMany(master => master.Findings()));
        findings.AddRange(await TryAsync(api, _ => LiveFindings.OfApiServersAsync(reading, answering)));
        if (built.Count > 0)
            findings.AddRange(await LiveFindings.OfChecksAsync(patient, api));

        var diagnosis = new Diagnosis(clock.GetUtcNow(), findings, [.. masters.Except(answering)])
        {
            KeptVolumes = [.. await TryAsync(api, ready => KeptVolume.ListAsync(hurried, ready))],
            OldCredentials = await OldCredentialsAsync(hurried, api),
            OfComponents = [.. await TryAsync(api, _ => ComponentFindings.OfAsync(reading))],
        };
        _last[hurried.Cluster] = diagnosis;
        return diagnosis;
    }

    private static async Task<IReadOnlyList<string>> OldCredentialsAsync(ClusterScope scope, KubernetesApi? api) =>
        scope.Secrets.FindRotation(scope.Cluster) is { IsOpen: true, IssuedAt: not null } rotation
            ? await new OldCredentials(scope, rotation).ListAsync(api)
            : [];

    private static async Task<IEnumerable<T>> TryAsync<T>(KubernetesApi? api, Func<KubernetesApi, Task<IEnumerable<T>>> look)
    {
        if (api is null)
            return [];

        return await ClusterObservations.TryAsync(() => look(api)) ?? [];
    }
}

/// <summary>The silent masters are those that do not answer over SSH.</summary>
internal sealed record Diagnosis(
    DateTimeOffset At,
    IReadOnlyList<Finding> Findings,
    IReadOnlyList<string> SilentMasters)
{
    public IReadOnlyList<KeptVolume> KeptVolumes { get; init; } = [];

    public IReadOnlyList<string> OldCredentials { get; init; } = [];

    /// <summary>They count only while every node is Ready. Otherwise, a node is the likelier cause.</summary>
    public IReadOnlyList<Finding> OfComponents { get; init; } = [];

    public static Diagnosis None { get; } = new(default, [], []);
}
