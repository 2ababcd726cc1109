using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring.State;

/// <summary>
/// Which inputs and outputs are recorded. The setting of an input or output overrides its activity's, which overrides the workflow's.
/// </summary>
internal static class LogPersistence
{
    private const string Default = "default";

    public static bool KeepsInput(ActivityExecutionContext context, string name) => Keeps(context.ActivityNode, "inputs", name);

    public static bool KeepsOutput(ActivityNode step, string name) =>
        step.Descriptor.Outputs.All(output => output.IsSerializable || output.Name != name) && Keeps(step, "outputs", name);

    private static bool Keeps(ActivityNode step, string group, string name)
    {
        var workflow = step.Parent ?? step;
        while (workflow is { Activity: not Workflow, Parent: { } parent })
            workflow = parent;

        var own = Config(step.Activity);
        var setting = Strategy(Member(Member(own, group), name)) ?? Strategy(Member(own, Default))
            ?? Strategy(Member(Config(workflow.Activity), Default));
        return setting?.Contains("Exclude", StringComparison.Ordinal) != true;
    }

    private static JsonNode? Config(Activity activity) =>
        activity.CustomProperties.TryGetValue("logPersistenceConfig", out var config)
            || activity.CustomProperties.TryGetValue("logPersistenceMode", out config) ? JsonNode.Parse(Values.JsonOf(config)) : null;

    /// <summary>Studio writes some names in camel case and others in Pascal case.</summary>
    private static JsonNode? Member(JsonNode? node, string name) =>
        (node as JsonObject)?.FirstOrDefault(member => member.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;

    /// <summary>Null if the setting is inherited. Older definitions contain only the name of the strategy.</summary>
    private static string? Strategy(JsonNode? setting) =>
        (setting is JsonObject ? setting["strategyType"] : setting) is JsonValue value && value.TryGetValue<string>(out var name)
            && name.Length > 0 && !name.Contains("Inherit", StringComparison.Ordinal) ? name : null;
}
