using System.Collections.Immutable;

namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>
/// The status is <c>passed</c>, <c>failed</c> or <c>skipped</c>. While a self-test lasts, it may also be
/// <c>running</c> or <c>waiting</c>. The runs are those of the stage's operations.
/// </summary>
internal sealed record StageResult(
    string Stage, string Status, double Seconds, string Message, IReadOnlyList<string> Runs)
{
    public const string Passed = "passed";
    public const string Failed = "failed";
    public const string Skipped = "skipped";
    public const string Running = "running";
    public const string Waiting = "waiting";

    public static StageResult Of(SelftestRecord test, string stage, DateTimeOffset now)
    {
        if (test.Omitted.TryGetValue(stage, out var reason))
            return new(stage, Skipped, 0, reason, []);

        var steps = test.Steps.FindAll(step => step.Stage == stage);
        if (steps.Count == 0)
            return new(stage, IsOver(test, stage) ? Skipped : Waiting, 0, WhyNotRun(test, stage), []);

        var (status, message) = Judge(test, stage, steps);
        var following = test.Steps.Skip(test.Steps.IndexOf(steps[^1]) + 1).FirstOrDefault();
        var end = steps[^1].EndedAt ?? following?.BeganAt ?? test.EndedAt ?? now;
        var seconds = Math.Round((end - steps[0].BeganAt).TotalSeconds, 1);
        return new(stage, status, seconds, message, [.. steps.Select(step => step.Run).OfType<string>()]);
    }

    /// <summary>The first of these stages that has neither passed, nor a reason to be left out.</summary>
    public static StageResult? FirstMissed(SelftestRecord test, IEnumerable<string> stages) => stages
        .Where(stage => !test.Omitted.ContainsKey(stage))
        .Select(stage => Of(test, stage, test.BeganAt))
        .FirstOrDefault(result => result.Status != Passed);

    private static (string Status, string Message) Judge(
        SelftestRecord test, string stage, ImmutableList<StepRecord> steps)
    {
        if (steps.Find(step => step.HasFailed) is { } failed)
            return (Failed, failed.Note);
        if (steps.TrueForAll(step => step.EndedAt is not null) && HasNoFurtherStep(test, stage))
            return (Passed, string.Join(' ', steps.Select(step => step.Note).Where(note => note.Length > 0)));

        return IsOver(test, stage) ? (Failed, "It was stopped before its end.") : (Running, "");
    }

    /// <summary>A cancel may come between two steps of a stage, which has then not passed.</summary>
    private static bool HasNoFurtherStep(SelftestRecord test, string stage)
    {
        if (Stages.Ending.Contains(stage) || test is { AreTestsOver: true, IsCancelled: false })
            return true;

        return test.Steps.FindLast(step => Stages.Tests.Contains(step.Stage))!.Stage != stage;
    }

    private static bool IsOver(SelftestRecord test, string stage) =>
        Stages.Ending.Contains(stage) ? test.EndedAt is not null : test.AreTestsOver;

    private static string WhyNotRun(SelftestRecord test, string stage)
    {
        if (!IsOver(test, stage))
            return "";
        if (Stages.Ending.Contains(stage))
            return "It did not run.";
        if (test.Steps.Find(step => step.HasFailed && Stages.Tests.Contains(step.Stage)) is { } failed)
            return $"The stage '{failed.Stage}' has failed.";

        return test.IsCancelled ? "The self-test was cancelled." : "The workflow has no step for it.";
    }
}
