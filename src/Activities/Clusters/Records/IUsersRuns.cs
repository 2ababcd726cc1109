namespace Masterplan.Activities.Clusters.Records;

/// <summary>The host's knowledge of the runs of users' own workflows. An Elsa server has none.</summary>
internal interface IUsersRuns
{
    /// <summary>Records that the run works on this cluster. Operations have theirs from the start.</summary>
    Task RecordClusterAsync(string run, string cluster, CancellationToken cancellationToken);

    /// <summary>The suspended and paused runs of users that have worked on this cluster, and on no other.</summary>
    Task<IReadOnlyList<string>> HaltedOnAsync(string cluster, CancellationToken cancellationToken);

    /// <summary>Why the run may not work on this cluster. Null if its starter may change it.</summary>
    string? RefusalOf(ActivityExecutionContext step, Func<string> cluster);

    /// <summary>The user or key that has started the run. Null if nobody has.</summary>
    string? StarterOf(ActivityExecutionContext step);

    /// <summary>Whether it is a user's own workflow, or was called by one.</summary>
    Task<bool> IsOfUserAsync(string instance, CancellationToken cancellationToken);

    /// <summary>No start has checked the input of a child.</summary>
    Task<bool> IsChildAsync(string instance, CancellationToken cancellationToken);

    /// <summary>Whether a schedule, a finding, an endpoint or an event started it, and its workflow makes no exception.</summary>
    Task<bool> ObeysFreezesAsync(string instance, CancellationToken cancellationToken);
}
