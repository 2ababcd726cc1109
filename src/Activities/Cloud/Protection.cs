using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Cloud;

/// <summary>
/// Exoscale's API does not show whether an instance is protected, so a document lists those that Masterplan
/// protected.
/// </summary>
internal static class Protection
{
    /// <summary>The request is the subject of a sentence, such as "A teardown".</summary>
    public static void Guard(ClusterSpec? spec, string request)
    {
        if (spec is not { Protected: true })
            return;

        throw new ConfigurationException($"Cluster '{spec.Name}'", "protected",
            $"{request} is refused. "
            + $"An admin can lift the protection with `masterplan unprotect {spec.Name}`.");
    }

    public static async Task MatchSpecAsync(ClusterScope scope, PlannedNode node, Guid instance)
    {
        var isWanted = scope.Plan.Spec.Protected;
        if (node.Role != NodeRole.Master || isWanted == await IsRecordedAsync(scope, instance))
            return;

        await SetAsync(scope, node.Name, instance, isWanted);
    }

    /// <summary>
    /// A person's own protection stays. Records from a bucket lack the document, so the spec counts too.
    /// </summary>
    public static async Task AllowDeletionAsync(ClusterScope scope, Instance instance)
    {
        if (instance.IsLeaving
            || instance.Labels?.GetValueOrDefault(Labels.Role) != ClusterPlan.Word(NodeRole.Master))
            return;

        if (scope.Plan.Spec.Protected || await IsRecordedAsync(scope, instance.Id))
            await SetAsync(scope, instance.Name, instance.Id, isProtected: false);
    }

    /// <summary>Throws <see cref="NotYetException"/> until the cloud's operation has ended.</summary>
    private static async Task SetAsync(ClusterScope scope, string name, Guid instance, bool isProtected)
    {
        var (instances, token) = (scope.Cloud.Instances, scope.CancellationToken);
        var change = isProtected
            ? Change.Of(Verbs.Protect, Subjects.Instance, name)
            : Change.Of(Verbs.Remove, Subjects.Protection, name);
        var progress = await CloudOrders.OnceAsync(scope, instance, change, () =>
            isProtected ? instances.AddProtectionAsync(instance, token) : instances.RemoveProtectionAsync(instance, token));
        if (!progress.IsDone)
            throw NotYetException.Of(progress);

        await Databases(scope).ChangeDocumentAsync<Guid[]>(DocumentOf(scope), Record, token);

        Guid[] Record(Guid[]? recorded)
        {
            var others = (recorded ?? []).Where(id => id != instance);
            return isProtected ? [.. others, instance] : [.. others];
        }
    }

    private static async Task<bool> IsRecordedAsync(ClusterScope scope, Guid instance)
    {
        var recorded = await Databases(scope)
            .FindDocumentAsync<Guid[]>(DocumentOf(scope), scope.CancellationToken);
        return recorded?.Contains(instance) == true;
    }

    private static IDbContextFactory<ClusterDatabase> Databases(ClusterScope scope) =>
        scope.Service<IDbContextFactory<ClusterDatabase>>();

    private static string DocumentOf(ClusterScope scope) =>
        $"{ClusterRegistry.FindingsOf(scope.Cluster)}protected";
}
