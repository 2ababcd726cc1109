using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.FirstContact;

/// <summary>
/// Whether an instance of a template has ever answered.
/// Until then, a run orders one instance of it, and replaces none.
/// The templates of earlier releases have no record, and count as proven.
/// </summary>
internal sealed record TemplateTrial(bool HasAnswered, Dictionary<string, string> FirstNodeOfRun)
{
    /// <summary>A little longer than the wait for the first instance.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(15);

    public static Task BeginAsync(ClusterScope scope, string template) => ChangeAsync(scope, template, known => known ?? new(false, []));

    public static async Task EndAsync(ClusterScope scope, PlannedNode node) =>
        await ChangeAsync(
            scope,
            await TemplateAsync(scope, node),
            known => known is { HasAnswered: false } ? new(true, []) : null);

    public static async Task<bool> IsOpenAsync(ClusterScope scope, PlannedNode node) =>
        await IsOpenAsync(scope, await TemplateAsync(scope, node));

    public static async Task<bool> HasAnyNodeAnsweredAsync(ClusterScope scope) =>
        (await scope.NodesAsync()).Any(row => row.HostKey is not null || row.WasConfigured());

    /// <summary>
    /// True for a silent or unfit instance that was kept, after the spec has named another image or boot mode.
    /// </summary>
    public static async Task<bool> IsGivenUpAsync(ClusterScope scope, PlannedNode node, Guid template) =>
        $"{template}" != await TemplateAsync(scope, node)
        && await scope.NodeAsync(node.Name) is { ConfiguredAt: null }
        && await IsOpenAsync(scope, $"{template}");

    /// <summary>Null if the node may be ordered.</summary>
    public static async Task<string?> ObstacleAsync(ClusterScope scope, PlannedNode node)
    {
        if (!await IsOpenAsync(scope, node))
            return null;

        var first = await HasAnyNodeAnsweredAsync(scope)
            ? await ChooseAsync(scope, node)
            : scope.Plan.Masters[0].Name;
        if (first == node.Name)
            return null;

        var waiting = $"Instance '{node.Name}' is ordered only after '{first}', the first of its image, "
            + "has answered";
        return DurableActivity.Spent(scope.Context) < Patience
            ? waiting
            : throw new SilentInstanceException($"{waiting}.");
    }

    private static async Task<string> ChooseAsync(ClusterScope scope, PlannedNode node)
    {
        var trial = await ChangeAsync(scope, await TemplateAsync(scope, node),
            known => known is { HasAnswered: false } && known.FirstNodeOfRun.TryAdd(scope.Run, node.Name)
                ? known
                : null);
        return trial?.FirstNodeOfRun.GetValueOrDefault(scope.Run) ?? node.Name;
    }

    private static async Task<bool> IsOpenAsync(ClusterScope scope, string? template) =>
        await ChangeAsync(scope, template, _ => null) is { HasAnswered: false };

    private static async Task<string?> TemplateAsync(ClusterScope scope, PlannedNode node) =>
        (await scope.FindAsync(ResourceKinds.Template, scope.Plan.TemplateOf(node)))?.ResourceId;

    private static Task<TemplateTrial?> ChangeAsync(
        ClusterScope scope, string? template, Func<TemplateTrial?, TemplateTrial?> change) =>
        scope.Databases.ChangeDocumentAsync($"templates/{template}", change, scope.CancellationToken);
}
