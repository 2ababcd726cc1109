using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Programs;

/// <summary>A program that is missing on a node, or that fails where it must work on any node. A missing one has no error.</summary>
internal sealed record ProgramFault(string Program, string? Error = null)
{
    /// <summary>The key of the lines in which scripts report a fault.</summary>
    public const string Key = "broken";

    private const int LongestError = 200;
    private const int TimedOut = 124;
    private const string TooSlow = "it did not end in time";

    /// <summary>The node may be merely busy.</summary>
    public bool IsTooSlow => Error == TooSlow;

    /// <summary>Reads "PROGRAM missing" or "PROGRAM EXIT-CODE OUTPUT".</summary>
    public static ProgramFault Parse(string line)
    {
        var words = line.Split(' ', 3);
        if (words.Length < 2 || !int.TryParse(words[1], CultureInfo.InvariantCulture, out var exitCode))
            return new(words[0]);

        return new(words[0], ErrorOf(exitCode, words.ElementAtOrDefault(2) ?? ""));
    }

    /// <summary>Shells and timeout use these exit codes for a program that they cannot start. sudo uses 1, and names itself.</summary>
    public static bool HasNotStarted(CommandResult result) =>
        result.ExitCode is 126 or 127
        || (result.ExitCode == 1 && result.Error.TrimEnd().EndsWith("timeout: command not found", StringComparison.Ordinal));

    /// <summary>For a command that has done nothing. sudo starts timeout, which starts the program.</summary>
    public static ProgramFault OfLaunch(string program, CommandResult result)
    {
        var error = result.Error.Trim().Split('\n')[^1];
        string[] launchers = error.Contains("failed to run command", StringComparison.Ordinal) ? [] : ["timeout", "sudo"];
        var culprit = launchers.FirstOrDefault(name => error.Contains($"{name}:", StringComparison.Ordinal)) ?? program;

        var isMissing = error.EndsWith("command not found", StringComparison.Ordinal)
            || (launchers.Length == 0 && result.ExitCode == 127);
        return new(culprit, isMissing ? null : ErrorOf(result.ExitCode, error));
    }

    /// <summary>A sentence that names the program and its error.</summary>
    public string Describe(string node) => Error is null
        ? $"The program {Program} is missing on '{node}'."
        : $"The program {Program} does not work on '{node}': {Error}.";

    /// <summary>For a step that needs the program. It is transient, because a person may restore the program.</summary>
    public NodeException ToException(string node) =>
        new(Describe(node), isTransient: true) { Cause = IsTooSlow ? null : new Cause.ProgramMissing(node) };

    /// <summary>Adds what Masterplan cannot do without the program.</summary>
    public string DescribeWithEffect(string node) => NodePrograms.Find(Program) is { } known
        ? $"{Describe(node)} Without it, {known.Effect}."
        : Describe(node);

    private static string ErrorOf(int exitCode, string output)
    {
        if (exitCode == TimedOut)
            return TooSlow;

        var printable = string.Concat(output.Where(letter => !char.IsControl(letter)).Take(LongestError));
        var text = printable.Trim().TrimEnd('.');
        return text.Length == 0
            ? $"it ended with exit code {exitCode}, and printed nothing"
            : $"it ended with exit code {exitCode}, and printed '{text}'";
    }
}
