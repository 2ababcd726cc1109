using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;
using Masterplan.Host.Access;
using Masterplan.Host.Api;
using Masterplan.Host.Clusters.Nodes;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Status;
using Masterplan.Host.Pages.Clusters;

namespace Masterplan.Host.Pages.Nodes;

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

    /// <summary>Logs have a page of their own: they need an operator, and SSH to a node that may not answer.</summary>
    public static void MapNodePages(this IEndpointRouteBuilder app)
    {
        LivePage.Map(app, Path, context => Task.FromResult<LivePage?>(new(token => ReadAsync(context, token), _ => false)));
        app.MapGet(Path + "/logs", LogsAsync).Demand(AccessRole.Operator);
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

    private static async Task<IResult> LogsAsync(string name, string node, string? unit, HttpContext context)
    {
        if (await FindAsync(context, context.RequestAborted) is not var (_, _, units))
            return Message.NotFound();
        unit = string.IsNullOrEmpty(unit) ? null : unit;
        try
        {
            var (scope, planned) = await NodeEndpoints.FindAsync(name, node, context);
            return View.Of<NodeLogPage>(new LogView(units, unit, await new LogReader(scope, planned).ReadAsync(unit, null))).Answer();
        }
        catch (Exception exception) when (Observed.IsNoAnswer(exception, context.RequestAborted))
        {
            var status = exception is ConfigurationException ? StatusCodes.Status400BadRequest : StatusCodes.Status409Conflict;
            return View.Of<NodeLogPage>(new LogView(units, unit, new([], null, exception.Message))).Answer(status);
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
