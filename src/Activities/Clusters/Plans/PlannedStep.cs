using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Clusters.Plans;

/// <summary>
/// One change of a run. Kind and text are as the run records them. The action is create, change, restart, revert or delete.
/// The node is null for the cluster as a whole.
/// </summary>
internal sealed record PlannedStep(string? Node, string Action, string Kind, string What)
{
    public const string Create = "create";
    public const string Change = "change";
    public const string Restart = "restart";
    public const string Revert = "revert";
    public const string Delete = "delete";

    /// <summary>The fields that differ, for an existing Kubernetes object.</summary>
    public IReadOnlyList<string> Fields { get; init; } = [];

    /// <summary>What the step does, such as "evict".</summary>
    public string Verb { get; init; } = "";

    /// <summary>What the step concerns, such as "pod", "file" or "Deployment".</summary>
    public string SubjectKind { get; init; } = "";

    /// <summary>The subject's name, after its namespace if it has one.</summary>
    public string SubjectName { get; init; } = "";

    /// <summary>The manifest, chart or circumstance for which the step is made.</summary>
    public string? Cause { get; init; }

    /// <summary>A further value, such as a version or an address.</summary>
    public string? Detail { get; init; }

    internal ChangeData Data => new(Verb, SubjectKind, SubjectName, Node, Cause, Detail);
}
