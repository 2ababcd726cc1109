namespace Masterplan.Runtime.Definitions;

/// <summary>Says that a step can start its workflow. Exports of early Elsa 3 spell the flag differently.</summary>
public static class TriggerFlag
{
    private const string Name = "canStartWorkflow";
    private const string EarlyName = "CanStartWorkflow";

    /// <summary>The spellings have Elsa's precedence.</summary>
    public static bool IsSet(JsonObject step)
    {
        var properties = step["customProperties"] as JsonObject;
        return References.IsTrue(properties?[Name] ?? step[Name] ?? properties?[EarlyName]);
    }

    /// <summary>Leaves only the spelling that Studio reads.</summary>
    public static void Normalize(JsonObject step)
    {
        var isSet = IsSet(step);
        if (step["customProperties"] is not JsonObject properties)
            step["customProperties"] = properties = [];
        step.Remove(Name);
        properties.Remove(EarlyName);
        properties[Name] = isSet;
    }
}
