using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Server.Elsa.Definitions.Files;

/// <summary>A place in a user's file. Reading a value of the wrong kind adds a fault with the path, and gives no value.</summary>
internal sealed class WrittenValue(JsonNode? node, string path, List<ConfigurationFault> faults)
{
    public JsonNode? Node => node;

    public WrittenValue this[string name] => new((node as JsonObject)?[name], $"{path}.{name}".TrimStart('.'), faults);

    public void Refuse(string reason) => faults.Add(new(path, reason));

    public WrittenValue Required()
    {
        if (node is null)
            Refuse("It is missing.");
        return this;
    }

    public List<string> Names()
    {
        if (node is not (null or JsonObject))
            Refuse("Expected fields, such as 'name: value'.");
        return [.. (node as JsonObject ?? []).Select(field => field.Key)];
    }

    public void Allow(params IReadOnlyList<string> names)
    {
        var known = names.Count == 0 ? "none" : string.Join(", ", names);
        foreach (var name in Names().Except(names))
            this[name].Refuse($"There is no such field here. Known: {known}.");
    }

    public List<WrittenValue> Items()
    {
        if (node is not (null or JsonArray))
            Refuse("Expected a list. Begin each item with '- '.");
        return [.. (node as JsonArray ?? []).Select((item, index) => new WrittenValue(item, $"{path}[{index}]", faults))];
    }

    /// <summary>YAML would turn yes into true, 010 into 8, and 1.30 into 1.3.</summary>
    public string? Text()
    {
        if (node?.GetValueKind() is null or JsonValueKind.String)
            return node?.ToString();

        Refuse("Expected a string. Put it in quotes.");
        return null;
    }

    public string? OneOf(params string[] choices)
    {
        var text = Text();
        if (text is not null && !choices.Contains(text))
            Refuse($"'{text}' is not one of {string.Join(", ", choices)}.");
        return text;
    }

    public int? Number(int least, int most)
    {
        if (int.TryParse($"{node}", CultureInfo.InvariantCulture, out var number) && number >= least && number <= most)
            return number;
        if (node is not null)
            Refuse($"Expected a whole number from {least} to {most}.");
        return null;
    }
}
