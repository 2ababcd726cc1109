using Masterplan.Host.Api;
using Masterplan.Host.Clusters.Runs;
using Masterplan.Host.Elsa.Definitions.Shipped;
using Masterplan.Host.Elsa.Requests;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Pages.Runs;

internal sealed record RunListView(RunListQuery Query, IReadOnlyList<NamedRun> Runs, long Total, IReadOnlyList<string> WorkflowUpdates,
    DateTimeOffset Now);

internal sealed class RunListReader(
    IWorkflowInstances instances, ShippedWorkflows shipped, RunClouds clouds, NamedRuns names,
    TimeProvider clock, WorkflowNames workflows)
{
    /// <summary>Null for an invalid query.</summary>
    public LivePage? Find(HttpRequest request)
    {
        var query = new RunListQuery
        {
            Request = request,
            Cluster = request.Text("cluster"),
            Definition = request.Text("definition"),
            Status = request.Text("status"),
            Search = request.Text("search"),
            All = request.Text("all"),
        };
        try
        {
            var filter = query.Filter;
            return new(token => ReadAsync(query, filter, token), LivePage.ChangesARun);
        }
        catch (RequestRefusedException)
        {
            return null;
        }
    }

    private async Task<View?> ReadAsync(RunListQuery query, InstanceFilter filter, CancellationToken cancellationToken)
    {
        var page = await RunLine.ListAsync(instances, await workflows.WidenAsync(filter, cancellationToken), cancellationToken);
        var runs = await names.NameAsync(await clouds.CompleteAsync(page.Items, cancellationToken), cancellationToken);
        return View.Of<RunListPage>(new RunListView(query, runs, page.TotalCount, await shipped.OfferedAsync(), clock.GetUtcNow()));
    }
}
