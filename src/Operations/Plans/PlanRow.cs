using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Operations.Plans;

/// <summary>One line of a plan. The subject is a node, the cluster, or a kind of resource.</summary>
internal sealed partial record PlanRow(string Action, string Subject, string What)
{
    public string Verb { get; init; } = Action;

    /// <summary>Null for a row that sums up several changes.</summary>
    public ChangeData? Change { get; init; }

    public string Line => $"{Verb,-8} {What}";

    public static PlanRow Of(PlannedStep step, string subject)
    {
        var change = step.Data;
        var (verb, what) = Describe(step, change);
        if (step.Fields.Count > 0)
            what += $" ({string.Join(", ", step.Fields)})";

        // The JSON calls an eviction a deletion, but a person would fear for data.
        var action = change.Verb == Verbs.Evict ? Verbs.Evict : step.Action;
        return new(action, subject, what) { Verb = verb, Change = change };
    }

    private static (string Verb, string What) Describe(PlannedStep step, ChangeData change) => change switch
    {
        { Verb: Verbs.Store } => (Verbs.Store, ChangeText.Phrase(change)),
        _ when step is { Kind: not "api", Node: null } => (step.Action, step.What),
        { Kind: Subjects.Hook } => (Verbs.Run, $"hook '{change.Name}' {HookEvent.Moment(change.Detail, change.Cause)}"),
        { Verb: Verbs.Reload } => (change.Verb, change.Name),
        { Kind: Subjects.File } => (step.Action, change.Name),
        _ when step.Kind != "api" => (step.Action, ChangeText.OnNode(change)),
        { Kind: Subjects.ApiPath, Verb: Verbs.Apply or Verbs.Delete } when ObjectPath().IsMatch(
            change.Name) =>
            (step.Action, ObjectPath().Replace(change.Name, "${kind} ${space}${name}")),
        _ when step.Action != PlannedStep.Revert && OwnVerb(change.Verb) is { } verb =>
            (verb, ChangeText.Phrase(change)),
        _ => (step.Action, step.What),
    };

    /// <summary>These verbs say more than the action does.</summary>
    private static string? OwnVerb(string verb) => verb switch
    {
        Verbs.Scale or Verbs.ScaleUp or Verbs.ScaleBack => Verbs.Scale,
        Verbs.Add or Verbs.Attach or Verbs.Cordon or Verbs.Create or Verbs.Delete or Verbs.Detach => verb,
        Verbs.Evict or Verbs.Install or Verbs.Label or Verbs.Remove or Verbs.Restart or Verbs.Uncordon =>
            verb,
        _ => null,
    };

    [GeneratedRegex(
        @"\A/apis?/(?:[^/]+/)?v[^/]+/(?:namespaces/(?<space>[^/]+/))?(?<kind>[^/]+)/(?<name>[^/]+)\z")]
    private static partial Regex ObjectPath();
}
