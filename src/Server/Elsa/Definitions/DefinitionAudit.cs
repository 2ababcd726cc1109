using Masterplan.Operations.Access;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions;

/// <summary>Names in the audit log the versions of workflows that a request has added, published, retracted or deleted.</summary>
internal sealed class DefinitionAudit : IEndpointFilter
{
    public static string Title(DefinitionSummary version) => Title(version.DefinitionId, version.Name, version.Version);

    public static string Title(string definitionId, string? name, int version) =>
        string.IsNullOrEmpty(name) ? $"'{definitionId}' version {version}" : $"'{name}' ({definitionId}) version {version}";

    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        var catalog = http.RequestServices.GetRequiredService<IDefinitionCatalog>();
        // A request that names its workflow is not credited with what others change meanwhile.
        var named = http.GetRouteValue("definitionId") as string ?? DraftSaves.DefinitionOf(http);
        var filter = new DefinitionFilter { DefinitionIds = string.IsNullOrEmpty(named) ? [] : [named] };
        var before = (await catalog.ListAsync(filter)).Items;
        try
        {
            return await next(context);
        }
        finally
        {
            // A request for several workflows may fail after it has changed some.
            foreach (var change in Changes(before, (await catalog.ListAsync(filter)).Items))
                AuditTrail.Describe(change);
        }
    }

    private static IEnumerable<string> Changes(IReadOnlyList<DefinitionSummary> before, IReadOnlyList<DefinitionSummary> after)
    {
        var known = before.ToDictionary(version => version.Id, StringComparer.Ordinal);
        var published = after.Where(version => version.IsPublished).Select(version => version.DefinitionId).ToHashSet();
        foreach (var version in after)
        {
            var earlier = known.GetValueOrDefault(version.Id);
            if (version.IsPublished && earlier?.IsPublished != true)
                yield return $"Publish {Title(version)}";
            else if (earlier is null)
                yield return $"Save the draft {Title(version)}";
            else if (earlier.IsPublished && !published.Contains(version.DefinitionId))
                yield return $"Retract {Title(version)}";
        }

        foreach (var version in before.ExceptBy(after.Select(one => one.Id), one => one.Id))
            yield return $"Delete {Title(version)}";
    }
}
