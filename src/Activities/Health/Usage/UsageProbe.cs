using System.Net;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health.Usage;

/// <summary>Does from this host what users do, and stores nothing in the cluster.</summary>
internal sealed class UsageProbe(ClusterScope scope, KubernetesApi api)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public ClusterScope Scope => scope;

    public required IReadOnlyList<LedgerEntry> Held { get; init; }

    public KubernetesApi Api => api;

    /// <summary>Those with a ready API server. The others have their findings already.</summary>
    public required IReadOnlyList<string> Masters { get; init; }

    public required IReadOnlyList<string> ReadyNodes { get; init; }

    public bool TriesCommands { get; init; }

    public static TrafficPath PathTo(string subject, string kind) =>
        new("", subject, kind, TrafficPath.Works);

    public async Task<IReadOnlyList<TrafficPath>> RunAsync()
    {
        var paths = await Task.WhenAll(
            ApiAddresses.TestAsync(this),
            WorkerPorts.TestAsync(this),
            DependentKinds.TestAsync(this),
            TriesCommands ? EverydayCommands.TestAsync(this) : Task.FromResult<TrafficPath[]>([]),
            ThroughEachMasterAsync(),
            ThroughOneMasterAsync());
        return [.. paths.SelectMany(some => some)];
    }

    public KubernetesApi ApiOf(string master)
    {
        var addresses = Held.AddressesOf(scope.Plan.Masters);
        return ApiAt(addresses.First(address => address.Key == master).Value);
    }

    public KubernetesApi ApiAt(string host) =>
        scope.Service<IKubernetesClients>().At(scope.Cluster, host, scope.Plan.Spec.Kubernetes.ApiPort);

    public Task WaitAsync(TimeSpan time, CancellationToken token) =>
        Task.Delay(scope.Tempo.ToReal(time), scope.Clock, token);

    /// <summary>An error counts when it repeats. The last function turns it into the result.</summary>
    public async Task<T> TryAsync<T>(Func<CancellationToken, Task<T>> test, Func<UsageError, T> otherwise)
    {
        for (var attempt = 1; ; attempt++)
        {
            using var late = new CancellationTokenSource(Patience, scope.Clock);
            using var either =
                CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);
            try
            {
                return await test(either.Token);
            }
            catch (Exception exception) when (Observed.IsNoAnswer(exception, scope.CancellationToken))
            {
                if (attempt >= 2 && exception is OperationCanceledException)
                    return otherwise(new("no answer in time"));
                if (attempt >= 3)
                    return otherwise(UsageError.Of(exception));
            }

            await WaitAsync(Pause, scope.CancellationToken);
        }
    }

    /// <summary>One after the other, because each request at the same time costs a TLS handshake.</summary>
    private async Task<TrafficPath[]> ThroughEachMasterAsync() =>
    [
        .. await MasterKeys.ReadSecretsAsync(this),
        .. await MasterKeys.UseTokensAsync(this),
        .. await PodLogs.TestAsync(this),
    ];

    private async Task<TrafficPath[]> ThroughOneMasterAsync() =>
    [
        .. await LeaderLeases.TestAsync(this),
        .. await Permissions.TestAsync(this),
        .. await PendingPods.TestAsync(this),
        await NewWorkload.TestAsync(this),
    ];
}

/// <summary>The status is null if no server has answered.</summary>
internal sealed record UsageError(string Text, HttpStatusCode? Status = null)
{
    public static UsageError Of(Exception exception) =>
        exception is KubernetesException { Answer: var (status, text) }
            ? new(text.Trim().TrimEnd('.'), status)
            : new(exception.GetBaseException().Message.TrimEnd('.'));

    /// <summary>Only an answer accuses the server.</summary>
    public TrafficPath Judge(TrafficPath path, string symptom) =>
        Status is null ? path.Unknown($"{symptom}: {Text}.") : path.Failed($"{symptom}: {Text}.");
}
