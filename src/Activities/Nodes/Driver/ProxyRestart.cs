using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Driver;

/// <summary>Follows a restart of kube-proxy, until its rules are complete.</summary>
internal sealed class ProxyRestart(ClusterScope scope, INode node)
{
    private const string KubeletSince = "KubeletRestartedSince";

    /// <summary>kube-proxy may need the API server that changes next. The gate reports one that stays away.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan PatienceOfCheck = TimeSpan.FromSeconds(30);

    /// <summary>kube-proxy listens shortly before it writes its first rules.</summary>
    private static readonly TimeSpan FirstSync = TimeSpan.FromSeconds(2);

    /// <summary>A kubelet reports its pods about three seconds after its restart.</summary>
    private static readonly TimeSpan FirstReports = TimeSpan.FromSeconds(10);

    private string RestartedProperty => $"ProxyRestarted {node.Name}";

    private bool IsUnchecked => Alone(() => scope.Context.GetProperty<bool>(RestartedProperty));

    private Progress Starting => Progress.NotYet($"kube-proxy on '{node.Name}' is starting");

    public void Note(bool isUnchecked = true)
    {
        lock (scope.Context)
            scope.Context.SetProperty(RestartedProperty, isUnchecked);
    }

    public void NoteKubeletRestart() => TimeSince(KubeletSince);

    /// <summary>
    /// A kubelet that restarts can report ready pods as unready for a moment, and the old kube-proxy has to see them return.
    /// No event marks the end of that time, and the API may be away.
    /// </summary>
    public Progress? WaitForKubelet()
    {
        if (Alone(() => scope.Context.GetProperty<string>($"{KubeletSince} {node.Name}")) is null)
            return null;

        var left = FirstReports - TimeSince(KubeletSince);
        return left > TimeSpan.Zero ? Progress.NotYet($"The kubelet on '{node.Name}' is starting") with { Delay = left } : null;
    }

    /// <summary>Null once the new kube-proxy listens.</summary>
    public async Task<Progress?> WaitAsync()
    {
        if (!IsUnchecked || await ListensForAsync() is not null)
            return null;
        return TimeSince("ProxyAwaySince") < Patience ? Starting : null;
    }

    /// <summary>Null once no Service has an empty chain.</summary>
    public async Task<Progress?> CheckAsync(StaticPod proxy)
    {
        if (!IsUnchecked)
            return null;

        var uptime = await StaticPodChange.WaitAsync(scope, node, [proxy]) is null ? await ListensForAsync() : null;
        if (uptime is null)
            return TimeSince("ProxyUncheckedSince") < PatienceOfCheck ? Starting : null;
        if (uptime < FirstSync)
            return Starting with { Delay = FirstSync - uptime };

        var vitals = await NodeVitals.ReadAsync(node, scope.CancellationToken);
        var lines = vitals.Faults.Where(fault => fault.Kind == EmptyChain.Kind).Select(fault => fault.Subject);
        if (EmptyChain.Parse(lines) is [_, ..] chains && TimeSince("ProxyClearedSince") < PatienceOfCheck)
        {
            await ClearAsync(chains);
            return Starting with { Delay = 5 * FirstSync };
        }

        Note(isUnchecked: false);
        return null;
    }

    private Task ClearAsync(List<EmptyChain> chains)
    {
        var services = string.Join(", ", chains.Select(chain => chain.Service).Distinct());
        lock (scope.Context)
            scope.Warn($"The new kube-proxy on '{node.Name}' had no rule for an endpoint of {services}, and is restarted.");
        return scope.ChangeAsync([Change.Of(Verbs.Restart, Subjects.StaticPod, StaticPods.KubeProxy, node.Name)], async () =>
        {
            foreach (var command in EmptyChain.RemedyFor(chains))
                await node.MustRunAsync(scope.CancellationToken, command.Split(' '));
        });
    }

    /// <summary>Null while it does not listen.</summary>
    private async Task<TimeSpan?> ListensForAsync() =>
        await RestartQueue.RunsKubeProxyAsync(node, scope.CancellationToken) ? TimeSince("ProxyListensSince") : null;

    private TimeSpan TimeSince(string property) => Alone(() => DurableActivity.TimeSinceFirst(scope.Context, $"{property} {node.Name}"));

    /// <summary>One step tries new settings on several workers side by side.</summary>
    private T Alone<T>(Func<T> useContext)
    {
        lock (scope.Context)
            return useContext();
    }
}
