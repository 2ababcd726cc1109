using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>How a command or a Job has ended.</summary>
internal sealed record ProgramResult(int ExitCode, string Output)
{
    /// <summary>In a step's journal: the lines that `runs show` and the run's page print.</summary>
    public const string OutputKey = "Output";

    public const string Succeeded = "Succeeded";
    public const string Failed = "Failed";

    public const string Assumption = "The plan assumes that commands and Jobs exit with 0 and print nothing. "
        + "Other results may lead to other steps.";

    private const int QuotedLines = 5;
    private const int LongestQuote = 600;

    public static StepVerdict Verdict { get; } = new(Succeeded, Failed);

    /// <summary>Set if the program has no exit code of its own. It completes "The command …".</summary>
    public string? Interruption { get; init; }

    public static void CheckTimeout(TimeSpan timeout)
    {
        if (timeout.TotalSeconds < 1 || timeout.TotalDays > 7)
            throw new StepInputException($"The timeout {timeout} is not between one second and seven days.");
    }

    /// <summary>A simulated interruption stays, so that a mock hides no reboot or timeout.</summary>
    public async Task<ProgramResult> OrCannedAsync(ClusterScope scope, string? node = null)
    {
        if (Interruption is not null || scope.FindService<ICannedPrograms>() is not { } canned)
            return this;

        if (await canned.FindAsync(scope.Context, scope.Cluster, node) is not { } result)
            return this;

        return result with { Output = new StepValues(scope.Context, scope.Cluster).Tail(result.Output) };
    }

    public Progress Judge(string subject, bool acceptsAnyExitCode)
    {
        if (Interruption is null && (ExitCode == 0 || acceptsAnyExitCode))
            return Progress.Done;

        var failure = FailureOf(subject);
        return Progress.No(new(Failed, failure.Message) { Fault = failure, Warns = true });
    }

    private RunbookException FailureOf(string subject)
    {
        var how = Interruption ?? $"ended with exit code {ExitCode}";
        if (Output.Length == 0)
            return new($"{subject} {how}.");

        var lines = string.Join('\n', Output.Split('\n').TakeLast(QuotedLines));
        var quote = string.Concat(lines.EnumerateRunes().TakeLast(LongestQuote));
        return new($"{subject} {how}. Its output ends with: {quote}");
    }
}

/// <summary>The results that a user has chosen for the commands and Jobs of a rehearsal.</summary>
internal interface ICannedPrograms
{
    Task<ProgramResult?> FindAsync(ActivityExecutionContext context, string cluster, string? node);
}
