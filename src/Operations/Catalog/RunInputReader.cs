using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Catalog;

internal static class RunInputReader
{
    private const string Subject = "The request";

    /// <summary>Runs pass it to their child runs; requests do not.</summary>
    private const string PartOf = "Run";

    public static IEnumerable<JsonObject> Offered(JsonArray? declared) =>
        (declared ?? []).OfType<JsonObject>().Where(input => (string?)input["name"] != PartOf);

    /// <summary>The inputs of a request for an operation.</summary>
    public static IEnumerable<JsonObject> OfOperation(JsonArray? declared)
    {
        var consent = new JsonObject
        {
            ["name"] = Answer.AcceptLosses.Name,
            ["type"] = "Boolean",
            ["description"] = Answer.AcceptLosses.Description,
        };
        return Offered(declared).UnionBy([consent], input => (string?)input["name"], StringComparer.OrdinalIgnoreCase);
    }

    public static IEnumerable<string> Required(Operation operation) =>
        operation.Inputs.Where(input => input.IsRequired).Select(input => input.Name).Prepend(RunInput.ClusterName);

    /// <summary>For a request that names its cluster elsewhere than in its body.</summary>
    public static RunInput Read(Operation operation, JsonArray? declared, JsonObject inputs, string cluster)
    {
        var others = Members(inputs).Where(member => !member.Key.Equals(RunInput.ClusterName, StringComparison.OrdinalIgnoreCase));
        var content = new JsonObject(others.Select(member => KeyValuePair.Create(member.Key, member.Value?.DeepClone())))
        {
            [RunInput.ClusterName] = cluster,
        };
        var input = Read(operation, declared, content);
        foreach (var nodes in operation.Inputs.Where(one => one.NamesNodes && input.Text(one).Length > 0))
            input.Values[nodes.Name] = NodeNames.InFull(cluster, input.Text(nodes));

        return input;
    }

    public static RunInput Read(Operation operation, JsonArray? declared, object? content)
    {
        var types = OfOperation(declared)
            .ToDictionary(input => (string)input["name"]!, input => (string?)input["type"] ?? "Object", StringComparer.OrdinalIgnoreCase);
        var names = types.Keys.ToDictionary(name => name, StringComparer.OrdinalIgnoreCase);
        var faults = new List<ConfigurationFault>();
        var values = new Dictionary<string, object?>(StringComparer.Ordinal);
        foreach (var (member, value) in Members(content))
        {
            var later = operation.Inputs.FirstOrDefault(input => input.IsLater && names.Comparer.Equals(input.Name, member));
            if (later is not null && !names.ContainsKey(later.Name))
            {
                if (later.Matters(value))
                    faults.Add(later.LackedBy(operation));
            }
            else if (!names.TryGetValue(member, out var name))
                faults.Add(new(member,
                    $"There is no such input; '{operation.Id}' has {string.Join(", ", names.Keys.Select(Path))}."));
            else if (value is null)
                continue; // Null counts as not given.
            else if (IsEmpty(operation, name, value))
                faults.Add(new(Path(name), "It is empty. Give it a value."));
            else if (TryConvert(types[name], value, out var converted))
                values[name] = converted;
            else
                faults.Add(new(Path(name), $"{value.ToJsonString()} is not {Expected(types[name])}."));
        }

        faults.AddRange(Required(operation).Where(name => !values.ContainsKey(name) && faults.TrueForAll(fault => fault.Path != Path(name)))
            .Select(name => new ConfigurationFault(Path(name), "It is missing.")));
        return faults.Count == 0 ? new RunInput(values) : throw new ConfigurationException(Subject, faults);
    }

    /// <summary>An empty selection must not count as one that was left out, whose default may be "all".</summary>
    private static bool IsEmpty(Operation operation, string name, JsonNode value)
    {
        var input = operation.Inputs.FirstOrDefault(input => input.Name == name);
        var selects = input is { Kind: InputKind.Names } or { NamesNodes: true } || Required(operation).Contains(name);
        return selects && value.ToString().Split(',').All(string.IsNullOrWhiteSpace);
    }

    private static string Expected(string type) => type switch { "Int32" => "a whole number", "Boolean" => "true or false", _ => "text" };

    public static string Path(string input) => JsonNamingPolicy.CamelCase.ConvertName(input);

    private static IEnumerable<KeyValuePair<string, JsonNode?>> Members(object? content) => content switch
    {
        null => [],
        JsonObject json => Members(json),
        IReadOnlyDictionary<string, string> form =>
            form.Select(pair => KeyValuePair.Create(pair.Key, (JsonNode?)JsonValue.Create(pair.Value))),
        _ => throw new ConfigurationException(Subject, "",
            "Its body is not a JSON object. Send Content-Type: application/json and, as an example, {\"cluster\": \"demo\"}."),
    };

    /// <summary>The parser accepts a repeated name, which throws when the object is first read.</summary>
    private static KeyValuePair<string, JsonNode?>[] Members(JsonObject json)
    {
        try
        {
            return [.. json];
        }
        catch (ArgumentException)
        {
            throw new ConfigurationException(Subject, "", "Its body names an input twice. Remove one of them.");
        }
    }

    /// <summary>An object for a text input stays JSON, which is YAML too.</summary>
    private static bool TryConvert(string type, JsonNode value, out object? converted)
    {
        converted = value switch
        {
            JsonValue scalar when type == "Boolean" => bool.TryParse(scalar.ToString(), out var flag) ? flag : null,
            JsonValue scalar when type == "Int32" =>
                scalar.TryGetValue<int>(out var number) || int.TryParse(scalar.ToString(), out number) ? number : null,
            JsonValue scalar => scalar.GetValueKind() == JsonValueKind.String ? scalar.ToString() : null,
            JsonObject when type is not ("Int32" or "Boolean") => value.ToJsonString(),
            _ => null,
        };
        return converted is not null;
    }
}
