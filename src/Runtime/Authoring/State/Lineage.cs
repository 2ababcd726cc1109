using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring.State;

/// <summary>The first run of a chain of calls and events, and the number of links since then.</summary>
internal sealed record Lineage(string Origin, int Depth)
{
    public const string PartKey = "l";

    /// <summary>A workflow that pauses and then starts its successor is a schedule, not a recursion.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    public static Lineage Below(WorkflowExecutionContext parent, bool waits)
    {
        var isSuccessor = !waits && parent.Now - parent.Instance.CreatedAt >= Pause;
        return parent.Lineage with { Depth = isSuccessor ? 0 : parent.Lineage.Depth + 1 };
    }

    public NewInstance AddTo(NewInstance run) =>
        run with { Parts = new Dictionary<string, string>(run.Parts) { [PartKey] = RuntimeJson.Serialize(this) } };
}
