using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Safeguards.Gates;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Clusters.Health;

internal sealed class HealthRequests : IHealthRequests, IDisposable
{
    private static readonly string Version = typeof(HealthRequests).Assembly.GetName().Version!.ToString(3);
    private readonly OutboundConnections _connections;
    private readonly HttpClient _client;

    public HealthRequests(RuntimeOptions options)
    {
        _connections = new OutboundConnections(options.AllowPrivateAddresses);
        var handler = _connections.CreateHandler();
        // A redirect to a login page would count as a success.
        handler.AllowAutoRedirect = false;
        _client = new HttpClient(Surroundings.Current.Transport(handler))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    /// <summary>
    /// Refuses new checks with a literal address that this host does not allow.
    /// Names are checked when they are used.
    /// </summary>
    public void Check(ClusterSpec desired, ClusterSpec? current)
    {
        var known = HealthRules.Checks(current?.Health ?? new()).Select(item => item.Check).ToList();
        var faults = new List<ConfigurationFault>();
        foreach (var item in HealthRules.Checks(desired.Health))
        {
            if (item.Check is not RequestCheckSpec check || known.Contains(check))
                continue;

            if (Refusal(new(check.Url)) is { } refusal)
                faults.Add(new($"{item.Path}.url", refusal));
        }

        if (faults.Count > 0)
            throw new ConfigurationException($"The spec of cluster '{desired.Name}'", faults);
    }

    public async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (Refusal(request.RequestUri!) is { } refusal)
            throw new HttpRequestException(refusal);

        request.Headers.UserAgent.Add(new("Masterplan", Version));
        // A kept connection would hide that new ones fail.
        request.Headers.ConnectionClose = true;
        return await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
    }

    public void Dispose() => _client.Dispose();

    private string? Refusal(Uri url)
    {
        try
        {
            _connections.Check(url);
            return null;
        }
        catch (ForbiddenAddressException forbidden)
        {
            return forbidden.Message;
        }
    }
}

/// <summary>Deletes the Jobs of health checks when their run is cancelled.</summary>
internal sealed class HealthJobCleanup(
    IWorkflowInstances instances,
    IKubernetesClients kubernetes,
    ClusterRegistry registry,
    ResourceLedger ledger)
    : IWorkflowCancellationHandler
{
    private static readonly string[] Starters =
    [
        nameof(CheckHealth),
        nameof(NoteBaseline),
        nameof(PassGate),
        nameof(Activities.Safeguards.Frames.BeginNodeTurn),
    ];

    public async Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        var steps = await instances
            .ExecutionsAsync(instance.Id, isCompleted: false, cancellationToken: cancellationToken);
        if (!steps.Any(step => Starters.Contains(step.ActivityType.Split('.')[^1])))
            return;

        foreach (var cluster in await registry.ListAsync(cancellationToken))
        {
            try
            {
                var plan = await registry.PlanAsync(cluster.Name, cancellationToken);
                await CleanAsync(plan, instance.Id, cancellationToken);
            }
            catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
            {
                // The Jobs' own deadlines end them.
            }
        }
    }

    private async Task CleanAsync(ClusterPlan plan, string instance, CancellationToken cancellationToken)
    {
        if (plan.Spec.Health.Jobs.Count == 0)
            return;

        var held = await ledger.ListAsync(plan.Name, cancellationToken);
        if (await kubernetes.FindReadyAsync(plan, held, cancellationToken) is { } api)
            await CheckHealth.DeleteJobsAsync(api, instance, cancellationToken);
    }
}
