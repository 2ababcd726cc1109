using System.Text.Json.Serialization;

namespace Masterplan.Runtime.Authoring.State;

/// <summary>The outputs of each step's latest execution. Recorded only if an expression of the definition reads them.</summary>
internal sealed class OutputRegister
{
    public const string Result = "Result";

    /// <summary>Stands for the execution of outputs that were read from the run's records.</summary>
    public const string Recovered = "";

    public Dictionary<string, Dictionary<string, object?>> ByActivity { get; set; } = [];

    public object? LastResult { get; set; }

    /// <summary>The execution that has set a step's outputs. Releases up to 0.5.0 stored none.</summary>
    public Dictionary<string, string> Executions { get; set; } = [];

    /// <summary>The outputs that a step may have set before the run moved to a version that reads them.</summary>
    public Dictionary<string, List<string>> Lost { get; set; } = [];

    /// <summary>The name of the step whose lost output is the last result.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LastResultLostBy { get; set; }

    public void Set(string step, string execution, string name, object? value)
    {
        DropEarlier(step, execution);
        Executions[step] = execution;
        if (!ByActivity.TryGetValue(step, out var outputs))
            ByActivity[step] = outputs = [];
        outputs[name] = value;
        if (name == Result)
            (LastResult, LastResultLostBy) = (value, null);
    }

    /// <summary>Returns true if another execution had left outputs.</summary>
    public bool DropEarlier(string step, string execution)
    {
        if (Executions.GetValueOrDefault(step, execution) == execution)
            return false;

        Executions[step] = execution;
        ByActivity.Remove(step);
        Lost.Remove(step);
        return true;
    }
}

/// <summary>A loop whose children run side by side. Each child has outputs of its own.</summary>
internal interface IRunsRoundsAtOnce;
