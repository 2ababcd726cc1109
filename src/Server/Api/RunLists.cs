using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;

namespace Masterplan.Server.Api;

/// <summary>Answers a query for runs, for the API and the console.</summary>
internal sealed class RunLists(
    IWorkflowInstances instances, WorkflowNames names, RunOrigins starters, RunClouds clouds, TimeProvider clock)
{
    public async Task<Page<RunLine>> ReadAsync(RunListQuery query, CancellationToken cancellationToken)
    {
        var filter = await names.WidenAsync(query.FilterAt(clock.GetUtcNow()), cancellationToken);
        var page = string.IsNullOrWhiteSpace(query.StartedBy)
            ? await RunLine.ListAsync(instances, filter, cancellationToken)
            : await StartedByAsync(query.StartedBy, filter, cancellationToken);
        if (page.Items.Count == 0)
            return page;

        var shown = new InstanceFilter { Ids = [.. page.Items.Select(run => run.Id)], Take = int.MaxValue };
        var origins = await starters.FindAsync((await instances.ListAsync(shown, cancellationToken)).Items, cancellationToken);
        var lines = await clouds.CompleteAsync(page.Items, cancellationToken);
        return new([.. lines.Select(run => run with { StartedBy = origins.GetValueOrDefault(run.Id)?.Who })], page.TotalCount);
    }

    /// <summary>The store of runs does not know who started them, so the page is cut here.</summary>
    private async Task<Page<RunLine>> StartedByAsync(string who, InstanceFilter filter, CancellationToken cancellationToken)
    {
        var all = await instances.ListAsync(RunLine.Listed(filter) with { Skip = 0, Take = int.MaxValue }, cancellationToken);
        var origins = await starters.FindAsync(all.Items, cancellationToken);
        var matching = all.Items.Select(run => run.Id).Where(id => RunOrigins.Matches(origins[id].Who, who)).ToList();
        var ids = matching.Skip(filter.Skip).Take(filter.Take).ToList();
        if (ids.Count == 0)
            return new([], matching.Count);

        var page = await RunLine.ListAsync(instances, filter with { Ids = ids, Skip = 0 }, cancellationToken);
        return new(page.Items, matching.Count);
    }
}
