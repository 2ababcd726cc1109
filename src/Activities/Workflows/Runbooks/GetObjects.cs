using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Runbooks;

[Activity("Masterplan", "Actions", "Reads Kubernetes objects. The values of a Secret are left out.",
    DisplayName = "Get objects")]
public sealed class GetObjects : ObjectSelection, IPreviewed
{
    internal const int MostObjects = 20_000;
    internal const int MostMebibytes = 64;

    [Input(DisplayName = "Keep fields", Order = -4,
        Description = "Reduces each object to its name, its namespace and these fields, such as spec.nodeName, status.phase.")]
    public Input<string> KeepFields { get; set; } = new("");

    [Output(DisplayName = "Objects", IsSerializable = false, Description = "The matching objects.")]
    public Output<object> Objects { get; set; } = default!;

    [Output(DisplayName = "Names", Description = "Their names.")]
    public Output<List<string>> Names { get; set; } = default!;

    [Output(DisplayName = "Count", Description = "Their number.")]
    public Output<int> Count { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var values = new StepValues(scope.Context, scope.Cluster);
        var kept = new KeptFields(values.GetName(KeepFields, "Keep fields"));
        var (objects, names) = await CollectAsync(await ItemsAsync(scope), item => StepValues.Map(kept.Of(item), values.Hide)!);

        scope.Context.Set(Objects, (object)objects);
        scope.Context.Set(Names, names);
        scope.Context.Set(Count, names.Count);
        return Progress.Done;
    }

    /// <summary>Only one page is a tree at a time, because a tree needs ten times the memory of its text.</summary>
    internal static async Task<(JsonElement Objects, List<string> Names)> CollectAsync(
        IAsyncEnumerable<JsonObject> items, Func<JsonObject, JsonNode> show)
    {
        var names = new List<string>();
        using var text = new MemoryStream();
        await using var writer = new Utf8JsonWriter(text);
        writer.WriteStartArray();
        await foreach (var item in items)
        {
            names.Add(item.String("metadata.name"));
            show(WithoutSecretValues(item)).WriteTo(writer);
            await writer.FlushAsync();
            if (names.Count > MostObjects)
                throw new StepInputException($"More than {MostObjects} objects match. Narrow the selection.");
            if (text.Length > MostMebibytes << 20)
                throw new StepInputException($"The objects exceed {MostMebibytes} MiB. Set 'Keep fields', or narrow the selection.");
        }

        writer.WriteEndArray();
        await writer.FlushAsync();
        return (JsonElement.Parse(text.GetBuffer().AsSpan(0, (int)text.Length)), names);
    }

    private static JsonObject WithoutSecretValues(JsonObject item)
    {
        if (ManifestText.IsSecret(item))
        {
            // kubectl keeps a copy of the values in an annotation.
            item.Remove("data");
            item["metadata"]!.AsObject().Remove("annotations");
        }

        return item;
    }

    private async Task<IAsyncEnumerable<JsonObject>> ItemsAsync(ClusterScope scope)
    {
        if (scope.Preview is null
            && scope.FindService<ICannedObjects>() is { } canned
            && await canned.FindAsync(scope.Context, scope.Cluster) is { } objects)
            return objects.ToAsyncEnumerable();

        return ReadAsync(scope, await scope.AnyApiServerAsync()).Select(found => found.Live!);
    }
}

/// <summary>The objects that a user has chosen for 'Get objects' in a rehearsal.</summary>
internal interface ICannedObjects
{
    Task<List<JsonObject>?> FindAsync(ActivityExecutionContext context, string cluster);
}
