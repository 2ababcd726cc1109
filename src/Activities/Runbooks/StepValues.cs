using System.Text.RegularExpressions;
using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Runbooks;

/// <summary>
/// Expands ${secret:NAME}, ${input:NAME} and ${variable:NAME} in the text of a definition.
/// The result of a reference or an expression is never expanded, because a caller may have chosen it.
/// </summary>
internal sealed partial class StepValues(ActivityExecutionContext context, string cluster)
{
    private const int LongestOutput = 16 * 1024;

    private static readonly string[] TextFields =
        ["metadata", "selector", "data", "stringData", "env", "command", "args"];

    private readonly ClusterSecrets _secrets = context.GetRequiredService<ClusterSecrets>();

    /// <summary>It knows all secrets of the cluster, because an earlier step may have left one in a file.</summary>
    private SecretMask Mask => field ??= new(_secrets.OwnNames(cluster).SelectMany(LinesOf), "***");

    public static bool NamesSecret(string text) => text.Contains("${secret:", StringComparison.Ordinal);

    public static bool IsReference(string text) => text.Length > 0 && Reference().Match(text).Value == text;

    public static JsonNode? Map(JsonNode? node, Func<string, string> change) => node switch
    {
        JsonObject fields => new JsonObject(fields.ToDictionary(one => one.Key, one => Map(one.Value, change))),
        JsonArray items => new JsonArray([.. items.Select(item => Map(item, change))]),
        JsonValue value when value.TryGetValue(out string? text) => change(text),
        _ => node?.DeepClone(),
    };

    public string Expand(string text) => Expand(text, value => value);

    /// <summary>Each reference becomes the text that <paramref name="place"/> returns for its value.</summary>
    public string Expand(string text, Func<string, string> place) =>
        Reference().Replace(text, match => place(ValueOf(match.Groups[1].Value, match.Groups[2].Value)));

    /// <summary>A lone reference to a number or Boolean keeps its type, unless Kubernetes wants a string there.</summary>
    public JsonNode? ExpandManifest(JsonNode? node) => node switch
    {
        { Parent: JsonObject } when TextFields.Contains(node.GetPropertyName()) => Map(node, Expand),
        JsonObject fields => new JsonObject(fields.ToDictionary(one => one.Key, one => ExpandManifest(one.Value))),
        JsonArray items => new JsonArray([.. items.Select(ExpandManifest)]),
        _ => FindTyped($"{node}") ?? Map(node, Expand),
    };

    public string ExpandSecrets(string text) =>
        Reference().Replace(text, match => NamesSecret(match.Value) ? Expand(match.Value) : match.Value);

    public List<string> Get(Input<List<string>> input)
    {
        var texts = (context.Get(input) ?? []).ConvertAll(text => text ?? "");
        return input.IsWritten() ? texts.ConvertAll(Expand) : texts;
    }

    /// <summary>For a name or a selector. Journals show it, and an empty one would select too much.</summary>
    public string GetName(Input<string> input, string title)
    {
        var text = (context.Get(input) ?? "").Trim();
        if (input.IsWritten() && text.Length == 0)
            return "";
        if (input.IsWritten() && NamesSecret(text))
            throw new StepInputException($"'{title}' appears in journals, so it cannot take a secret.");

        var name = input.IsWritten() ? Expand(text).Trim() : text;
        return name.Length > 0 ? name : throw new StepInputException($"The value of '{title}' is empty.");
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
            ["MASTERPLAN_RUN"] = ClusterScope.RunOf(context),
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

    [GeneratedRegex(@"\$\{(secret|input|variable):(\w[\w .-]*)\}")]
    private static partial Regex Reference();

    [GeneratedRegex(@"\A[A-Za-z_][A-Za-z0-9_]*=")]
    private static partial Regex Assignment();

    [GeneratedRegex(@"\x1B\[[0-9;?]*[A-Za-z]|[\p{Cc}-[\n\t]]")]
    private static partial Regex Unprintable();

    private IEnumerable<string> LinesOf(string name)
    {
        var secret = _secrets.FindOwn(cluster, name) ?? "";
        return secret.Split('\n', StringSplitOptions.TrimEntries).Append(secret);
    }

    private string ValueOf(string source, string name)
    {
        if (source == "secret")
        {
            var remedy = $"Store it with `masterplan secrets set {cluster} {name}`.";
            var secret = SecretReferences.IsName(name) ? _secrets.FindOwn(cluster, name) : null;
            return secret ?? throw new RunbookException($"Cluster '{cluster}' has no secret '{name}'. {remedy}");
        }

        return Find(source, name)?.ToString()
            ?? throw new StepInputException($"The {source} '{name}' has no value in this run.");
    }

    private JsonNode? FindTyped(string text)
    {
        if (!IsReference(text) || NamesSecret(text))
            return null;

        var parts = Reference().Match(text).Groups;
        var value = Find(parts[1].Value, parts[2].Value);
        return value is JsonValue ? value : null;
    }

    /// <summary>After a wait, an Elsa server returns a variable as JSON, whatever its type was.</summary>
    private JsonNode? Find(string source, string name)
    {
        if (source == "variable")
            return JsonSerializer.SerializeToNode(context.GetVariable<object>(name));

        context.TryGetWorkflowInput<object>(name, out var value);
        return JsonSerializer.SerializeToNode(value);
    }
}
