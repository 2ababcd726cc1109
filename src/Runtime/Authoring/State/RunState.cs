using System.Text.Json.Serialization;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring.State;

internal sealed class ContextState
{
    public required string Id { get; init; }

    public string? ParentId { get; init; }

    public required string NodeId { get; init; }

    public long Sequence { get; set; }

    public ActivityStatus Status { get; set; }

    /// <summary>The owner's method that is called on completion.</summary>
    public string? CompletionCallback { get; init; }

    public Dictionary<string, object?>? Input { get; init; }

    public Dictionary<string, object?>? Properties { get; set; }

    public DateTimeOffset? StartedAt { get; set; }

    public int ExecutionCount { get; set; }

    /// <summary>Retries by users after incidents.</summary>
    public int Retries { get; set; }

    /// <summary>The step, or a run that it waits for, has had an incident. No other branch may cancel it, even during a retry.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStop { get; set; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public CleanUpPhase CleanUp { get; set; }

    /// <summary>The execution is no child of its parent any more. It stays for its own clean-up, or as the scope of one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDetached { get; set; }
}

/// <summary>Holds JSON, so that a value is the same before and after it is stored.</summary>
internal sealed class VariableBlock(string contextId, Variable variable)
{
    public Variable Variable { get; } = variable;

    public string Key { get; } = PartKeys.Variable(contextId, variable.Id);

    public string Json { get; private set; } = "null";

    public object? Get()
    {
        var value = RuntimeJson.Deserialize<object>(Json);
        return value is null || Variable.Type == typeof(object) ? value : Values.To(value, Variable.Type);
    }

    /// <summary>Returns true if the value has changed.</summary>
    public bool Set(object? value)
    {
        var json = Values.JsonOf(value is null || Variable.Type == typeof(object) ? value : Values.To(value, Variable.Type));
        if (json == Json)
            return false;
        Json = json;
        return true;
    }

    public void Restore(string json) => Json = json;
}

/// <summary>A run's state is stored in parts, so that a checkpoint writes only what changed.</summary>
internal static class PartKeys
{
    public const string Input = "i";
    public const string Output = "o";
    public const string Properties = "p";
    public const string Outputs = "r";
    public const string FirstAnswer = "a";
    public const string LaterAnswer = "al";
    public const string HandledFailure = "h";
    public const string ContextPrefix = "c|";
    public const string VariablePrefix = "v|";
    public const string TagPrefix = "t|";

    public static string Context(string id) => ContextPrefix + id;

    public static string Variable(string contextId, string variableId) => $"{VariablePrefix}{contextId}|{variableId}";

    public static (string ContextId, string VariableId) SplitVariable(string key)
    {
        var rest = key[VariablePrefix.Length..];
        var bar = rest.IndexOf('|', StringComparison.Ordinal);
        return (rest[..bar], rest[(bar + 1)..]);
    }
}
