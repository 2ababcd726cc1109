namespace Masterplan.Runtime.Authoring.Verdicts;

/// <summary>A value that a step leaves behind in an output or a variable, and the later expressions that read it.</summary>
internal sealed class DrawnValue
{
    private readonly DrawnStep _step;
    private readonly string? _output;

    /// <summary>The id or name of a variable, or the name of a workflow's output.</summary>
    private readonly string? _target;

    private readonly string? _variableId;

    private DrawnValue(DrawnStep step, string? output, string? target)
    {
        (_step, _output, _target) = (step, output, target);
        if (target is null)
            return;

        var variable = step.Containers
            .Select(container => container.Node["variables"])
            .Append(step.Drawing.Document["variables"])
            .SelectMany(StepTree.Items)
            .FirstOrDefault(one => IsTarget($"{one["id"]}") || IsTarget($"{one["name"]}"));
        (_variableId, Variable) = (variable?["id"]?.ToString(), variable?["name"]?.ToString());

        // A script declares a variable by setting it.
        if (output is null)
            Variable ??= target;

        bool IsTarget(string name) => name.Equals(target, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The name of the variable that gets the value, if any.</summary>
    public string? Variable { get; }

    /// <summary>The same for all values that go into one variable.</summary>
    public (string? Variable, DrawnStep? Step) Place => (Variable, _output is null ? null : _step);

    /// <summary>The workflow ends by handing the value to its caller.</summary>
    public bool IsReturned =>
        StepTree.Items(_step.Drawing.Document["outputs"]).Any(output => $"{output["name"]}" == _target)
        && _step.Later(endsAt: _ => false).All(later => later.Type == "Elsa.End");

    public static DrawnValue OfOutput(DrawnStep step, string name) => new(step, name, TargetOf(step.Argument(name)));

    /// <summary>The values into which a step copies what one of its expressions has read.</summary>
    public static IEnumerable<DrawnValue> CopiesBy(DrawnExpression reading)
    {
        var step = reading.Step;
        if (AssignedBy(step) is { } variable)
            return [new(step, output: null, variable)];
        if (reading.Input != "script")
            return [];

        var assigned = reading.AssignedVariables.Select(name => new DrawnValue(step, output: null, name));
        return assigned.Append(OfOutput(step, "Result"));
    }

    /// <summary>The expressions that read the value before another step overwrites it. Each round of a loop does so.</summary>
    public IEnumerable<DrawnExpression> Readings(bool outlastsRounds)
    {
        var direct = Reached(OutputKeys(), endsAt: _ => false, outlastsRounds);
        return direct.Concat(Reached(VariableKeys(), Overwrites, outlastsRounds));
    }

    private static string? TargetOf(JsonNode? output) =>
        StepTree.Member(StepTree.Member(output, "memoryReference"), "id")?.ToString();

    private static string? AssignedBy(DrawnStep step)
    {
        var variable = step.Type == "Elsa.SetVariable" ? step.Node["variable"] : null;
        return (StepTree.Member(variable, "id") ?? StepTree.Member(variable, "name") ?? variable)?.ToString();
    }

    private IEnumerable<DrawnExpression> Reached(List<string> keys, Func<DrawnStep, bool> endsAt, bool leavesLoops)
    {
        var readers = _step.Drawing.Readers;
        if (!keys.Exists(readers.Contains))
            return [];

        var candidates = keys.SelectMany(key => readers[key]).ToHashSet();
        return _step.Later(endsAt, leavesLoops)
            .SelectMany(later => later.Expressions)
            .Where(candidates.Remove)
            .Take(candidates.Count);
    }

    private bool Overwrites(DrawnStep other) => other.Node.Any(member =>
        TargetOf(member.Value) is { } target
        && (target == _variableId || target == Variable)
        && StepTree.Member(member.Value, "expression") is null);

    private List<string> VariableKeys() => Variable is null
        ? []
        :
        [
            DrawnExpression.VariableKey(Variable),
            DrawnExpression.VariableKey(_variableId ?? Variable),
            DrawnExpression.FunctionKey($"get{Variable}"),
        ];

    private List<string> OutputKeys()
    {
        if (_output is null)
            return [];

        var name = $"{_step.Node["name"] ?? _step.Id}";
        var word = string.Concat(name.Split(' ', '_', '-'));
        List<string> keys =
        [
            DrawnExpression.OutputKey(_step.Id, _output),
            DrawnExpression.OutputKey(name, _output),
            DrawnExpression.FunctionKey($"get{_output}From{word}"),
        ];
        return _output == "Result" ? [.. keys, DrawnExpression.LastResultKey] : keys;
    }
}
