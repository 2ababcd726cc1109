using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Monitoring.Nodes;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Server.Api;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.Pages.Clusters;

namespace Masterplan.Server.Pages.Nodes;

internal sealed record NodeView(ClusterStatus Cluster, ClusterNode Node, PlannedNode Planned, NodeDetail Detail, NodeUnits Units);

/// <summary>The units and static pods of a node that have a log.</summary>
internal sealed record NodeUnits(string Cluster, string Node, IReadOnlyList<string> Names)
{
    public string NodePath => ClusterPath.OfNode(Cluster, Node);
}

/// <summary>Without a unit, the log is the whole journal.</summary>
internal sealed record LogView(NodeUnits Units, string? Unit, LogPage Log);

internal static class NodePages
{
    private const string Path = "/clusters/{name}/nodes/{node}";
    private const int MostLines = 1_000;

    /// <summary>Logs have a page of their own: they need an operator, and SSH to a node that may not answer.</summary>
    public static void MapNodePages(this IEndpointRouteBuilder app)
    {
        LivePage.MapPolled(app, Path, AccessRole.Viewer, ReadAsync);
        LivePage.Map(app, Path + "/logs", context => Task.FromResult<LivePage?>(FollowLog(context)), AccessRole.Operator);
    }

    private static async Task<View?> ReadAsync(HttpContext context, CancellationToken cancellationToken)
    {
        if (await FindAsync(context, cancellationToken) is not var (plan, planned, units))
            return null;
        var cluster = await context.Service<ClusterWatch>().FindAsync(plan.Name, cancellationToken);
        if (cluster?.Nodes.FirstOrDefault(node => node.Name == planned.Name) is not { } node)
            return null;

        var detail = cluster.ApiServer is null
            ? NodeDetail.Unreachable
            : await NodeDetail.ReadAsync(context.RequestServices, plan, node.Name, cancellationToken);
        return View.Of<NodePage>(new NodeView(cluster, node, planned, detail, units));
    }

    /// <summary>Adds new lines to those that the page has, so that a busy log does not push away what a person is reading.</summary>
    private static LivePage FollowLog(HttpContext context)
    {
        var unit = context.Request.Text("unit");
        var log = new LogPage([], null, null);
        return new(FollowAsync, _ => false);

        async Task<View?> FollowAsync(CancellationToken cancellationToken)
        {
            if (await FindAsync(context, cancellationToken) is not var (_, _, units))
                return null;
            try
            {
                var (scope, planned) = await NodeEndpoints.FindAsync(units.Cluster, units.Node, context);
                var added = await new LogReader(scope, planned).ReadAsync(unit, log.Until);
                log = added with { Lines = [.. log.Lines.Concat(added.Lines).TakeLast(MostLines)] };
                return View.Of<NodeLogPage>(new LogView(units, unit, log));
            }
            catch (Exception exception) when (Observed.IsNoAnswer(exception, cancellationToken))
            {
                var status = exception is ConfigurationException ? StatusCodes.Status400BadRequest : StatusCodes.Status409Conflict;
                return View.Of<NodeLogPage>(new LogView(units, unit, log with { Notice = exception.Message })) with { Status = status };
            }
        }
    }

    private static async Task<(ClusterPlan, PlannedNode, NodeUnits)?> FindAsync(HttpContext context, CancellationToken cancellationToken)
    {
        var plan = await new OperationScope(context.RequestServices, RunInput.Of(context.Route("name")), cancellationToken).FindPlanAsync();
        if (plan?.FindNode(context.Route("node")) is not { } node)
            return null;
        var logs = new LogReader(new(context.RequestServices, "", plan, cancellationToken), node);
        return (plan, node, new(plan.Name, node.Name, [.. logs.Choices]));
    }
}
