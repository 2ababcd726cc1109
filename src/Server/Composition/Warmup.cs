using System.Security.Cryptography.X509Certificates;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Server.Composition;

/// <summary>Loads and compiles code on an idle core, shortly before a starting host needs it.</summary>
internal static class Warmup
{
    /// <summary>The first steps of a run keep two cores busy for so long.</summary>
    private static readonly TimeSpan FirstSteps = TimeSpan.FromSeconds(2);

    /// <summary>The first query of EF Core takes a third of a second. Most of that needs no database.</summary>
    public static void Queries()
    {
        var withoutData = new DbContextOptionsBuilder<ClusterDatabase>().UseSqlite("Data Source=:memory:");
        using var context = new ClusterDatabase(withoutData.Options);
        _ = context.Clusters.AsNoTracking().OrderBy(row => row.Name).ToQueryString();
    }

    /// <summary>Runs while an apply plans. It makes the queries of a run's start and end for an old run.</summary>
    public static async Task RunQueriesAsync(IServiceProvider services, CancellationToken token)
    {
        var instances = services.GetRequiredService<IWorkflowInstances>();
        var ended = new InstanceFilter { DefinitionId = WorkflowIds.Apply, Status = WorkflowStatus.Finished, Take = 1 };
        if ((await instances.ListAsync(ended, token)).Items is not [var run])
            return;

        await services.GetRequiredService<IDefinitionCatalog>().ListAsync(new() { Ids = [run.DefinitionVersionId] }, token);
        await services.GetRequiredService<IWorkflowDefinitions>().FindByVersionIdAsync(run.DefinitionVersionId, token);
        await services.GetRequiredService<IWorkflowRuntime>().WaitAsync(run.Id, token);

        var summary = await services.GetRequiredService<RunSummaries>().ReadAsync(run.Id, token);
        _ = JsonSerializer.Serialize(summary, JsonSerializerOptions.Web);
    }

    public static void FirstRequest(IEndpointRouteBuilder routes)
    {
        _ = routes.DataSources.SelectMany(source => source.Endpoints).Count();
        _ = ResolvedSpec.OfNewCluster("{}", "example");
    }

    /// <summary>
    /// Runs while a bootstrap waits for the cloud. The first TLS connection reads the system's CAs,
    /// even if it trusts none of them.
    /// </summary>
    public static async Task KubernetesClientAsync(Task runBegins)
    {
        await runBegins;
        await Task.Delay(FirstSteps, TimeProvider.System);
        using var roots = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        _ = roots.Certificates;
        _ = k8s.KubernetesJson.Deserialize<k8s.Models.V1NodeList>("{}");
    }
}
