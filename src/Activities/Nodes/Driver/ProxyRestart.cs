using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Driver;

/// <summary>Follows a restart of kube-proxy, until its rules are complete.</summary>
/// <remarks>A step that reverts its change restarts the kubelet and kube-proxy twice. Each restart gets the full time.</remarks>
internal sealed class ProxyRestart(ClusterScope scope, INode node)
{
    /// <summary>kube-proxy may need the API server that changes next. The gate reports a kube-proxy that stays away.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan PatienceOfCheck = TimeSpan.FromSeconds(30);

    /// <summary>kube-proxy listens shortly before it writes its first rules.</summary>
    private static readonly TimeSpan FirstSync = TimeSpan.FromSeconds(2);

    /// <summary>A kubelet reports its pods about three seconds after its restart.</summary>
    private static readonly TimeSpan FirstReports = TimeSpan.FromSeconds(10);

    private StepTimer SinceKubeletRestart => Timer("KubeletRestartedSince");

    private StepTimer Away => Timer("ProxyAwaySince");

    private StepTimer Listening => Timer("ProxyListensSince");

    private StepTimer AwayForCheck => Timer("ProxyUncheckedSince");

    private StepTimer Clearing => Timer("ProxyClearedSince");

    private StepProperty<bool> UncheckedProperty => new($"ProxyRestarted {node.Name}");

    private bool IsUnchecked
    {
        get => scope.Context.Get(UncheckedProperty);
        set => scope.Context.Set(UncheckedProperty, value);
    }

    private Progress Starting => Progress.NotReady(node.Name, $"kube-proxy on '{node.Name}' is starting");

    public void NoteKubeletRestart() => SinceKubeletRestart.Restart();

    public void NoteRestart()
    {
        IsUnchecked = true;
        Away.Reset();
        Listening.Reset();
        AwayForCheck.Reset();
        Clearing.Reset();
    }

    /// <summary>
    /// A kubelet that restarts can report ready pods as unready for a moment, and the old kube-proxy has to see them return.
    /// No event marks the end of that time, and the API may be away.
    /// </summary>
    public Progress WaitForKubelet()
    {
        if (!SinceKubeletRestart.IsRunning)
            return Progress.Done;

        var left = FirstReports - SinceKubeletRestart.Measure();
        if (left <= TimeSpan.Zero)
            return Progress.Done;

        return Progress.NotReady(node.Name, $"The kubelet on '{node.Name}' is starting", left);
    }

    public async Task<Progress> WaitUntilListeningAsync()
    {
        if (!IsUnchecked || await ListensAsync())
            return Progress.Done;

        return WaitAtMost(Patience, Away);
    }

    /// <summary>Done once no Service has an empty chain.</summary>
    public async Task<Progress> CheckRulesAsync(StaticPod proxy)
    {
        if (!IsUnchecked)
            return Progress.Done;

        var start = await StaticPodChange.WaitAsync(scope, node, [proxy]);
        if (!start.IsDone || !await ListensAsync())
            return WaitAtMost(PatienceOfCheck, AwayForCheck);

        var untilSync = FirstSync - Listening.Measure();
        if (untilSync > TimeSpan.Zero)
            return Starting with { Delay = untilSync };

        var chains = await FindEmptyChainsAsync();
        if (chains.Count > 0 && Clearing.Measure() < PatienceOfCheck)
        {
            await ClearAsync(chains);
            return Starting with { Delay = 5 * FirstSync };
        }

        IsUnchecked = false;
        return Progress.Done;
    }

    private Progress WaitAtMost(TimeSpan patience, StepTimer timer) => timer.Measure() < patience ? Starting : Progress.Done;

    private async Task<bool> ListensAsync()
    {
        var listens = await RestartQueue.RunsKubeProxyAsync(node, scope.CancellationToken);
        if (listens)
            Listening.Measure();

        return listens;
    }

    private async Task<List<EmptyChain>> FindEmptyChainsAsync()
    {
        var vitals = await NodeVitals.ReadAsync(node, scope.CancellationToken);
        var faults = vitals.Faults.Where(fault => fault.Kind == EmptyChain.Kind);
        return EmptyChain.Parse(faults.Select(fault => fault.Subject));
    }

    private async Task ClearAsync(List<EmptyChain> chains)
    {
        var services = string.Join(", ", chains.Select(chain => chain.Service).Distinct());
        lock (scope.Context)
            scope.Warn($"The new kube-proxy on '{node.Name}' had no rule for an endpoint of {services}, and is restarted.");

        var restart = Change.Of(Verbs.Restart, Subjects.StaticPod, StaticPods.KubeProxy, node.Name);
        await scope.ChangeAsync([restart], async () =>
        {
            foreach (var command in EmptyChain.RemedyFor(chains))
                await node.MustRunAsync(scope.CancellationToken, command.Split(' '));
        });

        // The timer of the clearing continues, so that a chain that always returns does not hold the step.
        Listening.Reset();
        AwayForCheck.Reset();
    }

    private StepTimer Timer(string name) => new(scope.Context, $"{name} {node.Name}");
}
