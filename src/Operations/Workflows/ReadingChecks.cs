using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Workflows;

/// <summary>Finds the obvious changes in a 'For each node' that only reads. They would reach all nodes at once.</summary>
internal static partial class ReadingChecks
{
    public static IEnumerable<string> Of(JsonObject loop)
    {
        // An expression may switch it on.
        var expression = (loop["onlyRead"] as JsonObject)?["expression"] as JsonObject;
        if ($"{expression?["value"]}".ToLowerInvariant() is "" or "false")
            return [];

        return DefinitionNodes.All(loop["body"]).Where(MayChange).Select(step => ReadingTurn.RefusalOf(DefinitionNodes.NameOf(step)));
    }

    private static bool MayChange(JsonObject step)
    {
        if (ClusterSteps.TypeOf(step) is not { } type)
            return ClusterSteps.StartsWorkflow(step);

        var command = RunbookChecks.Quoted().Replace(RunbookChecks.WrittenText(step["command"]) ?? "", "_");

        // A user's own activity is refused when it makes a change.
        return !ClusterActivity.IsOwn(type) && (!ReadingTurn.Allows(type) || Disruption().IsMatch(command));
    }

    [GeneratedRegex("""
        (^|[;&|]|\bthen\b) [ \t]* (sudo[ ]+)?
        (reboot|shutdown|poweroff|halt|systemctl[ ]+(-\S+[ ]+)*(stop|restart|kill|reboot|poweroff|halt)) ($|[\s;&])
        """, RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Disruption();
}
