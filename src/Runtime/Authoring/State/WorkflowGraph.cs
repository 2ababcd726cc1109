namespace Masterplan.Runtime.Authoring.State;

/// <summary>An executable definition version, shared by all its runs.</summary>
internal sealed class WorkflowGraph
{
    private readonly Dictionary<string, ActivityNode> _byNodeId = [];
    private readonly Dictionary<string, ActivityNode> _byId = [];
    private readonly Dictionary<Activity, ActivityNode> _byActivity = new(ReferenceEqualityComparer.Instance);

    public WorkflowGraph(ActivityNode root, bool recordsOutputs)
    {
        Root = root;
        RecordsOutputs = recordsOutputs;
        Add(root);
        HasCleanUp = Nodes.Any(node => node.Activity is ICleansUp);
    }

    public ActivityNode Root { get; }

    public Workflow Workflow => (Workflow)Root.Activity;

    /// <summary>True if an expression reads outputs of activities, so that they must be recorded.</summary>
    public bool RecordsOutputs { get; }

    /// <summary>References name these outputs. They are recorded in any case, but a large output beside them is not.</summary>
    public HashSet<(string NodeId, string Output)> ReferredOutputs => field ??=
    [
        .. from workflow in Nodes
           where workflow.Activity is Workflow
           from path in Below(workflow).SelectMany(OutputPath.In)
           from step in path.FindSteps(workflow)
           select (step.NodeId, path.FindOutput(step)?.Name ?? ""),
    ];

    public bool HasCleanUp { get; }

    public IEnumerable<ActivityNode> Nodes => _byNodeId.Values;

    public bool Records(string nodeId, string output) => RecordsOutputs || ReferredOutputs.Contains((nodeId, output));

    public ActivityNode? FindByNodeId(string nodeId) => _byNodeId.GetValueOrDefault(nodeId);

    public ActivityNode? FindById(string id) => _byId.GetValueOrDefault(id);

    public ActivityNode NodeOf(Activity activity) => _byActivity.TryGetValue(activity, out var node)
        ? node
        : throw new InvalidOperationException(
            $"Activity '{activity.Id}' ({activity.Type}) is not part of workflow '{Workflow.DefinitionId}', so it cannot be scheduled.");

    /// <summary>Outputs are recorded by activity id or, for activities of embedded workflows, by node id.</summary>
    public string KeyOf(Activity activity) =>
        _byId.TryGetValue(activity.Id, out var node) && node.Activity == activity ? activity.Id : activity.NodeId;

    /// <summary>Finds an activity by id or name in the same workflow.</summary>
    public static ActivityNode? FindBeside(ActivityNode workflow, string idOrName) =>
        Below(workflow).FirstOrDefault(node => node.Activity.Id == idOrName)
            ?? Below(workflow).FirstOrDefault(node => node.Activity.Name == idOrName);

    /// <summary>The workflow's activities, without those of embedded workflows.</summary>
    public IEnumerable<ActivityNode> OwnNodes => Below(Root).Prepend(Root);

    /// <summary>Does not descend into embedded workflows, and leaves out frames.</summary>
    public static IEnumerable<ActivityNode> Below(ActivityNode node) => node.Children
        .Where(child => child.Activity is not IFrame)
        .SelectMany(child => child.Activity is WorkflowDefinitionActivity ? [child] : Below(child).Prepend(child));

    private void Add(ActivityNode node)
    {
        _byNodeId[node.NodeId] = node;
        // Activities of an embedded workflow may have the same ids.
        _byId.TryAdd(node.Activity.Id, node);
        _byActivity[node.Activity] = node;
        foreach (var child in node.Children)
            Add(child);
    }
}
