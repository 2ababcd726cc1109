using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring;

public sealed partial class WorkflowExecutionContext
{
    private bool _havePropertiesChanged;

    internal Dictionary<string, object?> InputData { get; set; } = [];

    internal Dictionary<string, object?> OutputData { get; set; } = [];

    internal Dictionary<string, object?> PropertyData { get; set; } = [];

    internal OutputRegister Outputs { get; set; } = new();

    /// <summary>Null in a run.</summary>
    internal MissingOutputs? Missing { get; set; }

    /// <summary>The first failure after which the run, or a run that it has waited for, has continued.</summary>
    internal string? HandledFailure { get; set; }

    /// <summary>Grows with each change of a variable.</summary>
    internal long VariableChanges { get; private set; }

    /// <summary>The input of the bookmark whose callback is running.</summary>
    internal IDictionary<string, object?>? ResumeInput { get; set; }

    internal IDictionary<string, object?> WithResumeInput(IDictionary<string, object?> input)
    {
        if (ResumeInput is null)
            return input;
        var merged = new Dictionary<string, object?>(input);
        foreach (var (key, value) in ResumeInput)
            merged[key] = value;
        return merged;
    }

    public T? GetProperty<T>(string key) => PropertyData.TryGetValue(key, out var value) ? Values.To<T>(value) : default;

    public void SetProperty<T>(string key, T value)
    {
        _havePropertiesChanged = true;
        PropertyData[key] = value;
    }

    /// <summary>Declares a variable with its initial value, or resets it.</summary>
    internal void Declare(ActivityExecutionContext context, Variable variable)
    {
        if (context.Blocks.TryGetValue(variable.Id, out var block))
        {
            SetBlock(block, variable.Value);
            return;
        }

        context.Blocks[variable.Id] = block = new VariableBlock(context.Id, variable);
        block.Set(variable.Value);
        Missing?.NoteWrite(block);
        Keep(block);
    }

    internal void SetBlock(VariableBlock block, object? value)
    {
        Missing?.NoteWrite(block);
        if (block.Set(value))
            Keep(block);
    }

    private void Keep(VariableBlock block)
    {
        VariableChanges++;
        if (!block.Variable.IsInMemory)
            Checkpoint.Parts[block.Key] = block.Json;
    }

    internal void NoteHandledFailure(string? failure)
    {
        if (failure is null || HandledFailure is not null)
            return;

        HandledFailure = failure;
        Checkpoint.Parts[PartKeys.HandledFailure] = RuntimeJson.Serialize(failure);
    }

    internal void SetOutput(string name, object? value)
    {
        OutputData[name] = Values.Plain(value);
        Checkpoint.Parts[PartKeys.Output] = RuntimeJson.Serialize(OutputData);
    }
}
