using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Steering;

namespace Masterplan.Server.Elsa.Requests;

/// <summary>
/// Brings a changed workflow, channel, secret or pause to the buckets, before its request ends.
/// </summary>
internal static class HostChanges
{
    private const string NoCloud =
        "A workflow, channel, secret or schedule was changed by a command without access to the cloud.";

    public static RouteGroupBuilder MapHostChanges(this IEndpointRouteBuilder routes) =>
        routes.MapGroup("").AddEndpointFilter(CompareAsync);

    private static async ValueTask<object?> CompareAsync(
        EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var services = context.HttpContext.RequestServices;
        if (HttpMethods.IsGet(context.HttpContext.Request.Method))
            return await next(context);

        var before = await ReadAsync(services);
        var result = await next(context);
        var changed = (await ReadAsync(services)).Except(before);
        await Task.WhenAll(changed.Select(one => SettleAsync(services, one.Key)));
        return result;
    }

    private static async Task SettleAsync(IServiceProvider services, string cluster)
    {
        var token = CancellationToken.None;
        var records = ActivatorUtilities.CreateInstance<BucketRecords>(services);
        if (await HasCloudOfAsync(services, cluster))
            await records.SettleAsync(cluster, run: "", token);
        else
            await services.GetRequiredService<CopyFailures>().RecordAsync(cluster, NoCloud, token);
    }

    private static async Task<bool> HasCloudOfAsync(IServiceProvider services, string cluster)
    {
        if (services.GetService<IClouds>() is null)
            return false;

        try
        {
            var checks = services.GetRequiredService<ClusterChecks>();
            await checks.SameCloudAsync(cluster, CancellationToken.None);
            return true;
        }
        catch (ConfigurationException)
        {
            return false;
        }
    }

    private static async Task<Dictionary<string, string>> ReadAsync(IServiceProvider services)
    {
        var readings = new Dictionary<string, string>();
        var clusters = await services.GetRequiredService<ClusterRegistry>().ListAsync();
        foreach (var cluster in clusters.Where(row => row.HasBucket()).Select(row => row.Name))
        {
            var host = services.GetRequiredService<IHostRecords>();
            readings[cluster] = await host.ReadAsync(cluster, CancellationToken.None);
        }

        return readings;
    }
}
