using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Runs;
using Masterplan.Server.Api;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Pages.Runs;

internal sealed record RunListView(RunListQuery Query, IReadOnlyList<NamedRun> Runs, long Total, IReadOnlyList<string> WorkflowUpdates,
    DateTimeOffset Now)
{
    /// <summary>Of the times that a person has typed into the filter.</summary>
    public IReadOnlyList<ConfigurationFault> Faults { get; init; } = [];
}

internal sealed class RunListReader(RunLists lists, ShippedWorkflows shipped, NamedRuns names, TimeProvider clock)
{
    /// <summary>Null for a query that the page's form cannot produce.</summary>
    public LivePage? Find(HttpRequest request)
    {
        var query = new RunListQuery
        {
            Request = request,
            Cluster = request.Text("cluster"),
            Definition = request.Text("definition"),
            Status = request.Text("status"),
            Since = request.Text("since"),
            Until = request.Text("until"),
            StartedBy = request.Text("startedBy"),
            Search = request.Text("search"),
            All = request.Text("all"),
        };
        try
        {
            (query with { Since = null, Until = null }).FilterAt(clock.GetUtcNow());
            return new(token => ReadAsync(query, token), LivePage.ChangesARun);
        }
        catch (RequestRefusedException)
        {
            return null;
        }
    }

    private async Task<View?> ReadAsync(RunListQuery query, CancellationToken cancellationToken)
    {
        var empty = new RunListView(query, [], 0, await shipped.OfferedAsync(), clock.GetUtcNow());
        try
        {
            var page = await lists.ReadAsync(query, cancellationToken);
            var runs = await names.NameAsync(RunLine.WithoutParts(page.Items), cancellationToken);
            return View.Of<RunListPage>(empty with { Runs = runs, Total = page.TotalCount });
        }
        catch (ConfigurationException refusal)
        {
            return View.Of<RunListPage>(empty with { Faults = refusal.Faults });
        }
    }
}
