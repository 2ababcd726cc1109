using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions;

/// <summary>The tabs of the designer's list.</summary>
internal enum DefinitionKind
{
    /// <summary>The workflows that people start, their own included.</summary>
    Operations,

    /// <summary>The parts of operations, and the scheduled checks.</summary>
    Phases,
}

internal static class DefinitionKinds
{
    /// <summary>In the default order, users' own workflows come first.</summary>
    public static async Task<Page<DefinitionSummary>> ListAsync(
        this IDefinitionCatalog catalog, DefinitionFilter filter, DefinitionKind kind, Release release, CancellationToken cancellationToken)
    {
        var all = await catalog.ListAsync(filter with { Skip = 0, Take = int.MaxValue }, cancellationToken);
        var isDefaultOrder = filter is { OrderBy: DefinitionOrder.Name, Descending: false };
        List<DefinitionSummary> found =
        [
            .. from definition in all.Items
               let shipped = release.Find(definition.DefinitionId)
               where KindOf(shipped) == kind
               orderby isDefaultOrder && shipped is not null
               select definition,
        ];
        return new([.. found.Skip(filter.Skip).Take(filter.Take)], found.Count);
    }

    private static DefinitionKind KindOf(ShippedWorkflow? shipped)
    {
        if (shipped is null || Operation.Ids.Contains(shipped.Id))
            return DefinitionKind.Operations;
        var isPart = RunLine.MayIdle.Contains(shipped.Id) || References.IsTrue(shipped.Document["customProperties"]?["internal"]);
        return isPart ? DefinitionKind.Phases : DefinitionKind.Operations;
    }
}
