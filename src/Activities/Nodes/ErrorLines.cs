using System.Text.RegularExpressions;

namespace Masterplan.Activities.Nodes;

/// <summary>Picks the lines of a node's log that explain a failure. They are stored in the journal, so secrets are removed.</summary>
internal static class ErrorLines
{
    /// <summary>In a step's message, the lines of each log follow these words.</summary>
    public const string Heading = "Last errors of ";

    private const string Exited = "Main process exited";
    private const int MostLines = 3;
    private const int LongestLine = 400;
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.NonBacktracking;

    private static readonly Regex Error = new(
        @"^[EF]\d{4} |error|fatal|panic|fail|refus|denied|unknown|invalid|cannot|unable|no such|not found|expired|alert", Options);

    /// <summary>systemd writes these after every failure.</summary>
    private static readonly Regex Routine = new($"{Exited}|Failed with result|Scheduled restart job|^Failed to start ", Options);

    private static readonly Regex NamedSecret = new(
        """((?:password|passwd|secret|token|authorization|auth)\\?["']?(?:=|: ?)\\?["']?(?:Bearer |Basic )?|Bearer |Basic )[^\s"',]+""",
        Options);

    private static readonly Regex Login = new(@"://[^/\s]*@", Options);

    private static readonly Regex Query = new("""(://[^\s"'?]*\?)[^\s"']+""", Options);

    /// <summary>Keys and tokens are long runs of base64, in one of its two alphabets.</summary>
    private static readonly Regex Encoded = new("[a-z0-9+/]{43,}={0,2}|[a-z0-9_-]{60,}", Options);

    /// <summary>Empty if the log has no error. The last line of a program that has ended counts as one.</summary>
    internal static string Describe(string source, string node, string log, bool hasEnded)
    {
        var lines = log.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var errors = lines.Where((line, index) => !Routine.IsMatch(line) && (Error.IsMatch(line) || IsLastOfProgram(index)));
        var shown = errors.Select(Clean).Reverse().Distinct().Take(MostLines).Reverse().ToList();
        return shown.Count == 0 ? "" : $"{Heading}{source} on '{node}': {string.Join(" | ", shown)}";

        bool IsLastOfProgram(int index) =>
            index + 1 < lines.Length ? lines[index + 1].Contains(Exited, StringComparison.Ordinal) : hasEnded;
    }

    internal static string Clean(string line)
    {
        line = string.Concat(line.Select(letter => char.IsControl(letter) ? ' ' : letter));
        line = Login.Replace(line, "://***@");
        line = Query.Replace(line, "$1***");
        line = NamedSecret.Replace(line, "$1***");
        line = Encoded.Replace(line, "***");
        return line.Length > LongestLine ? $"{line[..LongestLine]}…" : line;
    }
}
