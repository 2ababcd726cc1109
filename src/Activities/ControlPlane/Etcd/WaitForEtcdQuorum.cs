using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.ControlPlane.Etcd;

[Activity("Masterplan", "etcd",
    "Waits until an etcd cluster has a quorum, or until all of its members are healthy. Only then may a member be removed.",
    DisplayName = "Wait for etcd quorum")]
[Needs(Need.ControlPlane)]
public sealed class WaitForEtcdQuorum : ClusterActivity, IPreviewed, ISafeguard
{
    [Required]
    [Input(DisplayName = "etcd cluster", Description = "infra (flanneld and the reboot lock) or kubernetes (the API servers).",
        UIHint = InputUIHints.DropDown, Options = new[] { "infra", "kubernetes" })]
    public Input<string> EtcdCluster { get; set; } = default!;

    [Input(DisplayName = "All members", Description = "Wait for every member, not only for a majority.", DefaultValue = false)]
    public Input<bool> AllMembers { get; set; } = new(false);

    [Input(DisplayName = "Except",
        Description = "A master that is about to be replaced. The other members must have the quorum without it.")]
    public Input<string> Except { get; set; } = new("");

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var cluster = Nodes.Files.EtcdCluster.Parse(scope.Context.Get(EtcdCluster) ?? "");
        var needsAll = scope.Context.Get(AllMembers);
        return await JudgeAsync(scope, cluster, needsAll, except: scope.OptionalNode(Except));
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => scope.GateAsync(AttemptAsync);

    /// <summary>`except` is a master that is about to be replaced, or empty.</summary>
    internal static async Task<Progress> JudgeAsync(ClusterScope scope, EtcdCluster cluster, bool needsAll, string except)
    {
        var isReplacement = except.Length > 0;
        if (isReplacement)
        {
            var verdict = await LostMasters.JudgeReplacementAsync(scope, cluster, except);
            if (verdict.IsFinal)
                return verdict.Progress;
        }

        var health = await EtcdObserver.ObserveAsync(scope, cluster, except: isReplacement ? except : null);
        scope.Context.JournalData["Members"] = health.Summary;

        var isHealthyEnough = needsAll ? health.AllHealthy : health.HasQuorum;
        if (isHealthyEnough)
            return Progress.Done;

        var cause = needsAll ? Cause.AllMasters : new Cause.EtcdUnhealthy();
        return Progress.NotYet(cause, $"{cluster.Id}-etcd: {health.Summary}");
    }
}
