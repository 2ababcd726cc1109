using Masterplan.Runtime.Previews;

namespace Masterplan.Operations.Plans;

/// <summary>The step is null if the test has ended before it did. The plans then have the reason.</summary>
internal sealed record StepTestResult(string Cluster, TestedStep? Step, IReadOnlyList<RunPreview> Plans)
{
    private const string Remedy = "Test that step first, or bind the output to a variable and give that a test value.";

    public bool OnlyReads { get; init; }

    /// <summary>Why the step has failed, or why a run would stop at it.</summary>
    public string? Error
    {
        get
        {
            var ofPlans = Plans.SelectMany(plan => plan.Obstacles.Concat(plan.Unreached));
            var error = Step?.Error ?? string.Join('\n', ofPlans);
            if (error.Length == 0)
                return null;

            return Step?.MissingOutput is null ? error : $"{Lack} {Remedy}";
        }
    }

    /// <summary>Null for a step that was executed.</summary>
    public string? Plan
    {
        get
        {
            if (Step is null || Step.WasExecuted || (OnlyReads && !Plans.Any(HasWork)))
                return null;

            var concerned = Plans.Where(plan => HasWork(plan) || plan.Warnings.Count > 0).DefaultIfEmpty(Plans[0]);
            var lines = concerned.SelectMany(plan => PlanText.Lines(plan with { Obstacles = [], Unreached = [] }, isVerbose: false));
            return string.Join('\n', lines.Prepend("The test has changed nothing. This is the step's plan:"));
        }
    }

    public string? Warning
    {
        get
        {
            if (Step?.Waits == true)
                return "In a run, the step would now wait and try again.";

            return Step?.MissingOutput is not null && Error is null ? $"{Lack} {Remedy}" : null;
        }
    }

    private string Lack => $"The test lacks {Step?.MissingOutput}.";

    private static bool HasWork(RunPreview plan) => PlanText.Differs(plan) || plan.Effects.Count + plan.NotPreviewed.Count > 0;
}
