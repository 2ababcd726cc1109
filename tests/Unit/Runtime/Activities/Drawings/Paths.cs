namespace Masterplan.Runtime.Tests.Activities.Drawings;

/// <summary>The model's view of a drawing. Each term of the reference is a question of what can be reached without what.</summary>
internal sealed class Paths
{
    private readonly Drawing _drawing;
    private readonly ILookup<string, Line> _outgoing;
    private readonly HashSet<string> _reached;
    private readonly HashSet<Line> _back;
    private readonly Dictionary<string, (string Step, bool IsLoop)> _origins = [];

    public Paths(Drawing drawing)
    {
        _drawing = drawing;
        _outgoing = drawing.Lines.ToLookup(line => line.From);
        _reached = From(Start, _ => true);
        _back = [.. Lines.Where(line => IsOnEveryPath(line.To, line.From))];
    }

    private string Start => _drawing.Steps[0].Id;

    private IEnumerable<Line> Lines => _drawing.Lines.Where(line => _reached.Contains(line.From));

    public IEnumerable<Line> Outgoing(string step) => _outgoing[step];

    public List<Line> Incoming(string step) => [.. Lines.Where(line => line.To == step && !_back.Contains(line))];

    public bool EntersJoin(Line line) => !_back.Contains(line) && Incoming(line.To).Count > 1;

    /// <summary>Every loop has one entry, and no port returns to it twice. Every loop also ends.</summary>
    public bool HasMeaning() =>
        !HasCycle(line => !_back.Contains(line)) && !HasCycle(line => line.Port != "Again") && !Lines.Any(ReturnsTwice);

    public bool BeginsRound(string join, Line line)
    {
        if (!_origins.TryGetValue(join, out var origin))
            _origins[join] = origin = OriginOf(join);
        return line.To == origin.Step && !(origin.IsLoop && _back.Contains(line));
    }

    public bool LeadsTo(string join, Line line) => !BeginsRound(join, line)
        && From(line.To, next => !BeginsRound(join, next) && !IsReturn(next, join)).Contains(join) && !IsReturn(line, join);

    public bool LeadsAround(string join, Line line)
    {
        var ahead = From(line.To, _ => true);
        return ahead.Overlaps(From(join, _ => true)) || ahead.Any(step => _drawing[step].Kind is Kind.End or Kind.Break or Kind.FailRun);
    }

    private bool IsReturn(Line line, string step) => line.To == step && _back.Contains(line);

    private (string, bool) OriginOf(string join)
    {
        var before = _reached
            .Where(step => step != join && IsOnEveryPath(step, join))
            .OrderBy(step => From(Start, line => line.From != step).Count)
            .ToList();
        var split = before[^1];
        if (Incoming(join).TrueForAll(line => line.From == split))
            return (split, false);
        var loop = before.Find(entry => IsInLoop(split, entry) && !IsInLoop(join, entry) && FollowsExit(join, entry));
        return (loop ?? split, loop is not null);
    }

    private bool FollowsExit(string join, string entry) => Lines
        .Where(line => IsInLoop(line.From, entry) && _drawing[line.From].Kind != Kind.Fork)
        .Where(line => !Outgoing(line.From).Any(other => IsInLoop(other.To, entry) && (other.Port == line.Port || other.Port == "Done")))
        .Any(line => From(line.To, next => next.To != entry).Contains(join));

    private bool IsInLoop(string step, string entry) =>
        _back.Any(back => back.To == entry && From(step, line => line.To != entry).Contains(back.From));

    private bool IsOnEveryPath(string step, string goal) => step == Start || !From(Start, line => line.To != step).Contains(goal);

    private bool HasCycle(Func<Line, bool> counts) => Lines.Where(counts).Any(line => From(line.To, counts).Contains(line.From));

    private bool ReturnsTwice(Line first)
    {
        bool IsTaken(Line line) =>
            (line.From, line.Port) == (first.From, first.Port) || line.Port == "Done" || _drawing[line.From].Kind == Kind.Fork;

        var reached = From(first.From, line => IsTaken(line) && !_back.Contains(line));
        return _back.Where(line => IsTaken(line) && reached.Contains(line.From)).CountBy(line => line.To).Any(loop => loop.Value > 1);
    }

    private HashSet<string> From(string step, Func<Line, bool> isOpen)
    {
        HashSet<string> found = [step];
        var pending = new Stack<string>(found);
        while (pending.TryPop(out var next))
            foreach (var line in _outgoing[next])
                if (isOpen(line) && found.Add(line.To))
                    pending.Push(line.To);
        return found;
    }
}
