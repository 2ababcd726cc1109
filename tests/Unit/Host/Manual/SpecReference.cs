using System.Reflection;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Host.Tests.Manual;

/// <summary>The schema has the names, types, defaults and descriptions. The properties have the rules for a change.</summary>
internal static class SpecReference
{
    private static readonly string[] Columns = ["field", "type", "default", "description", "on change"];

    public static Markdown Generate()
    {
        var fields = FieldsOf(JsonNode.Parse(ClusterSpecSchema.Generate())!, typeof(ClusterSpec), "");
        var page = new Markdown();
        page.Heading(2, "Top-level fields");
        page.Table(Columns, fields.Where(field => !field.IsSection).Select(Row));
        foreach (var section in fields.Where(field => field.IsSection))
        {
            page.Heading(2, section.Path);
            page.Paragraph(section.Description);
            page.Table(Columns, Leaves(section).Select(Row));
        }

        return page;
    }

    private static List<Field> FieldsOf(JsonNode schema, Type type, string prefix)
    {
        const BindingFlags anyCase = BindingFlags.Public | BindingFlags.Instance | BindingFlags.IgnoreCase;
        var properties = schema["properties"]!.AsObject();
        return [.. properties.Select(pair => new Field(prefix + pair.Key, pair.Value!, type.GetProperty(pair.Key, anyCase)!))];
    }

    private static IEnumerable<Field> Leaves(Field field)
    {
        if (!field.IsSection)
            return [field];
        var type = field.Property.PropertyType;
        var inner = field.Schema["items"] is { } item
            ? FieldsOf(item, type.GenericTypeArguments[0], $"{field.Path}[].")
            : FieldsOf(field.Schema, type, $"{field.Path}.");
        // A list of items has the rules for a change of any item.
        return field.Property.IsDefined(typeof(OnChangeAttribute)) ? inner.SelectMany(Leaves).Prepend(field) : inner.SelectMany(Leaves);
    }

    private static string[] Row(Field field)
    {
        var rules = field.Property.GetCustomAttribute<OnChangeAttribute>();
        var onChange = Markdown.Sentences(rules?.EffectText, WhoMayChange(rules?.ChangedBy), NotForPipelines(field.Property));
        return [Markdown.Code(field.Path), TypeOf(field.Schema), DefaultOf(field.Schema), field.Description, onChange];
    }

    private static string? NotForPipelines(MemberInfo property) => property.GetCustomAttribute<ForHostAdminsAttribute>() is { } rule
        ? $"Not for an admin of single clusters, because {rule.Why}."
        : null;

    private static string? WhoMayChange(ChangedBy? changedBy) => changedBy switch
    {
        ChangedBy.Admin => "**Admins only.**",
        ChangedBy.AdminToSwitchOff => "Only an admin may switch it off.",
        ChangedBy.AdminUnlessDefault => "**Admins only**, except for the default.",
        _ => null,
    };

    private static string TypeOf(JsonNode schema) => (string)schema["type"]! switch
    {
        "array" => $"list of {schema["items"]!["type"]}s",
        "object" => schema["additionalProperties"] is null ? "any mapping" : "map of strings",
        "boolean" => "Boolean",
        var simple => simple,
    };

    /// <summary>A digest would make the table unreadable. cluster-spec.yaml has them.</summary>
    private static string DefaultOf(JsonNode schema)
    {
        var value = schema["default"] switch
        {
            JsonArray items when items.OfType<JsonObject>().Any() => items.ToJsonString(),
            JsonArray items => $"[{string.Join(", ", items)}]",
            var other => other!.ToString().Split("@sha256:")[0],
        };
        return value is "" or "[]" or "{}" ? "empty" : Markdown.Code(value);
    }

    private sealed record Field(string Path, JsonNode Schema, PropertyInfo Property)
    {
        public bool IsSection => (Schema["items"] ?? Schema)["properties"] is not null;

        public string Description => (string)Schema["description"]!;
    }
}
