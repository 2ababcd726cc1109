using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;

[assembly: HealthRule(typeof(ObjectRule), rank: 45)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Nobody has deleted or changed an object that an add-on or a component needs.</summary>
internal sealed class ObjectRule : IHealthRule
{
    private const string Part = "objects";

    public SnapshotParts Needs => SnapshotParts.Drift;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        var drift = snapshot.Drift;
        if (drift.Objects.Value is not { } changed)
            return [new Condition(Part, Part).Uncompared(drift.Objects)];

        return
            from item in changed
            where !drift.Pending.Contains(new(item.Owner, item.Path))
            group item by item.Owner into items
            select Judge(snapshot, items.Key, [.. items]);
    }

    private static Condition Judge(ClusterSnapshot snapshot, string owner, List<ChangedObject> items)
    {
        var objects = new Condition($"{Part}/{owner}", Part) { Breaks = Effects.OfObjects(owner) };
        var cause = items[0].Fields is [var field, ..]
            ? $"{items[0].Title} has another value in {field} than Masterplan has set."
            : $"{items[0].Title} is missing, and {owner} needs it.";
        if (items.Count > 1)
            cause += $" In all, {items.Count} objects of {owner} differ.";
        if (!ChangedObject.BuiltInRoles.TryGetValue(owner, out var role))
            return objects.Drifts(snapshot, "An add-on was changed", cause, "restores the add-on");

        var work =
            $"Run `kubectl create clusterrolebinding {role} --clusterrole {role} --user system:{owner}`.";
        return objects
            .Fails("A component has lost its permissions", cause)
            .Advise(work, Remedy.Work(Remedy.Always, work));
    }
}
