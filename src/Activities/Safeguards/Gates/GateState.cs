using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Gates;

/// <summary>What a gate keeps between attempts. Its times exclude outages of the host.</summary>
internal sealed record GateState
{
    private static readonly JsonProperty<GateState> Property = new("Gate");

    /// <summary>The pods of a node on trial are suffering, and nothing on it is still starting.</summary>
    public static readonly TimeSpan ForTrial = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan ForNode = TimeSpan.FromMinutes(2);

    /// <summary>New add-ons have to pull their images.</summary>
    private static readonly TimeSpan ForCluster = TimeSpan.FromMinutes(5);

    public bool IsAtChecks { get; init; }

    public int Looks { get; init; }

    public TimeSpan ForJobs { get; init; }

    public TimeSpan? WaitingSince { get; init; }

    public TimeSpan? FailingSince { get; init; }

    public IReadOnlyList<Condition> Problems { get; init; } = [];

    public static GateState Of(ActivityExecutionContext context) => context.Get(Property) ?? new();

    public void Store(ActivityExecutionContext context) => context.Set(Property, this);

    /// <summary>Outside of a trial, only the step's deadline ends the wait for a part that cannot be read.</summary>
    public Tolerance Left(TimeSpan now, int toleranceSeconds, int nodes, bool isTrial)
    {
        var least = nodes == 0 ? ForCluster : ForNode;
        var forFaults = TimeSpan.FromSeconds(Math.Max(least.TotalSeconds, toleranceSeconds));
        var failing = now - (FailingSince ?? now);
        var waiting = now - (WaitingSince ?? now);

        return new(forFaults - failing, isTrial ? ForCluster - waiting : TimeSpan.MaxValue)
        {
            ForCutOffs = (isTrial ? ForTrial : forFaults) - failing,
            AwaitsNodes = true,
            AcceptsOldGaps = true,
        };
    }
}
