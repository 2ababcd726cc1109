using System.ComponentModel;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Monitoring.Nodes;
using Masterplan.Operations.Monitoring.Support;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Json;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

internal sealed record SshRequest([property: Description("The command, for the audit log. Empty for a shell.")] string? Command = null);

/// <summary>The address is valid for 60 seconds.</summary>
internal sealed record NodeConsole(string Url);

internal static class NodeEndpoints
{
    public static void MapNodes(this RouteGroupBuilder cluster)
    {
        cluster.MapGet("/nodes/{node}/logs", LogsAsync).Demand(AccessRole.Operator)
            .Answers<LogPage>("The last lines of a unit or a static pod, without known secrets. Needs no API server.", 400, 404);
        cluster.MapPost("/nodes/{node}/ssh", LoginAsync).Audited(HeldCredentials.LogInToNode)
            .Answers<NodeLogin>("The private key, the way to a node and its host keys. Each request is recorded.", 400, 404);
        cluster.MapGet("/nodes/{node}/console", ConsoleAsync).Audited("Open a node's console")
            .Answers<NodeConsole>("A page of Exoscale that shows the node's screen. It is valid for 60 seconds.", 400, 404);
    }

    private static async Task<LogPage> LogsAsync(
        string name,
        [Description("The node's name.")] string node,
        [Description("A systemd unit or a static pod. Without it, the whole journal.")] string? unit,
        [Description("How far to look back, as 10m or 1h.")] string? since,
        [Description("The value 'until' of an earlier answer, for the lines after it.")] string? after,
        HttpContext context)
    {
        var (scope, planned) = await FindAsync(name, node, context);
        return await new LogReader(scope, planned).ReadAsync(unit, StartOf(since, after, scope.Clock.GetUnshiftedNow()));
    }

    private static DateTimeOffset? StartOf(string? since, string? after, DateTimeOffset now)
    {
        if (after is not null)
        {
            return DateTimeOffset.TryParse(after, CultureInfo.InvariantCulture, out var time) && time >= DateTimeOffset.UnixEpoch
                ? time
                : throw new ConfigurationException("The logs", "after", $"'{after}' is no time.");
        }

        if (since is null)
            return null;
        return DurationText.Parse(since) is { Ticks: > 0, TotalDays: <= 3650 } back
            ? now - back
            : throw new ConfigurationException("The logs", "since", $"'{since}' is no duration. Write it as 10m, 1h or 2d.");
    }

    private static async Task<NodeLogin> LoginAsync(
        string name, [Description("The node's name.")] string node, SshRequest request, HttpContext context)
    {
        var (scope, planned) = await FindAsync(name, node, context);
        var command = request.Command ?? "";
        var shown = new Redactor(scope.Service<KnownSecrets>().Of(name)).Clean(command);
        AuditTrail.Describe(SshAudit.Describe(planned.Name, shown));
        context.Response.Headers.CacheControl = "no-store";
        return await NodeLogin.OfAsync(scope, planned.Name, command);
    }

    private static async Task<NodeConsole> ConsoleAsync(string name, [Description("The node's name.")] string node, HttpContext context)
    {
        var (scope, planned) = await FindAsync(name, node, context);
        AuditTrail.Describe($"Open the console of {planned.Name}");
        var id = Guid.Parse((await scope.InstanceAsync(planned.Name)).ResourceId!);
        context.Response.Headers.CacheControl = "no-store";
        return new((await scope.Cloud.Instances.GetConsoleAsync(id, scope.CancellationToken)).AbsoluteUri);
    }

    /// <summary>The node's name may lack the cluster's.</summary>
    public static async Task<(ClusterScope, PlannedNode)> FindAsync(string cluster, string node, HttpContext context)
    {
        var (services, input, token) = (context.RequestServices, RunInput.Of(cluster), context.RequestAborted);
        var guards = services.GetRequiredService<ClusterChecks>();
        await guards.UsableAsync(input.Cluster, token);

        var scope = await new OperationScope(services, input, token).OfClusterAsync();
        return (scope, scope.NodeNamed(node));
    }
}
