using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Clusters.Selftest;

/// <summary>Begins a self-test, or finds the one whose report nobody has received yet.</summary>
internal sealed class SelftestRuns(
    IServiceProvider services, SelftestBook book, RunStarting starting, HostSetup host, TimeProvider clock)
{
    private bool IsRehearsal => host.Cloud!.IsRehearsal;

    /// <summary>The same key starts each of a self-test's two runs only once.</summary>
    public static StartRequest RequestOf(string workflow, SelftestRecord test) => new(workflow)
    {
        Input = { [RunInput.ClusterName] = test.Cluster },
        CorrelationId = test.Cluster,
        Name = $"{workflow} {test.Cluster}{CloudName.Suffix(CloudName.Of(test.IsRehearsal))}",
        IdempotencyKey = $"{workflow} {test.Cluster}",
    };

    public async Task<SelftestOffer> OfferAsync(SelftestRequest request, CancellationToken cancellationToken)
    {
        var unfinished = await FindUnfinishedAsync(cancellationToken);
        return SelftestOffer.Of(unfinished ?? await CheckAsync(request, cancellationToken), unfinished is not null);
    }

    public async Task<SelftestRecord> StartAsync(SelftestRequest request, CancellationToken cancellationToken)
    {
        var test = await FindUnfinishedAsync(cancellationToken)
            ?? await book.BeginAsync(await CheckAsync(request, cancellationToken), cancellationToken);
        if (test.Run is not null)
            return test;

        var start = new RunRequest(RequestOf(WorkflowIds.Selftest, test));
        var started = await starting.StartAsync(Requester.Masterplan, start, cancellationToken);
        return await book.ChangeAsync(test.Cluster, record => record with { Run = started.Run }, cancellationToken);
    }

    private async Task<SelftestRecord> CheckAsync(SelftestRequest request, CancellationToken cancellationToken)
    {
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        string[] needed = [WorkflowIds.Selftest, WorkflowIds.SelftestTeardown, WorkflowIds.Teardown];
        foreach (var workflow in needed)
        {
            if (await definitions.FindAsync(workflow, VersionOptions.Published, cancellationToken) is null)
            {
                var problem = $"It is retracted. Publish it in Studio, or run `masterplan workflows take {workflow}`.";
                throw new ConfigurationException($"The workflow '{workflow}'", "", problem);
            }
        }

        var cluster = $"selftest-{Surroundings.Current.Random.GetHexString(10, lowercase: true)}";
        var hasBucketKey = services.GetService<BucketKey>() is not null;
        return request.ToRecord(cluster, IsRehearsal, hasBucketKey, clock.GetUtcNow());
    }

    private async Task<SelftestRecord?> FindUnfinishedAsync(CancellationToken cancellationToken)
    {
        if (await book.FindAsync(cancellationToken) is not { IsClosed: false } test)
            return null;
        if (test.IsRehearsal == IsRehearsal)
            return test;

        var remedy = test.IsRehearsal
            ? "It began in a rehearsal. Finish it with `masterplan selftest --cloud rehearsal`."
            : "It began on Exoscale. Set EXOSCALE_API_KEY and EXOSCALE_API_SECRET, and repeat the command.";
        throw new ConfigurationException($"The unfinished self-test '{test.Cluster}'", "", remedy);
    }
}
