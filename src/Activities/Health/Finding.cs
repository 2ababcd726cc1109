using Masterplan.Activities.Notifications;

namespace Masterplan.Activities.Health;

/// <summary>A cause of trouble in a cluster. Its text ends with what to do. The key is the same in every look.</summary>
internal sealed record Finding(string Key, string Title, string Text, IReadOnlyList<Remedy> Remedies)
{
    /// <summary>The check of repairs notifies of failed nodes, and knows how long they have been away.</summary>
    [System.Text.Json.Serialization.JsonIgnore]
    public bool IsOfFailedNode { get; init; }

    /// <summary>No run causes it on purpose, so its alert does not wait for the end of a run.</summary>
    [System.Text.Json.Serialization.JsonIgnore]
    public bool IsIndependentOfRuns { get; init; }

    /// <summary>The cluster refuses work already.</summary>
    [System.Text.Json.Serialization.JsonIgnore]
    public bool IsGrave { get; init; }
}
