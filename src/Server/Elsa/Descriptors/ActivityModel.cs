using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Descriptors;

internal static class ActivityModel
{
    public static JsonObject Of(ActivityDescriptor descriptor)
    {
        var sample = descriptor.Create();
        return new JsonObject
        {
            ["typeName"] = descriptor.TypeName,
            ["clrType"] = NameOf(descriptor.ClrType),
            ["namespace"] = descriptor.Namespace,
            ["name"] = descriptor.Name,
            ["version"] = descriptor.Version,
            ["category"] = Palette.CategoryOf(descriptor),
            ["displayName"] = descriptor.DisplayName,
            ["description"] = descriptor.Description ?? "",
            ["inputs"] = new JsonArray([.. descriptor.Inputs.Select(input => (JsonNode)Input(input, sample))]),
            ["outputs"] = new JsonArray([.. descriptor.Outputs.Select(output => (JsonNode)Output(output))]),
            ["kind"] = descriptor.Kind.ToString(),
            ["runAsynchronously"] = descriptor.RunAsynchronously,
            ["ports"] = new JsonArray([.. descriptor.Ports.Select(port => ElsaJson.Of(port))]),
            ["customProperties"] = Custom(descriptor),
            ["constructionProperties"] = Construction(descriptor, sample),
            ["isContainer"] = descriptor.IsContainer,
            ["isBrowsable"] = descriptor.IsBrowsable,
            ["isStart"] = descriptor.IsStart,
            ["isTerminal"] = descriptor.IsTerminal,
        };
    }

    private static JsonObject Input(InputDescriptor input, Activity sample)
    {
        var model = new JsonObject
        {
            ["isWrapped"] = input.IsWrapped,
            ["uiHint"] = input.UIHint,
            ["isReadOnly"] = input.IsReadOnly,
            ["isSensitive"] = input.IsSensitive,
            ["autoEvaluate"] = input.AutoEvaluate,
            ["uiSpecifications"] = InputEditors.Specification(input),
            ["name"] = input.Name,
            ["typeName"] = TypeAlias.Of(input.Type),
            ["displayName"] = input.DisplayName,
            ["description"] = input.Description ?? "",
            ["order"] = input.Order,
            ["isBrowsable"] = input.IsBrowsable,
            ["isSerializable"] = input.IsSerializable,
            ["isSynthetic"] = input.Property is null,
        };
        if (input.Category is { } category)
            model["category"] = category;
        if (input.DefaultSyntax is { } syntax)
            model["defaultSyntax"] = syntax;
        if (Default(input, sample) is { } value)
            model["defaultValue"] = JsonSerializer.SerializeToNode(value, value.GetType(), ElsaJson.Options);
        return model;
    }

    private static JsonObject Custom(ActivityDescriptor descriptor)
    {
        var properties = new JsonObject { ["Type"] = NameOf(descriptor.ClrType) };
        if (descriptor.Namespace == "Masterplan")
            (properties["Subject"], properties["Place"]) = (descriptor.Category, Palette.PlaceOf(descriptor));
        if (descriptor.IsResilient)
            (properties["Resilient"], properties["ResilienceCategory"]) = (true, "HTTP");
        if (descriptor.WorkflowDefinitionId is not null)
            (properties["RootType"], properties["WorkflowDefinitionId"], properties["WorkflowDefinitionVersionId"]) =
                ("WorkflowDefinitionActivity", descriptor.WorkflowDefinitionId, descriptor.WorkflowDefinitionVersionId);
        return properties;
    }

    /// <summary>The designer writes these values into a new activity.</summary>
    private static JsonObject Construction(ActivityDescriptor descriptor, Activity sample)
    {
        if (descriptor.WorkflowDefinitionId is not null)
        {
            return new()
            {
                ["WorkflowDefinitionId"] = descriptor.WorkflowDefinitionId,
                ["WorkflowDefinitionVersionId"] = descriptor.WorkflowDefinitionVersionId,
                ["Version"] = descriptor.Version,
            };
        }

        var values = new JsonObject();
        foreach (var input in descriptor.Inputs)
        {
            var value = OfNewStep(sample, input.Name);
            if (value is not null)
                values[input.Name] = Literal(input, value);
        }

        return values;
    }

    /// <summary>A step without the input means something else, here or on an Elsa server.</summary>
    private static object? OfNewStep(Activity sample, string input) => (sample, input) switch
    {
        (HttpEndpoint, nameof(HttpEndpoint.Authorize)) => true,
        (FlowJoin, nameof(FlowJoin.Mode)) => FlowJoinMode.WaitAllActive,
        (ScheduledTrigger, nameof(ScheduledTrigger.StartingDeadline)) => "1h",
        _ => null,
    };

    public static JsonObject Literal(InputDescriptor input, object value)
    {
        var literal = new JsonObject { ["type"] = "Literal", ["value"] = JsonSerializer.SerializeToNode(value, ElsaJson.Options) };
        return new() { ["typeName"] = TypeAlias.Of(input.Type), ["expression"] = literal };
    }

    private static object? Default(InputDescriptor input, Activity sample)
    {
        if (input.DefaultValue is { } value)
            return value;
        return input.Of(sample) is Input { Expression: { Type: "Literal", Value: { } literal } } ? literal : null;
    }

    private static JsonObject Output(OutputDescriptor output) => new()
    {
        ["name"] = output.Name,
        ["typeName"] = TypeAlias.Of(output.Type),
        ["displayName"] = output.DisplayName,
        ["description"] = output.Description ?? "",
        ["order"] = 0,
        ["isBrowsable"] = output.IsBrowsable,
        ["isSerializable"] = output.IsSerializable,
        ["isSynthetic"] = output.Property is null,
    };

    private static string NameOf(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";
}

internal static class TypeAlias
{
    private static readonly Dictionary<Type, string> Known = new()
    {
        [typeof(object)] = "Object",
        [typeof(long)] = "Long",
        [typeof(byte[])] = "ByteArray",
        [typeof(IDictionary<string, object>)] = "ObjectDictionary",
        [typeof(Dictionary<string, object>)] = "ObjectDictionary",
        [typeof(IDictionary<string, string>)] = "StringDictionary",
        [typeof(Dictionary<string, string>)] = "StringDictionary",
    };

    public static string Of(Type type)
    {
        var plain = Nullable.GetUnderlyingType(type) ?? type;
        if (Known.TryGetValue(plain, out var alias))
            return alias;
        return ItemOf(plain) is { } item ? $"List<{Of(item)}>" : plain.Name.Split('`')[0];
    }

    private static Type? ItemOf(Type type)
    {
        if (type.IsArray)
            return type.GetElementType();
        var isList = type.IsGenericType && type.GetGenericArguments().Length == 1
            && typeof(System.Collections.IEnumerable).IsAssignableFrom(type);
        return isList ? type.GetGenericArguments()[0] : null;
    }
}
