using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Operations.Workflows;

/// <summary>Mistakes in the general steps that a run would find late, or never. They prevent publishing.</summary>
internal sealed partial class RunbookChecks(JsonObject document, JsonObject step, ActivityDescriptor kind)
{
    public static bool Covers(Type activity) => activity.IsDefined(typeof(GeneralStepAttribute), inherit: true);

    public static IEnumerable<(JsonObject Step, string Reason)> Of(
        JsonObject document, IReadOnlyDictionary<string, ActivityDescriptor> kinds)
    {
        var steps = DefinitionNodes.All(document["root"]).ToList();
        var lists = steps.Prepend(document).Select(scope => scope["variables"]).Append(document["outputs"]);
        var declared = lists.SelectMany(list => TextsOf(list, "id").Concat(TextsOf(list, "name"))).ToHashSet();
        return
            from step in steps
            let kind = kinds.GetValueOrDefault($"{step["id"]}")
            where kind is not null && Covers(kind.ClrType)
            from reason in new RunbookChecks(document, step, kind).Faults(declared)
            select (step, reason);
    }

    private static JsonObject? ExpressionOf(JsonNode? input) => (input as JsonObject)?["expression"] as JsonObject;

    /// <summary>Null if the input is unset or computed.</summary>
    public static string? WrittenText(JsonNode? input)
    {
        var expression = ExpressionOf(input);
        return $"{expression?["type"]}" is "Literal" or "Object" ? $"{expression!["value"]}" : null;
    }

    public static IEnumerable<string> TextsOf(JsonNode? list, string field) =>
        (list as JsonArray ?? []).OfType<JsonObject>().Select(item => $"{item[field]}");

    public static bool NeedsLock(JsonObject step) => $"{step["type"]}" switch
    {
        "Masterplan.RunOperation" => Operation.Find(WrittenText(step["operation"]) ?? "") is not { Disrupts: false },
        "Masterplan.SetPoolSize" => true,
        _ => false,
    };

    [GeneratedRegex("""\\.|"(\\.|[^"\\\n])*"|'[^'\n]*'""")]
    public static partial Regex Quoted();

    private IEnumerable<string> Faults(HashSet<string> declared)
    {
        var ofKind = kind.Name switch
        {
            nameof(ForEachNode) => OfBody("node").Concat(OfLoop()).Concat(ReadingChecks.Of(step)),
            nameof(ForEachCluster) => OfBody("cluster"),
            nameof(SetPoolSize) when WrittenText(step["workers"]) is ['-', ..] => ["'Workers' must be 0 or more."],
            nameof(Activities.Workflows.Runbooks.RunCommand) => OfCommand(),
            nameof(ApplyObjects) when WrittenText(step["manifest"]) is { } text =>
                ManifestText.ReadContent(text, AliasBudget.OfNewText()).Faults,
            _ => [],
        };
        var ofInputs = step.SelectMany(member => OfInput(member.Key, member.Value));
        foreach (var fault in ofInputs.Concat(OfOutputs(declared)).Concat(ofKind))
            yield return fault;
    }

    private IEnumerable<string> OfInput(string name, JsonNode? value)
    {
        if ($"{ExpressionOf(value)?["value"]}".Length == 0)
            yield break;

        // A misspelt filter would select everything.
        if (kind.Inputs.FirstOrDefault(one => one.JsonName == name) is not { } input)
        {
            var known = string.Join(", ", kind.Inputs.Where(one => one.Category is null).Select(one => one.JsonName));
            yield return $"There is no input '{name}'. The step has: {known}.";
            yield break;
        }

        if (WrittenText(value) is not { } text)
            yield break;
        var isLiteral = DefinitionNodes.Literal(value) is not null;
        if (input.Options is string[] choices && isLiteral && !choices.Contains(text.Trim().ToLowerInvariant()))
        {
            var allowed = string.Join(", ", choices.Except([""]));
            yield return $"'{input.DisplayName}' is '{text}', but must be one of {allowed}.";
        }

        foreach (var fault in ReferenceChecks.Reference().Matches(text).Select(one => OfReference(one, input)).OfType<string>())
            yield return fault;
    }

    private string? OfReference(Match reference, InputDescriptor input)
    {
        if (InputReferences.UseOf(kind, input) == ReferenceUse.ByRuntime && StepValues.NamesSecret(reference.Value))
            return $"'{input.DisplayName}' appears in journals, so it cannot take a secret.";

        return ReferenceChecks.FaultOf(reference, document);
    }

    private IEnumerable<string> OfOutputs(HashSet<string> declared) =>
        from output in kind.Outputs
        let binding = (step[output.JsonName] as JsonObject)?["memoryReference"] as JsonObject
        let target = $"{binding?["id"]}"
        where target.Length > 0 && !declared.Contains(target)
        select $"The output '{output.DisplayName}' is bound to '{target}', which is no declared variable.";

    private IEnumerable<string> OfBody(string subject)
    {
        if (DefinitionNodes.All(step["body"]).All(inner => $"{inner["type"]}" is "Elsa.Flowchart" or "Elsa.Sequence"))
            yield return $"The body is empty. Put the steps for each {subject} into it.";
    }

    private IEnumerable<string> OfLoop()
    {
        foreach (var name in DefinitionNodes.All(step["body"]).Where(NeedsLock).Select(DefinitionNodes.NameOf))
            yield return $"The operation '{name}' would wait for this loop's lock. Use 'List nodes' and 'For Each'.";
    }

    private IEnumerable<string> OfCommand()
    {
        if (WrittenText(step["command"]) is not { } command)
            return [Activities.Workflows.Runbooks.RunCommand.MustBeWritten];

        return
            from quoted in Quoted().Matches(command)
            where quoted.Value.StartsWith('\'')
            from reference in ReferenceChecks.Reference().Matches(quoted.Value)
            select $"{reference} is in single quotes, where bash does not expand it. Use double quotes.";
    }
}
