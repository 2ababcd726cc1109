using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Scopes;

/// <summary>The host knows whether a person has started a run. An Elsa server does not.</summary>
internal interface ILossApprovals
{
    /// <summary>
    /// Throws <see cref="NotYetException"/> while a person has to decide. A no ends the run.
    /// </summary>
    Task RequireAsync(ClusterScope scope, DataLoss loss);

    /// <summary>The consent with which the run has started, or has passed a 'Wait for approval'.</summary>
    Task<LossConsent> ConsentAsync(string instance, string cluster, CancellationToken cancellationToken);
}

/// <summary>An operation asks once for each subject, however many of its steps cause the loss.</summary>
internal sealed record DataLoss(string Subject, string Text)
{
    /// <summary>The sentences that a plan has for this loss. A further one needs a further answer.</summary>
    public IReadOnlyList<string> Items { get; init; } = [];

    public static DataLoss Of(string subject, params IReadOnlyList<string> items) =>
        new(subject, string.Join(' ', items)) { Items = items };

    public static DataLoss OfVolumes(string node, IReadOnlyList<string> items) =>
        Of($"Delete the local volumes of '{node}'", items);

    public static DataLoss OfEtcd(ClusterScope scope, string source) => new(
        $"Replace the data of cluster '{scope.Cluster}'",
        $"The cluster continues with {source}. Later changes are lost.");

    public static DataLoss OfTeardown(ClusterScope scope) => new(
        $"Tear down cluster '{scope.Cluster}'",
        "Its machines and cloud resources are deleted. This cannot be undone.");

    public static DataLoss OfSecondPerson(string cluster) => new(
        $"Switch off the second person of cluster '{cluster}'",
        "One person can then accept losses and decide approvals alone.");

    /// <summary>The step that gives up the data calls this, so no drawing can leave it out.</summary>
    public Task ConfirmAsync(ClusterScope scope) =>
        scope is { IsInStep: true, Preview: null } && scope.FindService<ILossApprovals>() is { } approvals
            ? approvals.RequireAsync(scope, this)
            : Task.CompletedTask;
}
