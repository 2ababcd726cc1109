using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>
/// The rules and objects that a stored spec adds or removes, until a run has done so.
/// They differ from the spec although nobody has touched them.
/// </summary>
internal static class PendingChanges
{
    public static async Task<IReadOnlyList<OwnedItem>> ReadAsync(ClusterScope scope) =>
        await scope.Databases.FindDocumentAsync<List<OwnedItem>>(NameOf(scope), scope.CancellationToken)
            ?? [];

    public static Task AddAsync(ClusterScope scope, IEnumerable<OwnedItem> items) =>
        ChangeAsync(scope, pending => [.. items.Union(pending ?? [])]);

    public static Task CompleteAsync(ClusterScope scope, string owner) =>
        ChangeAsync(scope, pending => pending?.FindAll(item => item.Owner != owner));

    private static Task<List<OwnedItem>?> ChangeAsync(ClusterScope scope, Func<List<OwnedItem>?, List<OwnedItem>?> change) =>
        scope.Databases.ChangeDocumentAsync(NameOf(scope), change, scope.CancellationToken);

    private static string NameOf(ClusterScope scope) => $"{ClusterRegistry.FindingsOf(scope.Cluster)}pending";
}

/// <summary>A security group and a rule's description, or an add-on and an object's path.</summary>
internal sealed record OwnedItem(string Owner, string Name);
