using System.Collections.Immutable;
using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>The newest self-test. It outlives its cluster, whose other records end with the teardown.</summary>
internal sealed record SelftestRecord(string Cluster, string Spec, bool IsRehearsal, DateTimeOffset BeganAt)
{
    /// <summary>The target of the upgrade. Empty until the first stage has chosen one.</summary>
    public string Version { get; init; } = "";

    /// <summary>The address of a bucket that may get one object. Empty if none was named.</summary>
    public string Bucket { get; init; } = "";

    public bool KeepsCluster { get; init; }

    /// <summary>The run of the tests.</summary>
    public string? Run { get; init; }

    /// <summary>The run that follows the tests. Null while they last.</summary>
    public string? TeardownRun { get; init; }

    public bool AreTestsOver { get; init; }

    public bool IsCancelled { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Somebody has received the report, so another self-test may begin.</summary>
    public bool IsClosed { get; init; }

    public ImmutableList<StepRecord> Steps { get; init; } = [];

    /// <summary>By stage: the reason why it does not apply to this self-test.</summary>
    public ImmutableDictionary<string, string> Omitted { get; init; } = [];

    /// <summary>By the id of a <see cref="OpenQuestion"/>.</summary>
    public ImmutableDictionary<string, Answer> Answers { get; init; } = [];

    /// <summary>The templates that the zone had before. The cluster may use one, but must not delete it.</summary>
    public IReadOnlyList<string> OlderTemplates { get; init; } = [];

    /// <summary>The ids in the cluster's ledger just before the teardown. Null if there was none.</summary>
    public IReadOnlyList<string>? Held { get; init; }

    public bool IsDue(string stage)
    {
        if (EndedAt is not null || Omitted.ContainsKey(stage))
            return false;
        if (Stages.Ending.Contains(stage))
            return AreTestsOver && !Steps.Exists(step => step.Stage == stage && step.HasFailed);

        return !AreTestsOver && !Steps.Exists(step => step.HasFailed);
    }

    public SelftestRecord With(StepRecord step)
    {
        var index = Steps.FindIndex(known => known.Id == step.Id);
        return this with { Steps = index < 0 ? Steps.Add(step) : Steps.SetItem(index, step) };
    }

    public SelftestRecord Without(string stage, string reason) =>
        this with { Omitted = Omitted.SetItem(stage, reason) };
}

/// <summary>One execution of a step. The note of a failed step is its cause.</summary>
internal sealed record StepRecord(string Id, string Stage, DateTimeOffset BeganAt)
{
    public DateTimeOffset? EndedAt { get; init; }

    public bool HasFailed { get; init; }

    public string Note { get; init; } = "";

    /// <summary>The run of the operation that it has started.</summary>
    public string? Run { get; init; }
}

internal sealed class SelftestBook(IDbContextFactory<ClusterDatabase> databases)
{
    private const string Document = WorkflowIds.Selftest;

    public Task<SelftestRecord?> FindAsync(CancellationToken cancellationToken) =>
        databases.FindDocumentAsync<SelftestRecord>(Document, cancellationToken);

    /// <summary>Returns the earlier self-test instead, if that one is not closed.</summary>
    public async Task<SelftestRecord> BeginAsync(SelftestRecord record, CancellationToken cancellationToken)
    {
        var stored = await databases.ChangeDocumentAsync<SelftestRecord>(
            Document, known => known is { IsClosed: false } ? null : record, cancellationToken);
        return stored!;
    }

    /// <summary>Changes nothing if another self-test has taken this one's place.</summary>
    public async Task<SelftestRecord> ChangeAsync(
        string cluster, Func<SelftestRecord, SelftestRecord> change, CancellationToken cancellationToken)
    {
        var stored = await databases.ChangeDocumentAsync<SelftestRecord>(
            Document, known => known?.Cluster == cluster ? change(known) : null, cancellationToken);
        return stored!;
    }
}
