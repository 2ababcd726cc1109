using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Definitions;

internal static class ArgumentReader
{
    public static List<Variable> Variables(JsonNode? node, string path, DefinitionScope scope)
    {
        var variables = new List<Variable>();
        foreach (var (json, itemPath) in Objects(node, path, scope))
        {
            var name = References.Text(json["name"]) ?? "";
            var id = References.Text(json["id"]) ?? name;
            if (name.Length == 0)
                scope.Fault($"{itemPath}.name", "The variable has no name.");
            if (variables.Exists(other => other.Id == id))
                scope.Fault($"{itemPath}.id", $"The variable id '{id}' is already used.");
            if (Type(json, "typeName", itemPath, scope) is { } type)
                variables.Add(new Variable(
                    name, InitialValue(json["value"], type, $"{itemPath}.value", scope), type)
                { Id = id, IsInMemory = IsInMemory(json) });
        }

        return variables;
    }

    public static List<ArgumentDefinition> Arguments(JsonNode? node, string path, DefinitionScope scope)
    {
        var arguments = new List<ArgumentDefinition>();
        foreach (var (json, itemPath) in Objects(node, path, scope))
        {
            var name = References.Text(json["name"]) ?? "";
            if (name.Length == 0)
                scope.Fault($"{itemPath}.name", "The name is missing.");
            if (arguments.Exists(other => other.Name == name))
                scope.Fault($"{itemPath}.name", $"The name '{name}' is already used.");
            if (Type(json, "type", itemPath, scope) is { } type)
                arguments.Add(new ArgumentDefinition(name, type, Values.Plain(json["defaultValue"])));
        }

        return arguments;
    }

    private static object? InitialValue(JsonNode? value, Type type, string path, DefinitionScope scope)
    {
        try
        {
            var isBlank = References.Text(value) is "" && type != typeof(string);
            return value is null || isBlank ? null : Default(value, type);
        }
        catch (FormatException e)
        {
            scope.Fault(path, e.Message);
            return null;
        }
    }

    /// <summary>The name may be short or assembly-qualified.</summary>
    private static bool IsInMemory(JsonObject json) =>
        (References.Text(json["storageDriverTypeName"]) ?? "").Split(',')[0].EndsWith("MemoryStorageDriver", StringComparison.Ordinal);

    private static object? Default(JsonNode value, Type type)
    {
        // Defaults are texts. For untyped variables, objects and arrays are parsed as JSON.
        if (type != typeof(object) || References.Text(value) is not { } text)
            return Values.To(value, type);
        return text.TrimStart().StartsWith('{') || text.TrimStart().StartsWith('[') ? Values.Parse(text) : text;
    }

    private static Type? Type(JsonObject json, string member, string path, DefinitionScope scope)
    {
        var name = References.Text(json[member]) ?? "Object";
        var type = VariableTypes.Find(name, References.IsTrue(json["isArray"]));
        if (type is null)
            scope.Fault($"{path}.{member}", $"The type '{name}' is unknown. Known: {string.Join(", ", VariableTypes.Names)}.");
        return type;
    }

    private static IEnumerable<(JsonObject Json, string Path)> Objects(JsonNode? node, string path, DefinitionScope scope)
    {
        if (node is not null and not JsonArray)
            scope.Fault(path, "This must be a list.");
        for (var i = 0; node is JsonArray list && i < list.Count; i++)
            if (list[i] is JsonObject json)
                yield return (json, $"{path}[{i}]");
            else
                scope.Fault($"{path}[{i}]", "This must be an object.");
    }
}

internal static class VariableTypes
{
    /// <summary>It also limits how deep lists are nested.</summary>
    private const int LongestName = 200;

    private static readonly Dictionary<string, Type> ByName = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Object"] = typeof(object),
        ["String"] = typeof(string),
        ["Boolean"] = typeof(bool),
        ["Byte"] = typeof(byte),
        ["Int16"] = typeof(short),
        ["Int32"] = typeof(int),
        ["Int64"] = typeof(long),
        ["Long"] = typeof(long),
        ["Single"] = typeof(float),
        ["Double"] = typeof(double),
        ["Decimal"] = typeof(decimal),
        ["Guid"] = typeof(Guid),
        ["DateTime"] = typeof(DateTime),
        ["DateTimeOffset"] = typeof(DateTimeOffset),
        ["DateOnly"] = typeof(DateOnly),
        ["TimeOnly"] = typeof(TimeOnly),
        ["TimeSpan"] = typeof(TimeSpan),
        ["Uri"] = typeof(Uri),
        ["StringDictionary"] = typeof(Dictionary<string, string>),
        ["ObjectDictionary"] = typeof(Dictionary<string, object?>),
        ["Dictionary<string, object>"] = typeof(Dictionary<string, object?>),
        ["ExpandoObject"] = typeof(object),
        ["JSON"] = typeof(object),
        ["JsonElement"] = typeof(JsonElement),
        ["JsonNode"] = typeof(JsonNode),
        ["JsonObject"] = typeof(JsonObject),
        ["JsonArray"] = typeof(JsonArray),
        ["ByteArray"] = typeof(byte[]),
    };

    public static IReadOnlyCollection<string> Names => ByName.Keys;

    public static Type? Find(string name, bool isArray)
    {
        if (name.Length > LongestName)
            return null;
        if (isArray)
            return Find(name, isArray: false) is { } item ? typeof(List<>).MakeGenericType(item) : null;
        if (name.EndsWith("[]", StringComparison.Ordinal))
            return Find(name[..^2], isArray: true);
        if (name.StartsWith("List<", StringComparison.Ordinal) && name.EndsWith('>'))
            return Find(name[5..^1], isArray: true);
        return ByName.GetValueOrDefault(name);
    }
}
