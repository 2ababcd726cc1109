namespace Masterplan.Runtime.Authoring.State;

/// <summary>
/// In a plan or a test, some steps do not run. This follows their outputs through variables and scripts,
/// so that a step which fails for lack of such a value is not reported as wrong.
/// </summary>
internal sealed class MissingOutputs
{
    private static readonly object LastResult = new();

    /// <summary>For an output or a variable: the missing output that its value depends on.</summary>
    private readonly Dictionary<object, string> _origins = [];

    /// <summary>The first missing output that the current step has read, in words.</summary>
    public string? OfStep { get; private set; }

    public void BeginStep() => OfStep = null;

    public void NoteRead(VariableBlock variable) => Read(variable);

    public void NoteRead(ActivityNode step, string output) => Read(KeyOf(step, output));

    public void NoteReadOfLastResult() => Read(LastResult);

    public void NoteWrite(VariableBlock variable) => Write(variable, OfStep);

    public void NoteWrite(ActivityNode step, string output) => Write(step, output, OfStep);

    /// <summary>Also marks the variable that the output is bound to, if <paramref name="scope"/> sees it.</summary>
    public void Add(ActivityNode step, OutputDescriptor output, ActivityExecutionContext scope)
    {
        var origin = $"the output '{output.DisplayName}' of the step '{step.ShownName}'";
        Write(step, output.Name, origin);

        var target = (output.Of(step.Activity) as Output)?.Target;
        if (target is not null && scope.FindBlock(target) is { } variable)
            Write(variable, origin);
    }

    private static (ActivityNode, string) KeyOf(ActivityNode step, string output) => (step, output.ToUpperInvariant());

    private void Read(object key) => OfStep ??= _origins.GetValueOrDefault(key);

    private void Write(ActivityNode step, string output, string? origin)
    {
        Write(KeyOf(step, output), origin);
        if (output == OutputRegister.Result)
            Write(LastResult, origin);
    }

    private void Write(object key, string? origin)
    {
        if (origin is null)
            _origins.Remove(key);
        else
            _origins[key] = origin;
    }
}
