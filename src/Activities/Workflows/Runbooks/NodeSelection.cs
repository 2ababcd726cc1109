using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>A step that selects among the configured nodes. A node must match every filter.</summary>
[FlowNode(StepVerdict.Done, IMayFail.Port)]
[GeneralStep]
public abstract class NodeSelection : ClusterActivity, IMayFail
{
    /// <summary>A list arrives as its JSON.</summary>
    private static readonly char[] Separators = [.. ", \t\r\n[]\""];

    [Input(DisplayName = "Role", Order = -9, UIHint = InputUIHints.DropDown,
        Options = new[] { "", "worker", "master", "any" },
        Description = "worker, master or any. Empty selects workers, or the named nodes.")]
    public Input<string> Role { get; set; } = new("");

    [Input(DisplayName = "Pool", Order = -6, Description = "Only the workers of this pool.")]
    public Input<string> Pool { get; set; } = new("");

    [Input(DisplayName = "Label", Order = -5, Description = "A label selector, such as disk=ssd,zone!=a.")]
    public Input<string> Label { get; set; } = new("");

    [Input(DisplayName = "Names", Order = -4, Description = "Only these nodes, such as worker-1, worker-2.")]
    public Input<string> Names { get; set; } = new("");

    [Input(DisplayName = "Older than days", Order = -3, DefaultValue = 0,
        Description = "Only nodes whose machine is older, and the oldest first. 0 accepts any age.")]
    public Input<int> OlderThanDays { get; set; } = new(0);

    [Input(DisplayName = "Limit", Order = -2, DefaultValue = 0,
        Description = "At most this many nodes. 0 sets no limit.")]
    public Input<int> Limit { get; set; } = new(0);

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    private protected async Task<List<PlannedNode>> SelectAsync(ClusterScope scope)
    {
        var context = scope.Context;
        StepInputException.ThrowIfAny([.. Faults(context)]);

        var values = new StepValues(context, scope.Cluster);
        var eligible = await EligibleAsync(scope);
        var nodes = Candidates(scope, values.GetName(Names, "Names"))
            .IntersectBy(eligible.Select(node => node.Name), node => node.Name);
        if (values.GetName(Pool, "Pool") is { Length: > 0 } pool)
            nodes = nodes.Intersect(scope.Plan.WorkersOf(pool));
        if (values.GetSelector(Label, "Label") is { Length: > 0 } label)
            nodes = nodes.IntersectBy(await LabelledAsync(scope, label), node => node.Name);
        if (context.Get(OlderThanDays) > 0)
            nodes = await OldestAsync(scope, nodes, context.Get(OlderThanDays));
        if (context.Get(Limit) > 0)
            nodes = nodes.Take(context.Get(Limit));

        return [.. nodes];
    }

    /// <summary>The nodes among which the filters select.</summary>
    private protected virtual Task<IReadOnlyList<PlannedNode>> EligibleAsync(ClusterScope scope) => NodeSurvey.BuiltAsync(scope);

    private static async Task<IEnumerable<string>> LabelledAsync(ClusterScope scope, string selector)
    {
        var api = await scope.AnyApiServerAsync();
        var path = ApiPath.List<V1Node>().WithLabels(selector);
        var nodes = await api.ItemsAsync(path, scope.CancellationToken);
        return nodes.Select(node => $"{node["metadata"]!["name"]}");
    }

    private static async Task<IEnumerable<PlannedNode>> OldestAsync(
        ClusterScope scope, IEnumerable<PlannedNode> nodes, int days)
    {
        var now = scope.Clock.GetUtcNow();
        var held = await scope.HeldAsync();
        var instances = await scope.Cloud.Instances.ListAsync(null, scope.CancellationToken);
        return
            from node in nodes
            join entry in held on node.Name equals entry.Name
            join instance in instances on entry.ResourceId equals $"{instance.Id}"
            where (now - instance.CreatedAt)?.TotalDays > days
            orderby instance.CreatedAt
            select node;
    }

    private IEnumerable<PlannedNode> Candidates(ClusterScope scope, string text)
    {
        var role = RoleOf(scope.Context);
        if (text.Length == 0)
        {
            return role switch
            {
                "any" => scope.Plan.Workers.Concat(scope.Plan.Masters),
                "master" => scope.Plan.Masters,
                _ => scope.Plan.Workers,
            };
        }

        var names = text.Split(Separators, StringSplitOptions.RemoveEmptyEntries);
        var named = names.Select(scope.NodeNamed).ToList();
        var misfits = named.Where(node => role is not ("" or "any") && ClusterPlan.Word(node.Role) != role);
        StepInputException.ThrowIfAny([.. misfits.Select(node => $"'{node.Name}' is not a {role}.")]);
        return named;
    }

    private string RoleOf(ActivityExecutionContext context) =>
        (context.Get(Role) ?? "").Trim().ToLowerInvariant();

    private IEnumerable<string> Faults(ActivityExecutionContext context)
    {
        if (RoleOf(context) is not ("" or "worker" or "master" or "any"))
            yield return $"The role '{context.Get(Role)}' is not worker, master or any.";
        if (context.Get(OlderThanDays) < 0 || context.Get(Limit) < 0)
            yield return "'Older than days' and 'Limit' must not be negative.";
    }
}
