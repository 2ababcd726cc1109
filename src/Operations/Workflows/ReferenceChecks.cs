using System.Text.RegularExpressions;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;

namespace Masterplan.Host.Elsa.Definitions;

/// <summary>Finds references such as ${input:NAME} that would not get their value.</summary>
internal static partial class ReferenceChecks
{
    private const string Response = "Elsa." + nameof(WriteHttpResponse);

    private static readonly string[] HttpSteps =
        ["Elsa." + nameof(SendHttpRequest), "Elsa." + nameof(FlowSendHttpRequest), Response];

    /// <summary>People see these inputs, so they take references to inputs and variables, but not to secrets.</summary>
    private static readonly (string Type, string Input)[] ShownInputs =
    [
        ("Elsa.Fault", "message"),
        ("Elsa.WriteLine", "text"),
        ("Masterplan.FailRun", "message"),
        ("Masterplan.Notify", "subject"),
        ("Masterplan.Notify", "message"),
        ("Masterplan.Notify", "cause"),
        ("Masterplan.WaitForApproval", "subject"),
        ("Masterplan.WaitForApproval", "plan"),
        ("Masterplan.RunOperation", "inputs"),
    ];

    public static bool IsShown(string type, string input) => ShownInputs.Contains((type, input));

    /// <summary>The inputs that a workflow's steps refer to.</summary>
    public static IEnumerable<string> NeededInputs(JsonObject document) =>
        from step in DefinitionNodes.All(document["root"])
        let type = $"{step["type"]}"
        where type.StartsWith("Masterplan.", StringComparison.Ordinal) || HttpSteps.Contains(type)
        from input in step
        from reference in ReferencesOf(input.Value)
        where reference.Groups["source"].Value == "input"
        select reference.Groups["name"].Value;

    /// <summary>For all but the general steps, in which such a mistake prevents publishing.</summary>
    public static IEnumerable<string> Warnings(JsonObject document, IActivityRegistry registry) =>
        from step in DefinitionNodes.All(document["root"])
        let type = $"{step["type"]}"
        where registry.Find(type) is not { } kind || !RunbookChecks.Covers(kind.ClrType)
        from input in step
        from reference in ReferencesOf(input.Value).DistinctBy(one => one.Value)
        let warning = WarningOf(reference, type, input.Key, document)
        where warning is not null
        select $"In the step '{DefinitionNodes.NameOf(step)}': {warning}";

    public static string? FaultOf(Match reference, JsonObject document)
    {
        if (ValueReference.Alone(reference.Value) is not { } found)
            return $"'{reference}' is misspelt. Write ${{secret:NAME}}, ${{input:NAME}} or ${{variable:NAME}}.";

        var isDeclared = RunbookChecks.TextsOf(document["inputs"], "name").Contains(found.Name);
        return found.Source == "input" && !isDeclared ? $"The workflow declares no input '{found.Name}'." : null;
    }

    /// <summary>It also finds near misses, but not the shell's ${input:-default}.</summary>
    [GeneratedRegex(
        @"\$\{(?<source>\s*(secret|input|variable)s?|(?-i:output)(?=:[\w -]+\.[\w .-]*\}))[:.](?<name>\s*\w[^}]*)\}",
        RegexOptions.IgnoreCase)]
    public static partial Regex Reference();

    private static MatchCollection ReferencesOf(JsonNode? input) => Reference().Matches(RunbookChecks.WrittenText(input) ?? "");

    private static string? WarningOf(Match reference, string type, string input, JsonObject document)
    {
        var found = ValueReference.Alone(reference.Value);
        var isShown = IsShown(type, input);
        return (type, found) switch
        {
            (Response, { IsSecret: true }) => $"{found} stays text, because no secret is sent to a caller.",
            _ when HttpSteps.Contains(type) => FaultOf(reference, document),

            // An operation's spec may name secrets.
            ("Masterplan.RunOperation", { IsSecret: true }) => null,
            (_, { IsSecret: true }) when isShown => $"{found} stays text, because people would see the secret.",
            _ when isShown => FaultOf(reference, document),
            (_, null) => null,
            _ => $"{found} stays text, because '{input}' takes no references. Use JavaScript or Liquid.",
        };
    }
}
