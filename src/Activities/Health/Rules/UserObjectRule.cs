using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Workflows.Scopes;

[assembly: HealthRule(typeof(UserObjectRule), rank: 70)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>
/// Each route has one Ingress, the add-ons can serve each object, and each claim has its volume.
/// No rollback would undo such a mistake of a user, so the rule needs the part that no gate, soak or patch reads.
/// </summary>
internal sealed class UserObjectRule : IHealthRule
{
    private const string Conflict = "ingress-conflict";
    private const string Claim = "volume-claim";
    private const string Unserved = "unserved";
    private const int MostNamed = 10;

    public SnapshotParts Needs => SnapshotParts.Drift;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        var drift = snapshot.Drift;
        var conflicts = drift.IngressConflicts.Value?.DistinctBy(conflict => conflict.Ingresses[^1]).Take(MostNamed).Select(Of);
        var claims = drift.UnboundClaims.Value?.OrderByDescending(claim => claim.IsLost).Take(MostNamed).Select(Of);
        var unserved = drift.Unserved.Value?.OrderBy(one => one.IsCare).DistinctBy(one => one.Subject).Take(MostNamed).Select(Of);
        return
        [
            .. conflicts ?? Unread(Conflict, drift.IngressConflicts),
            .. claims ?? Unread(Claim, drift.UnboundClaims),
            .. unserved ?? Unread(Unserved, drift.Unserved),
        ];
    }

    private static Condition[] Unread<T>(string part, Observed<T> reading)
        where T : class => reading.Failure is null ? [] : [new Condition(part, part).Uncompared(reading)];

    private static Condition Of(UnservedObject item)
    {
        var work = $"Create or correct what it refers to, or delete it. {item.Subject.Kubectl("describe")} shows more.";
        var condition = new Condition($"{Unserved}/{item.Subject.Kind}/{item.Subject.Id}", Unserved)
            .Fails("An object is not served", $"The {item.Subject} is not served, because {item.Reason.TrimEnd('.')}.")
            .Advise(work, Remedy.Work(Remedy.ObjectIsUnserved, work));
        return item.IsCare ? condition.AsCare() : condition;
    }

    private static Condition Of(IngressConflict conflict)
    {
        var newest = conflict.Ingresses[^1];
        var names = DriftConditions.Names([.. conflict.Ingresses]);
        var work = $"Change the host or path of one Ingress, or delete it. The newest is '{newest}'.";
        return new Condition($"{Conflict}/{newest}", Conflict)
            .Fails("Ingresses claim the same route", $"The Ingresses {names} claim {conflict.Route}, but only one gets its requests.")
            .Advise(work, Remedy.Work(Remedy.RouteIsTaken, work));
    }

    /// <summary>A claim that has never had a volume has lost no data, and leaves the cluster healthy.</summary>
    private static Condition Of(UnboundClaim claim)
    {
        var id = $"{claim.Namespace}/{claim.Name}";
        var condition = new Condition($"{Claim}/{id}", Claim)
            .Fails("A PVC has no volume", $"PVC {id} has no volume, because {claim.Reason}.");
        var work = claim.IsLost
            ? "Create that PersistentVolume again if its disk still exists. Otherwise, delete the PVC, and restore its data."
            : $"Correct or delete the PVC. `kubectl -n {claim.Namespace} describe pvc {claim.Name}` shows its events.";
        return (claim.IsLost ? condition : condition.AsCare()).Advise(work, Remedy.Work(Remedy.ClaimIsUnbound, work));
    }
}
