namespace Masterplan.Runtime.Activities;

/// <summary>The progress of a flowchart, which is stored with its execution.</summary>
internal sealed class FlowState
{
    public int LastRound { get; set; }

    /// <summary>By the id of the step's execution. A token that has nothing but its step is left out.</summary>
    public Dictionary<string, FlowToken> Tokens { get; init; } = [];

    public List<JoinRound> Joins { get; init; } = [];

    /// <summary>The connections of a region that a token can still take. A join that has run stops it until the next round.</summary>
    public List<Connection> WaysAhead(FlowToken token, JoinRegion region, FlowGraph graph)
    {
        var closed = Joins
            .Where(join => join.IsClosed && token.IsBefore(join.Token, graph))
            .Select(join => graph.Joins[join.Token.Step])
            .ToList();
        List<Connection> ways;
        do
            ways = graph.Walk([token.Step], IsOpen);
        while (closed.RemoveAll(join => ways.Exists(join.BeginsRound)) > 0);
        return ways;

        bool IsOpen(Connection connection) =>
            region.Branches.Contains(connection) && !closed.Exists(join => join.Inbound.Contains(connection));
    }
}

/// <summary>The position of a branch. It has the round of each join ahead, because the rounds of a loop can overlap.</summary>
internal sealed record FlowToken(string Step, Dictionary<string, int> Rounds)
{
    /// <summary>The step has an incident with this message instead of running.</summary>
    public string? Fault { get; init; }

    public bool WonRace { get; init; }

    public int RoundOf(string join) => Rounds.GetValueOrDefault(join);

    public bool IsBefore(FlowToken join, FlowGraph graph) =>
        graph.Joins[join.Step].Steps.Contains(Step) && RoundOf(join.Step) == join.RoundOf(join.Step);
}

/// <summary>One round of a join.</summary>
internal sealed class JoinRound
{
    public required FlowToken Token { get; set; }

    public MergeMode Mode { get; set; }

    /// <summary>The incoming connections that were taken.</summary>
    public HashSet<string> Arrived { get; init; } = [];

    /// <summary>The join has run, and ignores further branches.</summary>
    public bool IsClosed { get; set; }

    /// <summary>A branch took a drawn way around the join.</summary>
    public bool IsBypassed { get; set; }

    public bool IsWaiting() => !IsClosed && Arrived.Count > 0;
}
