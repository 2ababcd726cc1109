using Masterplan.Activities.Health.Findings;

namespace Masterplan.Activities.Gates;

/// <summary>What a gate keeps between attempts. Its times exclude outages of the host.</summary>
internal sealed record GateState
{
    private const string Property = "Gate";

    public bool IsAtChecks { get; init; }

    public int Looks { get; init; }

    public TimeSpan ForJobs { get; init; }

    public TimeSpan? WaitingSince { get; init; }

    public TimeSpan? FailingSince { get; init; }

    public IReadOnlyList<Condition> Problems { get; init; } = [];

    public static GateState Of(ActivityExecutionContext context) =>
        context.GetProperty<string>(Property) is { } json ? JsonSerializer.Deserialize<GateState>(json)! : new();

    public void Store(ActivityExecutionContext context) => context.SetProperty(Property, JsonSerializer.Serialize(this));
}
