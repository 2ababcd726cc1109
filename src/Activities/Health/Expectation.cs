using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health;

/// <summary>The answer that preflights, gates, soaks, goals and the doctor get: pass, wait or fail.</summary>
/// <param name="Problems">The conditions that are not true, and that the baseline does not excuse.</param>
/// <param name="Faults">The problems that are evidence of a fault, and not merely unknown.</param>
/// <param name="Lasting">The problems that have used up their tolerance.</param>
internal sealed record Expectation(List<Condition> Problems, List<Condition> Faults, List<Condition> Lasting)
{
    private const int MostNamed = 10;

    public bool Passes => Problems.Count == 0;

    public bool Fails => Lasting.Count > 0;

    /// <summary>The first of the problems that is a lost machine.</summary>
    public Cause.OfNode? Loss => Problems.Find(problem => problem.Loss is not null)?.Loss;

    /// <summary>A deleted or moved machine does not return, however long its problem is tolerated.</summary>
    public bool IsHopeless => Problems.Exists(problem => problem.Loss is { IsLasting: true });

    public bool Waits => !Passes && !Fails;

    /// <summary>A pure function. Without a baseline, every problem counts.</summary>
    public static Expectation Of(IEnumerable<Condition> conditions, Baseline? baseline, Tolerance tolerance)
    {
        var problems = conditions
            .Where(condition => !condition.IsTrue && baseline?.Excuses(condition, tolerance) != true)
            .ToList();

        var isNodeAway = tolerance.AwaitsNodes && problems.Exists(problem => problem.IsOfFailedNode);
        var faults = problems.FindAll(IsFault);
        var lasting = problems.FindAll(problem => tolerance.UsedBy(problem) >= LimitOf(problem));
        return new(problems, faults, lasting);

        // Waiting would not repair a test that does not work.
        bool IsFault(Condition problem) =>
            !isNodeAway && (problem.IsFalse || problem.IsUntestable || problem.Kind == ConditionKind.Check);

        TimeSpan LimitOf(Condition problem)
        {
            if (!IsFault(problem))
                return tolerance.ForUnknowns;

            var harmsRunningPods = Baseline.CutsOff(problem) && problem.Part != TrafficParts.Cni;
            return harmsRunningPods ? tolerance.ForCutOffs : tolerance.ForFaults;
        }
    }

    public static string Describe(List<Condition> problems, int most = MostNamed, bool withAdvice = false)
    {
        var texts = problems.Take(most).Select(problem => withAdvice ? problem.Text : problem.Cause);
        var named = string.Join(' ', texts);
        return problems.Count > most ? $"{named} There are {problems.Count} problems in all." : named;
    }
}

/// <summary>How long problems may still last.</summary>
internal sealed record Tolerance(TimeSpan ForFaults, TimeSpan ForUnknowns)
{
    public static Tolerance None { get; } = new(TimeSpan.Zero, TimeSpan.Zero);

    /// <summary>For a step whose own deadline ends the wait.</summary>
    public static Tolerance Endless { get; } = new(TimeSpan.MaxValue, TimeSpan.MaxValue);

    /// <summary>For faults that cut running pods off from the network.</summary>
    public TimeSpan ForCutOffs { get; init; } = ForFaults;

    public Suspicions Used { get; init; } = Suspicions.None;

    /// <summary>While a node is away, its absence may cause every other problem.</summary>
    public bool AwaitsNodes { get; init; }

    /// <summary>A part that was unknown in the baseline may stay so.</summary>
    public bool AcceptsOldGaps { get; init; }

    /// <summary>The changed nodes that have sent no traffic. Their old gaps are not accepted.</summary>
    public IReadOnlyList<string> Unproven { get; init; } = [];

    public TimeSpan UsedBy(Condition problem) => TimeSpan.FromSeconds(Used.Seconds.GetValueOrDefault(problem.Key));
}
