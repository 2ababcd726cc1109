using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring;

public sealed partial class ActivityExecutionContext
{
    /// <summary>The run's input, with the input of the last resumed bookmark over it.</summary>
    internal IDictionary<string, object?> WorkflowInput =>
        WorkflowExecutionContext.WithResumeInput(
            Host is { } host ? WorkflowDefinitionActivity.InputOf(host) : WorkflowExecutionContext.InputData);

    /// <summary>Expressions see the workflow's input. The input from scheduling activities overrides it.</summary>
    internal IDictionary<string, object?> ExpressionInput
    {
        get
        {
            Dictionary<string, object?>? seen = null;
            for (var context = this; context is not null && context != Host; context = context.ParentActivityExecutionContext)
                foreach (var (name, value) in context.State.Input ?? [])
                    (seen ??= []).TryAdd(name, value);
            if (seen is null)
                return WorkflowInput;
            foreach (var (name, value) in WorkflowInput)
                seen.TryAdd(name, value);
            return seen;
        }
    }

    internal Dictionary<string, VariableBlock> Blocks { get; } = [];

    internal Dictionary<Input, object?> InputValues { get; } = [];

    internal bool HasEvaluatedInputs { get; set; }

    /// <summary>The evaluated inputs for the execution record.</summary>
    internal Dictionary<string, object?> ActivityState { get; } = [];

    internal Dictionary<string, object?> OutputValues { get; } = [];

    /// <summary>In a plan or a test: an output that this step has read, and that only a run would have. It is a phrase.</summary>
    public string? MissingOutput => WorkflowExecutionContext.Missing?.OfStep;

    /// <summary>In a plan or a test: the step has only guessed its outputs, as for a command that it has not executed.</summary>
    public bool AssumesOutputs { get; set; }

    public T? Get<T>(Input<T>? input) => input is null ? default : Values.To<T>(InputValues.GetValueOrDefault(input));

    public void Set<T>(Output<T>? output, T? value, [CallerArgumentExpression(nameof(output))] string? outputName = null) =>
        Set((Output?)output, value, outputName);

    public void Set(Output? output, object? value, [CallerArgumentExpression(nameof(output))] string? outputName = null)
    {
        var descriptor = ActivityDescriptor.Outputs.FirstOrDefault(
            candidate => output is not null && ReferenceEquals(candidate.Of(Activity), output));
        var name = descriptor?.Name ?? outputName?.Split('.')[^1] ?? "Result";
        OutputValues[name] = value;
        StepOutputs.Record(this, name, value);
        if (output?.Target is { } target)
            Set(target, value);
    }

    public T? GetProperty<T>(string key) => State.Properties?.TryGetValue(key, out var value) == true ? Values.To<T>(value) : default;

    /// <summary>Properties are stored with the execution and survive bookmarks and restarts.</summary>
    public void SetProperty<T>(string key, T value)
    {
        (State.Properties ??= [])[key] = value;
        MarkChanged();
    }

    public T UpdateProperty<T>(string key, Func<T?, T> updater)
    {
        var value = updater(GetProperty<T>(key));
        SetProperty(key, value);
        return value;
    }

    public T? GetWorkflowInput<T>(string key) => TryGetWorkflowInput<T>(key, out var value) ? value : default;

    public bool TryGetWorkflowInput<T>(string key, out T? value)
    {
        var found = WorkflowInput.TryGetValue(key, out var raw);
        value = found ? Values.To<T>(raw) : default;
        return found;
    }

    /// <summary>The value of ${output:NAME}, from the last execution of the step that the name begins with.</summary>
    public bool TryGetReferredOutput(string name, [NotNullWhen(true)] out object? value, [NotNullWhen(false)] out string? fault)
    {
        var path = OutputPath.Parse(name);
        object? output = null;
        if (path.FindSteps(WorkflowContext.ActivityNode) is [var step] && path.FindOutput(step) is { } descriptor)
            output = StepOutputs.Read(this, step, descriptor.Name);

        (value, var reason) = path.Follow(output);
        fault = value is null ? $"{path} has no value in this run. {reason}" : null;
        return value is not null;
    }

    /// <summary>Throws if the run has no such value. A secret's reference stays text.</summary>
    internal object ValueOf(ValueReference reference)
    {
        if (reference.IsOutput)
            return TryGetReferredOutput(reference.Name, out var output, out var fault) ? output : throw NoValue(fault);

        var value = reference.Source switch
        {
            "input" => GetWorkflowInput<object>(reference.Name),
            "variable" => GetVariable(reference.Name),
            _ => $"{reference}",
        };
        return value ?? throw NoValue($"The {reference.Source} '{reference.Name}' has no value in this run.");

        FaultException NoValue(string message) => new(FaultException.NoValue, "Expression", "Reference", message)
        {
            Input = reference.Source == "input" ? reference.Name : null,
        };
    }

    internal object? Get(Variable variable) =>
        FindBlock(variable) is { } block ? Read(block) : WorkflowExecutionContext.OutputData.GetValueOrDefault(variable.Id);

    internal void Set(Variable variable, object? value)
    {
        if (FindBlock(variable) is { } block)
            WorkflowExecutionContext.SetBlock(block, value);
        else if (!TrySetWorkflowOutput(variable.Id, value))
            throw new InvalidOperationException(
                $"Activity '{Activity.Id}' "
                    + $"sets '{variable.Id}', but no variable or workflow output of that id is in scope. Declare it in the definition.");
    }

    internal bool TrySetWorkflowOutput(string name, object? value)
    {
        if (Host is { } host)
            return WorkflowDefinitionActivity.TrySetOutput(host, name, value);
        if (WorkflowExecutionContext.Graph.Workflow.Outputs.All(output => output.Name != name))
            return false;
        WorkflowExecutionContext.SetOutput(name, value);
        return true;
    }

    internal object? GetVariable(string name) => FindBlock(name) is { } block ? Read(block) : null;

    internal object? Read(VariableBlock block)
    {
        WorkflowExecutionContext.Missing?.NoteRead(block);
        return block.Get();
    }

    public T? GetVariable<T>(string name) => Values.To<T>(GetVariable(name));

    /// <summary>Sets the innermost variable with this name, or declares one in the innermost container, as Elsa does.</summary>
    internal void SetVariable(string name, object? value)
    {
        if (FindBlock(name) is { } block)
            WorkflowExecutionContext.SetBlock(block, value);
        else
            (Scopes().FirstOrDefault(scope => scope.Activity is IVariableContainer) ?? this).DeclareVariable(name, value);
    }

    internal void DeclareVariable(string name, object? value) => WorkflowExecutionContext.Declare(this, new Variable(name, value));

    internal object? Evaluate(Expression expression, Type type) =>
        GetRequiredService<IExpressionEvaluator>().Evaluate(expression, type, this);

    /// <summary>The variables of this activity and its ancestors within the same workflow, innermost first.</summary>
    internal IEnumerable<VariableBlock> VisibleBlocks() => Scopes().SelectMany(context => context.Blocks.Values);

    private IEnumerable<ActivityExecutionContext> Scopes()
    {
        for (var context = this; context is not null
            && (context == this || context.Activity is not WorkflowDefinitionActivity); context = context.ParentActivityExecutionContext)
            yield return context;
    }

    internal VariableBlock? FindBlock(Variable variable) =>
        Scopes().Select(context => context.Blocks.GetValueOrDefault(variable.Id)).FirstOrDefault(block => block is not null)
            ?? FindBlock(variable.Name);

    internal VariableBlock? FindBlock(string name) => VisibleBlocks().FirstOrDefault(block => block.Variable.Name == name);
}
