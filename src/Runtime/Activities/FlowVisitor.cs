using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities;

/// <summary>Moves the tokens of a flowchart, by the rules in docs/reference/flowcharts.md.</summary>
internal sealed class FlowVisitor(Flowchart flowchart, ActivityExecutionContext context, FlowState state, FlowGraph graph)
{
    /// <summary>The round of a token that has reached the origin of a join, until that step starts.</summary>
    private const int NextRound = -1;

    /// <summary>As in Elsa, steps that were queued before a race have had their turn by now.</summary>
    public void Enter(ActivityExecutionContext step)
    {
        var token = TokenOf(step);
        if (token.Fault is { } fault)
            throw new FaultException("Drawing", "Flowchart", "Definition", fault);
        if (!token.WonRace)
            return;
        Cancel(other => TokenOf(other).IsBefore(token, graph));
        state.Joins.RemoveAll(join => join.IsWaiting() && join.Token.IsBefore(token, graph));
        Settle();
    }

    public void Leave(ActivityExecutionContext step, IReadOnlyCollection<string> outcomes)
    {
        var token = TokenOf(step);
        state.Tokens.Remove(step.Id);
        var taken = graph.Outbound(token.Step).Where(connection => outcomes.Contains(connection.SourcePort)).ToList();
        foreach (var region in graph.Joins.Values)
            if (region.Steps.Contains(token.Step) && flowchart.Bypasses(taken, region, graph))
                RoundOf(token with { Step = region.Join }).IsBypassed = true;
        foreach (var connection in taken.Where(LeadsToJoin))
            Arrive(Move(token, connection), connection);

        // Steps start in the order of their connections. A join must see the tokens that have not started yet.
        var moves = taken.DistinctBy(connection => connection.Target).ToList();
        var starting = moves.Where(connection => !LeadsToJoin(connection)).Select(connection => Move(token, connection)).ToList();
        foreach (var connection in moves)
        {
            var next = Move(token, connection);
            if (!LeadsToJoin(connection))
                Start(next, connection);
            else if (RoundOf(next) is { Mode: not MergeMode.Race } join && IsReady(join, starting))
                Run(join);
        }

        Settle();
    }

    /// <summary>End cancels the other branches, but does not hide a join that can never run.</summary>
    public void End()
    {
        var stuck = InOrder().Where(IsStuck).ToList();
        Cancel(_ => true);
        foreach (var join in state.Joins.Except(stuck))
            join.Arrived.Clear();
        stuck.ForEach(Report);
    }

    private FlowToken TokenOf(ActivityExecutionContext step) => state.Tokens.GetValueOrDefault(step.Id) ?? new(step.Activity.Id, []);

    private IEnumerable<FlowToken> Tokens() =>
        context.Children.Select(TokenOf).Concat(state.Joins.Where(join => join.IsWaiting()).Select(join => join.Token));

    private bool LeadsToJoin(Connection connection) => graph.IsForward(connection) && graph.Joins.ContainsKey(connection.Target);

    private FlowToken Move(FlowToken token, Connection connection)
    {
        var rounds = token.Rounds.Where(round => graph.Joins[round.Key].Branches.Contains(connection)).ToDictionary();
        foreach (var region in RoundsBegunBy(connection))
            rounds[region.Join] = NextRound;
        return new(connection.Target, rounds);
    }

    /// <summary>Without a loop, everything is in round 0.</summary>
    private IEnumerable<JoinRegion> RoundsBegunBy(Connection connection) =>
        graph.Backward.Count == 0 ? [] : graph.Joins.Values.Where(region => region.BeginsRound(connection));

    private JoinRound RoundOf(FlowToken token)
    {
        var step = token.Step;
        var join = state.Joins.Find(join => join.Token.Step == step && join.Token.RoundOf(step) == token.RoundOf(step));
        if (join is null)
            state.Joins.Add(join = new() { Token = token });
        return join;
    }

    private void Arrive(FlowToken token, Connection connection)
    {
        var join = RoundOf(token);
        join.Token = token;
        join.Mode = MergeModes.Of(flowchart.Find(token.Step), context);
        join.Arrived.Add(connection.ToString());
    }

    private void Settle()
    {
        while (InOrder().FirstOrDefault(join => IsReady(join, [])) is { } ready)
            Run(ready);
        if (context.Children.Count == 0 && InOrder().FirstOrDefault(IsStuck) is { } stuck)
            Report(stuck);
        foreach (var join in state.Joins.FindAll(IsOver))
            state.Joins.Remove(join);
    }

    /// <summary>Races come last, so that the order of connections does not decide which steps they cancel.</summary>
    private IEnumerable<JoinRound> InOrder() => state.Joins
        .OrderBy(join => join.Mode == MergeMode.Race)
        .ThenBy(join => join.Token.Step, StringComparer.Ordinal)
        .ThenBy(join => join.Token.RoundOf(join.Token.Step));

    private bool IsReady(JoinRound join, List<FlowToken> starting)
    {
        if (!join.IsWaiting())
            return false;
        if (join.Mode is MergeMode.Race or MergeMode.Cascade)
            return true;
        return (join.IsBypassed || !Missing(join).Any()) && !Expects(join, Tokens().Concat(starting));
    }

    private bool IsStuck(JoinRound join) => join.IsWaiting() && Missing(join).Any() && !Expects(join, Tokens());

    private bool IsOver(JoinRound join) => !join.IsWaiting() && !Tokens().Any(token => token.IsBefore(join.Token, graph));

    private bool Expects(JoinRound join, IEnumerable<FlowToken> tokens)
    {
        var region = graph.Joins[join.Token.Step];
        return tokens
            .Where(token => token.IsBefore(join.Token, graph))
            .Any(token => state.WaysAhead(token, region, graph).Exists(connection => connection.Target == region.Join));
    }

    private IEnumerable<Connection> Missing(JoinRound join) =>
        graph.Joins[join.Token.Step].Inbound.Where(one => join.Mode == MergeMode.Merge && !join.Arrived.Contains(one.ToString()));

    private void Run(JoinRound join)
    {
        join.IsClosed = true;
        if (Missing(join).Any())
            return;
        var isRace = join.Mode == MergeMode.Race;
        if (isRace)
            Cancel(other => other is { Status: not ActivityStatus.Pending, HasStop: false } && TokenOf(other).IsBefore(join.Token, graph));
        Start(join.Token with { WonRace = isRace }, graph.Joins[join.Token.Step].Inbound[0]);
    }

    private void Report(JoinRound join)
    {
        join.IsClosed = true;
        var missing = Missing(join).ToList();
        Start(join.Token with { Fault = new FlowFaults(flowchart).OfStuckJoin(missing) }, missing[0]);
    }

    private void Start(FlowToken token, Connection by)
    {
        var goesBack = !graph.IsForward(by);
        if (goesBack && !graph.ClosesLoop(by))
            token = token with { Fault = new FlowFaults(flowchart).OfSecondEntry(by) };
        foreach (var region in RoundsBegunBy(by))
            token = token with { Rounds = new(token.Rounds) { [region.Join] = ++state.LastRound } };
        var step = flowchart.Schedule(context, token.Step, goesBack);
        if (token is not { Rounds.Count: 0, Fault: null, WonRace: false })
            state.Tokens[step.Id] = token;
    }

    private void Cancel(Func<ActivityExecutionContext, bool> isLoser)
    {
        foreach (var loser in context.OrderedChildren.Where(isLoser).ToList())
        {
            context.WorkflowExecutionContext.Cancel(loser);
            state.Tokens.Remove(loser.Id);
        }
    }
}
