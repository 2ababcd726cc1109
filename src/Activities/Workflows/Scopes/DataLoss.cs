using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>The host knows whether a person has started a run. An Elsa server does not.</summary>
internal interface ILossApprovals
{
    /// <summary>
    /// Throws <see cref="NotYetException"/> while a person has to decide. A no ends the run.
    /// </summary>
    Task RequireAsync(ClusterScope scope, DataLoss loss);

    /// <summary>The consent with which the run has started, or has passed a 'Wait for approval'.</summary>
    Task<LossConsent> ConsentAsync(string instance, string cluster, CancellationToken cancellationToken);

    /// <summary>Whether somebody must still accept the losses in the plan of this operation, before its first step.</summary>
    Task<bool> AsksForPlanAsync(string instance, string cluster, CancellationToken cancellationToken);

    /// <summary>As <see cref="RequireAsync"/>, for the losses in the plan of the step's operation.</summary>
    Task RequirePlanAsync(ClusterScope scope);

    /// <summary>Ends the open approvals that a new spec or version has made void, so that the old spec cannot revive them.</summary>
    Task ExpireOutdatedAsync(string cluster, CancellationToken cancellationToken);
}

/// <summary>The losses for which one step asks. An operation asks once for each item, however many of its steps cause the loss.</summary>
internal sealed record DataLoss(string Subject, params IReadOnlyList<Loss> Items)
{
    /// <summary>Whoever has set up an unattended run has asked for this. A run that a person has started still needs consent.</summary>
    public bool MayBeUnattended { get; init; }

    /// <summary>For a machine, an address or an object that holds no stored data.</summary>
    public static DataLoss OfResource(string subject, Loss item) => new(subject, item) { MayBeUnattended = true };

    public static DataLoss OfVolumes(string node, IReadOnlyList<Loss> items) => new($"Delete the local volumes of '{node}'", items);

    public static DataLoss OfEtcd(string cluster, params IReadOnlyList<Loss> items) =>
        new($"Replace the data of cluster '{cluster}'", items);

    public static DataLoss OfTeardown(string cluster) => new($"Tear down cluster '{cluster}'", Teardown(cluster));

    public static DataLoss OfSecondPerson(string cluster) => new(
        $"Switch off the second person of cluster '{cluster}'",
        new Loss(LossKind.SecondPerson, cluster, "One person can then accept losses and decide approvals alone."));

    public static Loss Teardown(string cluster) => new(
        LossKind.Cluster,
        cluster,
        $"The machines and cloud resources of cluster '{cluster}' are deleted, and so are its keys and backups in the database. "
            + "This cannot be undone.");

    /// <summary>The step that gives up the data calls this, so no drawing can leave it out. A plan lists the items instead.</summary>
    public Task ConfirmAsync(ClusterScope scope)
    {
        foreach (var item in Items)
            scope.Foresee(item);

        var approvals = scope.FindService<ILossApprovals>();
        if (approvals is null || !scope.IsInStep || Items.Count == 0)
            return Task.CompletedTask;

        return scope.WaitAsync(() => approvals.RequireAsync(scope, this));
    }
}
