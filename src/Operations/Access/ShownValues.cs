using Masterplan.Activities.Clusters.Specs;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Operations.Access;

/// <summary>What a caller may read of a value. Everybody but an admin gets it without the <see cref="HiddenValues"/>.</summary>
internal static class ShownValues
{
    public static bool ReadsEverything(this ClaimsPrincipal reader) => reader.IsAtLeast(AccessRole.Admin);

    public static string Shown(this ClaimsPrincipal reader, string text) => reader.ReadsEverything() ? text : HiddenValues.Hide(text);

    /// <summary>Leaves the node itself as it is.</summary>
    public static JsonObject Shown(this ClaimsPrincipal reader, JsonObject document)
    {
        if (reader.ReadsEverything())
            return document;

        var copy = document.DeepClone().AsObject();
        HiddenValues.Hide(copy);
        return copy;
    }

    /// <summary>Only the run's inputs change.</summary>
    public static WorkflowInstance Shown(this ClaimsPrincipal reader, WorkflowInstance run)
    {
        if (reader.ReadsEverything())
            return run;

        var input = JsonNode.Parse(RuntimeJson.Serialize(run.Input))!;
        if (!HiddenValues.Hide(input))
            return run;

        return run with { Input = RuntimeJson.Deserialize<Dictionary<string, object?>>(input.ToJsonString())! };
    }
}
