namespace Masterplan.Runtime.Activities;

/// <summary>The loops and joins of a flowchart, seen from one start. Steps that the start does not reach are left out.</summary>
internal sealed class FlowGraph
{
    private readonly ILookup<string, Connection> _outbound;
    private readonly ILookup<string, Connection> _inbound;
    private readonly HashSet<Connection> _forward = [];
    private readonly List<Connection> _backward = [];
    private readonly Func<string, bool> _isFork;

    /// <summary>For each step, the nearest other step that lies on every path to it.</summary>
    private readonly Dictionary<string, string> _dominators = [];

    /// <summary>A fork takes several of its ports at once.</summary>
    public FlowGraph(string start, IEnumerable<Connection> connections, Func<string, bool> isFork)
    {
        _isFork = isFork;
        _outbound = connections.Distinct().ToLookup(connection => connection.Source);
        var reached = Walk([start], _ => true);
        reached.ForEach(Classify);
        _inbound = reached.ToLookup(connection => connection.Target);
        Steps = Sort(start);
        foreach (var step in Steps.Skip(1))
            _dominators[step] = ForwardInbound(step).Select(connection => connection.Source).Aggregate(CommonDominator);
        foreach (var step in Steps.Where(step => ForwardInbound(step).Count > 1))
            Joins[step] = RegionOf(step);
    }

    /// <summary>Forward connections lead to later steps of this list.</summary>
    public IReadOnlyList<string> Steps { get; }

    /// <summary>The steps with several incoming forward connections, in the order of <see cref="Steps"/>.</summary>
    public OrderedDictionary<string, JoinRegion> Joins { get; } = [];

    public IReadOnlyList<Connection> Backward => _backward;

    public IEnumerable<Connection> Outbound(string step) => _outbound[step];

    public bool IsForward(Connection connection) => _forward.Contains(connection);

    /// <summary>A loop has one entry, so a connection may only return to a step that lies on every path to its source.</summary>
    public bool ClosesLoop(Connection connection) => !IsForward(connection) && Dominators(connection.Source).Contains(connection.Target);

    /// <summary>The connections that lead on from some steps, breadth first.</summary>
    public List<Connection> Walk(IEnumerable<string> steps, Func<Connection, bool> isOpen) =>
        Search(steps, step => _outbound[step].Where(isOpen), connection => connection.Target);

    private static List<Connection> Search(
        IEnumerable<string> steps, Func<string, IEnumerable<Connection>> next, Func<Connection, string> end)
    {
        var found = new List<Connection>();
        var seen = new HashSet<string>();
        var queue = new Queue<string>(steps.Where(seen.Add));
        while (queue.TryDequeue(out var step))
            foreach (var connection in next(step))
            {
                found.Add(connection);
                if (seen.Add(end(connection)))
                    queue.Enqueue(end(connection));
            }

        return found;
    }

    private void Classify(Connection connection)
    {
        var (source, _, target, _) = connection;
        if (source == target || Walk([target], IsForward).Exists(other => other.Target == source))
            _backward.Add(connection);
        else
            _forward.Add(connection);
    }

    private List<Connection> ForwardInbound(string step) => [.. _inbound[step].Where(IsForward)];

    private List<string> Sort(string start)
    {
        var missing = _forward.CountBy(connection => connection.Target).ToDictionary();
        List<string> sorted = [start];
        for (var i = 0; i < sorted.Count; i++)
            foreach (var connection in Outbound(sorted[i]).Where(IsForward))
                if (--missing[connection.Target] == 0)
                    sorted.Add(connection.Target);
        return sorted;
    }

    /// <summary>From the step itself to the start.</summary>
    private IEnumerable<string> Dominators(string step)
    {
        for (var current = step; current is not null; current = _dominators.GetValueOrDefault(current))
            yield return current;
    }

    private string CommonDominator(string one, string other) => Dominators(one).Intersect(Dominators(other)).First();

    /// <summary>The branches of a join begin where they split. If one of them ends a loop, they include that whole loop.</summary>
    private JoinRegion RegionOf(string join)
    {
        var inbound = ForwardInbound(join);
        var split = _dominators[join];
        var hasOneSource = inbound.TrueForAll(connection => connection.Source == split);
        foreach (var entry in hasOneSource ? [] : Dominators(split).Reverse())
        {
            var loop = LoopAt(entry);
            if (!loop.Exists(connection => connection.Source == split) || loop.Exists(connection => connection.Source == join))
                continue;
            var branches = WaysTo(inbound, entry).Union(loop).ToList();
            if (branches.Exists(connection => EndsLoop(connection, loop)))
                return new(join, entry, inbound, [.. branches]);
        }

        return new(join, split, inbound, [.. WaysTo(inbound, split)]);
    }

    /// <summary>Empty if no connection returns to the step.</summary>
    private List<Connection> LoopAt(string entry) => WaysTo([.. _inbound[entry].Where(ClosesLoop)], entry);

    private List<Connection> WaysTo(List<Connection> ends, string origin)
    {
        var sources = ends.Select(connection => connection.Source);
        return [.. ends, .. Search(sources, Before, connection => connection.Source)];

        IEnumerable<Connection> Before(string step) =>
            step == origin ? [] : _inbound[step].Where(connection => IsForward(connection) || ClosesLoop(connection));
    }

    /// <summary>False for a side branch, which leaves the loop while the loop continues. Done accompanies other outcomes.</summary>
    private bool EndsLoop(Connection connection, List<Connection> loop)
    {
        var staying = loop.Where(other => other.Source == connection.Source).Select(other => other.SourcePort).ToList();
        return staying.Count > 0 && !staying.Contains(connection.SourcePort) && !staying.Contains("Done") && !_isFork(connection.Source);
    }
}

internal sealed record Connection(string Source, string SourcePort, string Target, string TargetPort)
{
    public override string ToString() => $"{Source}:{SourcePort}->{Target}:{TargetPort}";
}

/// <summary>The branches of a join are all connections from its origin to it. The join runs at most once in a round.</summary>
internal sealed record JoinRegion(string Join, string Origin, List<Connection> Inbound, HashSet<Connection> Branches)
{
    /// <summary>The steps of the branches, without the join.</summary>
    public HashSet<string> Steps { get; } = [.. Branches.Select(connection => connection.Source)];

    public bool BeginsRound(Connection connection) => connection.Target == Origin && !Branches.Contains(connection);
}
