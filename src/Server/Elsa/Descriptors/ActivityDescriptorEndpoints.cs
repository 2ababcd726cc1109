using Masterplan.Activities.Clusters.Records;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Descriptors;

internal static class ActivityDescriptorEndpoints
{
    public static void MapActivityDescriptors(this IEndpointRouteBuilder api)
    {
        api.MapGet("/descriptors/activities", ListAsync);
        api.MapGet("/descriptors/activities/{typeName}/lists", InputLists.ReadAsync);
        api.MapGet("/descriptors/activities/{typeName}", FindAsync);
        api.MapPost("/descriptors/activities/{typeName}/options/{property}", OptionsAsync);
    }

    /// <summary>With <c>lists=own</c>, the inputs stay text fields, because the client shows <see cref="InputLists"/>.</summary>
    private static async Task<IResult> ListAsync(
        HttpRequest request, IActivityRegistry registry, ClusterRegistry clusters, CancellationToken token)
    {
        var live = request.Text("lists") == "own" ? null : await LiveAsync(clusters, token);
        var models = registry.Descriptors
            .OrderBy(descriptor => descriptor.TypeName, StringComparer.Ordinal)
            .Select(descriptor => live?.Describe(descriptor) ?? ActivityModel.Of(descriptor));
        return ElsaJson.List([.. models, MissingActivities.Descriptor()]);
    }

    private static async Task<IResult> FindAsync(string typeName, HttpRequest request, IActivityRegistry registry, ClusterRegistry clusters,
        CancellationToken cancellationToken)
    {
        var version = request.Number("version");
        return registry.Find(typeName) is { } descriptor && (version is null || version == descriptor.Version)
            ? ElsaJson.Json((await LiveAsync(clusters, cancellationToken)).Describe(descriptor))
            : Results.NotFound();
    }

    private static async Task<IResult> OptionsAsync(string typeName, string property, IActivityRegistry registry, ClusterRegistry clusters,
        CancellationToken cancellationToken) =>
        registry.Find(typeName) is { } descriptor && descriptor.Inputs.FirstOrDefault(input => input.Name == property) is { } input
            ? ElsaJson.Json(new JsonObject { ["items"] = (await LiveAsync(clusters, cancellationToken)).Specification(descriptor, input) })
            : Results.NotFound();

    private static async Task<LiveChoices> LiveAsync(ClusterRegistry clusters, CancellationToken cancellationToken) =>
        new(await clusters.ListAsync(cancellationToken));
}

internal static class DescriptorEndpoints
{
    private static readonly string[] ConverterTypes = ["sourceType", "destinationType"];

    public static void MapDescriptors(this IEndpointRouteBuilder api)
    {
        api.MapGet("/descriptors/variables", () => ElsaJson.Json(new { Items = VariableTypeDescriptors.All }));
        api.MapGet("/descriptors/storage-drivers", () => ElsaJson.Json(new { Items = Choices.StorageDrivers }));
        api.MapGet("/descriptors/expression-descriptors", () => ElsaJson.List(Choices.Expressions));
        api.MapGet("/descriptors/incident-strategies", () => ElsaJson.List(Choices.IncidentStrategies));
        api.MapGet("/descriptors/workflow-activation-strategies", () => ElsaJson.List(Choices.ActivationStrategies));
        api.MapGet("/descriptors/log-persistence-strategies", () => ElsaJson.List(Choices.LogPersistenceStrategies));
        api.MapGet("/descriptors/commit-strategies/workflows", () => ElsaJson.List(Choices.WorkflowCommitStrategies));
        api.MapGet("/descriptors/commit-strategies/activities", () => ElsaJson.List(Choices.ActivityCommitStrategies));
        api.MapGet("/descriptors/output-converters", OutputConverters);
    }

    private static IResult OutputConverters(HttpRequest request)
    {
        var missing = ConverterTypes.Where(name => request.Text(name) is null)
            .Select(name => $"The query parameter '{name}' is missing.").ToList();
        if (missing.Count > 0)
            throw new RequestRefusedException(
                new Dictionary<string, IReadOnlyList<string>> { [RequestRefusedException.General] = missing });
        return ElsaJson.List(Array.Empty<object>());
    }
}

internal static class VariableTypeDescriptors
{
    public static readonly object[] All =
    [
        Type("Object", "Primitives", "Any value."),
        Type("String", "Primitives", "Text."),
        Type("Boolean", "Primitives", "True or false."),
        Type("Int32", "Primitives", "A whole number of 32 bits."),
        Type("Long", "Primitives", "A whole number of 64 bits."),
        Type("Single", "Primitives", "A floating-point number of 32 bits."),
        Type("Double", "Primitives", "A floating-point number of 64 bits."),
        Type("Decimal", "Primitives", "An exact decimal number."),
        Type("Guid", "Primitives", "A globally unique identifier."),
        Type("DateTime", "Primitives", "A date with a time."),
        Type("DateTimeOffset", "Primitives", "A date with a time and its distance to UTC."),
        Type("TimeSpan", "Primitives", "A duration, as 00:05:00."),
        Type("StringDictionary", "Lookups", "Texts by name."),
        Type("ObjectDictionary", "Lookups", "Values by name."),
        Type("JSON", "Dynamic", "A JSON value whose members are read by name."),
        Type("JsonElement", "Dynamic", "A JSON value to read."),
        Type("JsonNode", "Dynamic", "A JSON value to read and write."),
        Type("JsonObject", "Dynamic", "A JSON object to read and write."),
        Type("ByteArray", "Data", "Bytes."),
    ];

    private static object Type(string name, string category, string description) =>
        new { TypeName = name, DisplayName = name, Category = category, Description = description };
}
