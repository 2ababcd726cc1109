using System.Text.RegularExpressions;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;

namespace Masterplan.Operations.Workflows;

/// <summary>Finds references such as ${input:NAME} that would not get their value.</summary>
internal static partial class ReferenceChecks
{
    private const string Response = "Elsa." + nameof(WriteHttpResponse);

    private static readonly string[] HttpRequests = ["Elsa." + nameof(SendHttpRequest), "Elsa." + nameof(FlowSendHttpRequest)];

    /// <summary>The inputs that a workflow's steps refer to.</summary>
    public static IEnumerable<string> NeededInputs(JsonObject document) =>
        from step in DefinitionNodes.All(document["root"])
        let type = $"{step["type"]}"
        where StepReach.TypeOf(step) is not null || HttpRequests.Contains(type) || type == Response
        from input in step
        from reference in ReferencesOf(input.Value)
        where reference.Groups["source"].Value == "input"
        select reference.Groups["name"].Value;

    /// <summary>For all but the general steps, in which such a mistake prevents publishing.</summary>
    public static IEnumerable<StepWarning> Warnings(JsonObject document, IActivityRegistry registry) =>
        from step in DefinitionNodes.All(document["root"])
        let kind = registry.Find($"{step["type"]}")
        where kind is not null && !RunbookChecks.Covers(kind.ClrType)
        from input in step
        from reference in ReferencesOf(input.Value).DistinctBy(one => one.Value)
        let warning = WarningOf(reference, kind, input.Key, step)
        where warning is not null
        select new StepWarning($"{step["id"]}", $"In the step '{DefinitionNodes.NameOf(step)}': {warning}");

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

    private static string? WarningOf(Match reference, ActivityDescriptor kind, string input, JsonObject step)
    {
        var found = ValueReference.Alone(reference.Value);
        var descriptor = kind.Inputs.FirstOrDefault(one => one.JsonName == input);
        var startsWorkflow = kind.Kind == ActivityKind.Trigger && DefinitionNodes.IsTrigger(step);
        var use = descriptor is null || startsWorkflow ? ReferenceUse.None : InputReferences.UseOf(kind, descriptor);
        if (use == ReferenceUse.None)
            return found is null ? null : $"{found} stays text, because '{input}' takes no references. Use JavaScript or Liquid.";

        if (found is not { IsSecret: true } || HttpRequests.Contains(kind.TypeName))
            return FaultOf(reference, step.Root.AsObject());

        // A spec may name secrets.
        if (kind.Name is "RunOperation" or "PlanCluster")
            return null;

        var reason = kind.TypeName == Response ? "no secret is sent to a caller" : "people would see the secret";
        return $"{found} stays text, because {reason}.";
    }
}
