using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>
/// Expands ${secret:NAME}, ${input:NAME} and ${variable:NAME} in the text of a definition.
/// The result of a reference or an expression is never expanded, because a caller may have chosen it.
/// </summary>
internal sealed partial class StepValues(ActivityExecutionContext context, string cluster)
{
    private const int LongestOutput = 16 * 1024;

    private readonly ClusterSecrets _secrets = context.GetRequiredService<ClusterSecrets>();

    private SecretMask Mask => field ??= _secrets.MaskOf(cluster);

    public static bool NamesSecret(string text) => text.Contains("${secret:", StringComparison.Ordinal);

    /// <summary>Adds the value to an environment, and returns the name of its variable.</summary>
    public static string Export(Dictionary<string, string> variables, string value)
    {
        var name = $"MASTERPLAN_VALUE_{variables.Count}";
        variables[name] = ForProgram(value);
        return name;
    }

    public static JsonNode? Map(JsonNode? node, Func<string, string> change) => node switch
    {
        JsonObject fields => new JsonObject(fields.ToDictionary(one => one.Key, one => Map(one.Value, change))),
        JsonArray items => new JsonArray([.. items.Select(item => Map(item, change))]),
        JsonValue value when value.TryGetValue(out string? text) => change(text),
        _ => node?.DeepClone(),
    };

    public string Expand(string text) => ValueReference.Replace(text, TextOf);

    public string TextOf(ValueReference reference) => ValueOf(reference).ToString();

    public JsonNode ValueOf(ValueReference reference) => reference.IsSecret ? Secret(reference.Name) : context.ValueOf(reference);

    public string Secret(string name)
    {
        var remedy = $"Store it with `masterplan secrets set {cluster} {name}`.";
        var secret = SecretReferences.IsName(name) ? _secrets.FindOwn(cluster, name) : null;
        return secret ?? throw new RunbookException($"Cluster '{cluster}' has no secret '{name}'. {remedy}");
    }

    /// <summary>For the arguments or the environment of a program.</summary>
    public List<string> Get(Input<List<string>> input)
    {
        var texts = (context.Get(input) ?? []).ConvertAll(text => text ?? "");
        return texts.ConvertAll(text => ForProgram(input.IsWritten() ? Expand(text) : text));
    }

    /// <summary>For a name or a selector. Journals show it, and an empty one would select too much.</summary>
    public string GetName(Input<string> input, string title)
    {
        var text = (context.Get(input) ?? "").Trim();
        if (input.IsWritten() && text.Length == 0)
            return "";
        if (input.IsWritten() && NamesSecret(text))
            throw new StepInputException($"'{title}' appears in journals, so it cannot take a secret.") { Input = title };

        var name = input.IsWritten() ? Expand(text).Trim() : text;
        if (name is "." or "..")
            throw new StepInputException($"The value of '{title}' has only dots, so it is no name.") { Input = title };

        return name.Length > 0 ? name : throw new StepInputException($"The value of '{title}' is empty.") { Input = title };
    }

    /// <summary>A value inside a condition must not end that condition.</summary>
    public string GetSelector(Input<string> input, string title)
    {
        var selector = GetName(input, title);
        foreach (var reference in ValueReference.In(input.IsWritten() ? context.Get(input) ?? "" : ""))
        {
            var before = reference.Before;
            var isInSet = before.LastIndexOf('(') > before.LastIndexOf(')');
            var isCompared = before.LastIndexOf('=') > before.LastIndexOf(',');
            if ((isInSet || isCompared) && TextOf(reference).Contains(isInSet ? ')' : ','))
                throw new StepInputException($"The value of {reference} would add a condition to '{title}'.") { Input = title };
        }

        return selector;
    }

    /// <summary>Reads entries such as NAME=value.</summary>
    public Dictionary<string, string> GetEnvironment(Input<List<string>> input)
    {
        var entries = Get(input);
        var faults =
            from entry in entries.Index()
            where !Assignment().IsMatch(entry.Item)
            select $"Write entry {entry.Index + 1} of 'Environment' as NAME=value.";
        StepInputException.ThrowIfAny([.. faults]);

        var variables = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["MASTERPLAN_CLUSTER"] = cluster,
            ["MASTERPLAN_RUN"] = CallingRun.Of(context),
        };
        foreach (var pair in entries.Select(entry => entry.Split('=', 2)))
            variables[pair[0]] = pair[1];

        return variables;
    }

    public string Hide(string text) => Mask.Hide(text);

    /// <summary>The end of a program's output, without secrets and control characters.</summary>
    public string Tail(string output)
    {
        var plain = Hide(Unprintable().Replace(Hide(output), "")).TrimEnd();
        return string.Concat(plain.EnumerateRunes().TakeLast(LongestOutput));
    }

    private static string ForProgram(string value) => value.Contains('\0')
        ? throw new StepInputException("A value has a zero byte, which no program can receive. Encode it as Base64.")
        : value;

    [GeneratedRegex(@"\A[A-Za-z_][A-Za-z0-9_]*=")]
    private static partial Regex Assignment();

    [GeneratedRegex(@"\x1B\[[0-9;?]*[A-Za-z]|[\p{Cc}-[\n\t]]")]
    private static partial Regex Unprintable();
}
