using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>Knows which arguments common programs run as code.</summary>
internal static partial class CodeArguments
{
    private const string Shells = "(ba|da|a|k|mk|z)?sh";

    /// <summary>The language of the argument after these words. Wrappers such as sudo or timeout may come first.</summary>
    public static CodeKind KindAfter(IEnumerable<string> words)
    {
        var line = LineOf(words);
        if (BeforeScript().IsMatch(line))
            return Evaluating().IsMatch(line) ? CodeKind.Other : CodeKind.Shell;

        return BeforeProgram().IsMatch(line) || Evaluating().IsMatch(line) ? CodeKind.Other : CodeKind.None;
    }

    /// <summary>The language in which this command reads its standard input.</summary>
    public static CodeKind KindOfInput(IEnumerable<string> words) => ReadingCode().Match(LineOf(words)) switch
    {
        { Success: false } => CodeKind.None,
        var match => match.Groups["shell"].Success ? CodeKind.Shell : CodeKind.Other,
    };

    /// <summary>For a place without an encoding. Secrets pass, because no caller chooses them.</summary>
    public static void DemandPlain(ValueReference reference, string value)
    {
        if (reference.IsSecret || (Plain().IsMatch(value) && !(reference.IsAlone && value.Contains(' '))))
            return;

        throw new StepInputException($"The value of {reference} would run as code. "
            + "Pass it as an argument of its own or in the environment, and let the program read it there.");
    }

    private static string LineOf(IEnumerable<string> words) =>
        string.Concat(words.Select(word => $" {Blank().Replace(word.Trim('"', '\''), "_")}"));

    [GeneratedRegex($@"[ /]{Shells}( [-+]\w*[oO] \w+| [-+]\S*)* -[a-zA-Z]*c[a-zA-Z]*((?<=o) \w+)?( [-+]\w*[oO] \w+| [-+]\S*)*\z")]
    private static partial Regex BeforeScript();

    [GeneratedRegex(
        """
        [ /]( (python[\d.]*|fish|su|runuser|flock|psql)   (\ \S+(?<!\.py))*  \ (-[A-Za-z]?c|--command)
            | (perl|ruby|lua|Rscript)                     (\ -\S+)*          \ -[a-z]*[eE]
            | (node|nodejs|bun|deno)                      (\ -\S+)*          \ (-p?e|-p|--print|(--)?eval)
            | (mysql|mariadb|mongosh)                     (\ \S+)*           \ (-e|--execute|--eval)
            | (pwsh|powershell)                           (\ -\S+)*          \ -(?i:c|command)
            | php                                         (\ -\S+)*          \ -r
            | [gm]?awk                                    (\ -[vF]\ ?\S+)*
            )\z
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex BeforeProgram();

    /// <summary>These join their arguments, and have a shell evaluate the result.</summary>
    [GeneratedRegex(@"\A( (if|then|elif|else|while|until|do|!|\{|sudo|exec|timeout \w+|\w+=\S*))* (\S*/)?"
        + @"(eval|trap|ssh|watch|let|(declare|local|typeset) -\w*i\w*)( |\z)")]
    private static partial Regex Evaluating();

    [GeneratedRegex($@"[ /]((?<shell>{Shells})|python[\d.]*|perl|ruby|node|php)( -\S*)*\z|[ /]ssh( -\S+)* \S+\z")]
    private static partial Regex ReadingCode();

    [GeneratedRegex(@"\A[\w ./:@=+,-]*\z")]
    private static partial Regex Plain();

    [GeneratedRegex(@"\s")]
    private static partial Regex Blank();
}

internal enum CodeKind
{
    None,
    Shell,
    Other,
}
