using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>The progress of 'For each node'. The batches have not begun.</summary>
internal sealed record NodeLoop(string[][] Batches)
{
    private static readonly JsonProperty<NodeLoop> Property = new("Loop");

    /// <summary>All selected nodes, in the order of their results.</summary>
    public string[] Nodes { get; init; } = [];

    /// <summary>The loop continues if the body fails for one of these nodes.</summary>
    public string[] MayFail { get; init; } = [];

    public bool OnlyReads { get; init; }

    public bool HasNewNodes { get; init; }

    public bool Drains { get; init; }

    /// <summary>The workflow took the disruption lock before the loop.</summary>
    public bool KeepsLock { get; init; }

    /// <summary>The nodes of the current batch that no turn has taken yet.</summary>
    public string[] Starting { get; init; } = [];

    /// <summary>The number of unfinished turns.</summary>
    public int Active { get; init; }

    public static NodeLoop? Of(ActivityExecutionContext context) => context.Get(Property);

    /// <summary>The first worker is alone, so that a bad change reaches no other. So is each master.</summary>
    public static string[][] Batch(IEnumerable<PlannedNode> nodes, int atOnce)
    {
        var names = nodes.ToLookup(node => node.Role, node => node.Name);
        var workers = names[NodeRole.Worker].ToList();
        return
        [
            .. workers.Take(1).Chunk(1),
            .. workers.Skip(1).Chunk(Math.Max(1, atOnce)),
            .. names[NodeRole.Master].Chunk(1),
        ];
    }

    public void Store(ActivityExecutionContext context) => context.Set(Property, this);
}
