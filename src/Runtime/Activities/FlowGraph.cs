namespace Masterplan.Runtime.Activities;

/// <summary>Separates the connections of a flowchart into forward ones and those that close a loop.</summary>
internal sealed class FlowGraph
{
    private readonly ILookup<string, Connection> _outbound;
    private readonly Dictionary<string, List<Connection>> _inbound = [];
    private readonly HashSet<Connection> _forward = [];
    private readonly HashSet<Connection> _backward = [];
    private readonly string _start;

    public FlowGraph(string start, IEnumerable<Connection> connections)
    {
        _start = start;
        _outbound = connections.Distinct().ToLookup(connection => connection.Source);
        var seen = new HashSet<string> { start };
        var queue = new Queue<string>([start]);
        while (queue.TryDequeue(out var source))
            foreach (var connection in Outbound(source))
            {
                Sort(connection);
                if (seen.Add(connection.Target))
                    queue.Enqueue(connection.Target);
            }
    }

    public IEnumerable<Connection> Outbound(string activity) => _outbound[activity];

    public IReadOnlyList<Connection> ForwardInbound(string activity) => _inbound.GetValueOrDefault(activity) ?? [];

    public bool IsBackward(Connection connection) => _backward.Contains(connection);

    /// <summary>A connection may only return to an activity that lies on every path from the start to its source.</summary>
    public bool IsValidLoop(Connection connection) =>
        connection.Source == connection.Target || connection.Target == _start || !Reaches(_start, connection.Source, connection.Target);

    /// <summary>All activities from which forward connections lead to this one.</summary>
    public HashSet<string> Ancestors(string activity)
    {
        var found = new HashSet<string>();
        var queue = new Queue<string>([activity]);
        while (queue.TryDequeue(out var target))
            foreach (var connection in ForwardInbound(target))
                if (found.Add(connection.Source))
                    queue.Enqueue(connection.Source);
        return found;
    }

    private void Sort(Connection connection)
    {
        if (Reaches(connection.Target, connection.Source, avoiding: null))
        {
            _backward.Add(connection);
            return;
        }

        _forward.Add(connection);
        if (!_inbound.TryGetValue(connection.Target, out var inbound))
            _inbound[connection.Target] = inbound = [];
        inbound.Add(connection);
    }

    private bool Reaches(string from, string to, string? avoiding)
    {
        var seen = new HashSet<string> { from };
        var queue = new Queue<string>([from]);
        while (queue.TryDequeue(out var current))
        {
            if (current == to)
                return true;
            foreach (var connection in Outbound(current))
                if (_forward.Contains(connection) && connection.Target != avoiding && seen.Add(connection.Target))
                    queue.Enqueue(connection.Target);
        }

        return false;
    }
}

internal sealed record Connection(string Source, string SourcePort, string Target, string TargetPort)
{
    public override string ToString() => $"{Source}:{SourcePort}->{Target}:{TargetPort}";
}

internal sealed class FlowScope
{
    public Dictionary<string, int> ActivitiesVisitCount { get; set; } = [];

    public Dictionary<string, int> ConnectionVisitCount { get; set; } = [];

    public Dictionary<string, bool> ConnectionLastVisitFollowed { get; set; } = [];

    public int Visits(string activity) => ActivitiesVisitCount.GetValueOrDefault(activity);

    public int Visits(Connection connection) => ConnectionVisitCount.GetValueOrDefault(connection.ToString());

    public bool LastFollowed(Connection connection) => ConnectionLastVisitFollowed.GetValueOrDefault(connection.ToString());

    public void Visit(string activity) => ActivitiesVisitCount[activity] = Visits(activity) + 1;

    public int Visit(Connection connection, bool followed)
    {
        ConnectionLastVisitFollowed[connection.ToString()] = followed;
        return ConnectionVisitCount[connection.ToString()] = Visits(connection) + 1;
    }
}
