using k8s.Models;
using Masterplan.Activities.Claims;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Drains;

/// <summary>Every drain claims its node here, so that no workflow drains more nodes than allowed.</summary>
internal sealed class DrainAdmission(ClusterScope scope, KubernetesApi api, V1Node node)
{
    private const string AdmittedProperty = "Admitted";

    /// <summary>A claim without its cordon ends after this time, in case its run was cancelled.</summary>
    private static readonly TimeSpan Reservation = TimeSpan.FromMinutes(5);

    private readonly ClaimBook _claims = scope.Service<ClaimBook>();
    private readonly ClaimKey _key = new(scope.Cluster, ClaimKinds.Nodes);

    /// <summary>Null if the drain may begin, or has begun. Without an API server, a rollback must still proceed.</summary>
    public static async Task<Progress?> WaitAsync(ClusterScope scope, string name)
    {
        if (scope.Context.GetProperty<bool>(AdmittedProperty))
            return null;
        if (await scope.FindApiServerAsync() is not { } api)
            return null;
        if (await api.NodeAsync(name, scope.CancellationToken) is not { } node)
            return null;

        await Freeze.PassAsync(scope, name);
        if (await new DrainAdmission(scope, api, node).ClaimAsync() is { } refusal)
            return Progress.NotYet(refusal);

        scope.Context.SetProperty(AdmittedProperty, true);
        return null;
    }

    private static bool HasOurCordon(V1Node node) => node.GetAnnotation(Cordon.Annotation) is not null;

    private async Task<string?> ClaimAsync()
    {
        var situation = await scope.SituationAsync();
        if (!await CostsAvailabilityAsync(situation))
            return null;

        var ended = await EndedAsync(situation);
        // A run that ended while the cluster refused changes has left its cordon.
        var hasLeftovers = ended.Exists(old => old.Run != scope.Run && situation.Find(old.Run) is null);
        if (hasLeftovers && scope.FindService<IUnclaimedChanges>() is { } unclaimed)
            await unclaimed.UndoAsync(scope);

        var claim = new DrainClaim(node.Name(), scope.Run, situation.Now);
        var verdict = Verdict.Yes;
        Change(claims =>
        {
            claims.RemoveAll(ended.Contains);
            verdict = Arbiter.Decide(new Request.Drain(claim.Run, claim.Node), situation with { Drains = claims });
            return verdict.IsYes ? Replaced(claims, claim) : claims;
        });
        if (!verdict.IsYes)
            return verdict.Refusal;

        var current = await api.NodeAsync(node.Name(), scope.CancellationToken) ?? node;
        await Cordon.AddAsync(scope, api, current);
        Change(claims => Replaced(claims, claim with { IsCordoned = true }));
        return null;
    }

    /// <summary>Not if the node is out of service already, is a spare one, or leaves at a person's request.</summary>
    private async Task<bool> CostsAvailabilityAsync(Situation situation)
    {
        if (!node.IsReady() || (node.IsCordoned() && !HasOurCordon(node)))
            return false;

        var duties = situation.Find(scope.Run)?.Footprint.Duties
            ?? await scope.Service<IClusterRuns>().DutiesOfAsync(scope.Run, scope.CancellationToken);
        var isRemoval = duties.HasFlag(Duties.RemoveWorkers) || duties.HasFlag(Duties.RemoveMasters);
        return !isRemoval && scope.Plan.SpareCalled(node.Name()) is null;
    }

    /// <summary>The claims are read before the nodes, so that each cordon which they report is seen.</summary>
    private async Task<List<DrainClaim>> EndedAsync(Situation situation)
    {
        var ended = new List<DrainClaim>();
        foreach (var claim in situation.Drains)
        {
            var isOfActiveRun = claim.Run == scope.Run || situation.Find(claim.Run) is not null;
            var isReserved = !claim.IsCordoned && situation.Now - claim.Since < Reservation;
            var isInForce = isOfActiveRun && (isReserved || await IsAwayAsync(claim.Node));
            if (!isInForce)
                ended.Add(claim);
        }

        return ended;
    }

    /// <summary>A planned node without a Node object is being replaced.</summary>
    private async Task<bool> IsAwayAsync(string name)
    {
        if (await api.NodeAsync(name, scope.CancellationToken) is { } found)
            return HasOurCordon(found);

        return scope.Plan.FindNode(name) is not null;
    }

    private static List<DrainClaim> Replaced(List<DrainClaim> claims, DrainClaim claim) =>
        [.. claims.Where(other => other.Node != claim.Node), claim];

    private void Change(Func<List<DrainClaim>, List<DrainClaim>> change) =>
        _claims.Change<List<DrainClaim>>(_key, claims => change(claims ?? []));
}
