using System.Text.RegularExpressions;
using Masterplan.Activities.Lifecycle.Planning;

namespace Masterplan.Host.Clusters.Plans;

/// <summary>One line of a plan. The subject is a node, the cluster, or a kind of resource.</summary>
internal sealed partial record PlanRow(string Action, string Subject, string What)
{
    public const string Cordon = "cordon";
    public const string Evict = "evict";
    public const string Uncordon = "uncordon";

    /// <summary>A change is recorded as "Labelling node …". Its verb says more than its action does.</summary>
    private static readonly Dictionary<string, string> Verbs = new(StringComparer.Ordinal)
    {
        ["Adding"] = "add",
        ["Attaching"] = "attach",
        ["Cordoning"] = Cordon,
        ["Creating"] = PlannedStep.Create,
        ["Deleting"] = PlannedStep.Delete,
        ["Detaching"] = "detach",
        ["Evicting"] = Evict,
        ["Installing"] = "install",
        ["Labelling"] = "label",
        ["Removing"] = "remove",
        ["Restarting"] = PlannedStep.Restart,
        ["Scaling"] = "scale",
        ["Uncordoning"] = Uncordon,
    };

    public string Verb { get; init; } = Action;

    public string Line => $"{Verb,-8} {What}";

    public static PlanRow Of(PlannedStep step, string subject)
    {
        var row = new PlanRow(step.Action, subject, Describe(step));
        if (step.Action == PlannedStep.Revert || row.What.Split(' ', 2) is not [var first, var rest])
            return row;
        if (!Verbs.TryGetValue(first, out var verb))
            return row;

        // The JSON calls an eviction a deletion, but a person would fear for data.
        return new(verb == Evict ? Evict : step.Action, subject, rest) { Verb = verb };
    }

    private static string Describe(PlannedStep step)
    {
        var what = step.What;
        if (what.StartsWith($"{step.Node}: ", StringComparison.Ordinal))
            what = what[(step.Node!.Length + 2)..];
        if (step is { Action: PlannedStep.Delete, Kind: "file" })
            what = what.Replace(" removed", "", StringComparison.Ordinal);

        what = ObjectPath().Replace(what, "${kind} ${space}${name}");
        if (step.Fields.Count == 0)
            return what;

        var fields = string.Join(", ", step.Fields);
        return $"{what} ({fields})";
    }

    [GeneratedRegex(@"\A(Applying|Deleting) /apis?/(?:[^/]+/)?v[^/]+/(?:namespaces/(?<space>[^/]+/))?(?<kind>[^/]+)/(?<name>[^/]+)\z")]
    private static partial Regex ObjectPath();
}
