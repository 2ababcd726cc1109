namespace Masterplan.Runtime.Authoring.Verdicts;

/// <summary>A step of a <see cref="WorkflowDrawing"/>, with its place and its connections.</summary>
public sealed class DrawnStep
{
    private readonly List<DrawnStep> _children = [];
    private readonly List<DrawnExpression> _expressions = [];
    private readonly List<DrawnLine> _next = [];
    private readonly List<DrawnLine> _previous = [];

    internal DrawnStep(WorkflowDrawing drawing, JsonObject node, DrawnStep? container, string slot)
    {
        (Drawing, Node, Container, Slot) = (drawing, node, container, slot);
        (Id, Type) = (Text(node["id"]) ?? "", Text(node["type"]) ?? "");
        foreach (var (member, part) in StepTree.Parts(node))
        {
            if (StepTree.IsStep(part))
                _children.Add(new(drawing, part, this, member));
            else if (part["value"] is not null)
                _expressions.Add(new(this, member, part));
        }

        ConnectChildren();
    }

    public WorkflowDrawing Drawing { get; }

    public JsonObject Node { get; }

    public string Id { get; }

    public string Type { get; }

    public string Name => GivenNameOf(Node) ?? Id;

    public DrawnStep? Container { get; }

    /// <summary>The member of the container that holds the step, such as <c>body</c>.</summary>
    public string Slot { get; }

    public IReadOnlyList<DrawnStep> Children => _children;

    public IReadOnlyList<DrawnExpression> Expressions => _expressions;

    /// <summary>The connections that leave the step. In a sequence, <c>Done</c> leads to the next step.</summary>
    public IReadOnlyList<DrawnLine> Next => _next;

    public IReadOnlyList<DrawnLine> Previous => _previous;

    /// <summary>From the innermost to the root.</summary>
    public IEnumerable<DrawnStep> Containers => Container is { } inner ? inner.Containers.Prepend(inner) : [];

    /// <summary>The step and all steps below it.</summary>
    public IEnumerable<DrawnStep> Tree => _children.SelectMany(child => child.Tree).Prepend(this);

    /// <summary>No container takes over the failure of a clean-up.</summary>
    internal bool HasPathForFailure =>
        Connects(IMayFail.Port)
        || MayBeSwitchedOn("ContinuePastFailures")
        || (Container is { HasPathForFailure: true } && Slot != "cleanUp");

    private bool IsLoop =>
        Type is "Elsa.For" or "Elsa.While" || Type.Contains("ForEach", StringComparison.Ordinal);

    public static string? GivenNameOf(JsonObject step) =>
        Text(StepTree.Member(step["metadata"], "displayText")) ?? Text(step["name"]);

    public bool Connects(string port) => _next.Exists(line => line.Port == port);

    internal JsonNode? Argument(string property) => Node[JsonNamingPolicy.CamelCase.ConvertName(property)];

    internal bool MayBeSwitchedOn(string input)
    {
        var expression = StepTree.Member(Argument(input), "expression");
        return $"{StepTree.Member(expression, "value")}" is not ("" or "false" or "False");
    }

    /// <summary>The steps that can run after this one has taken <c>Done</c>, nearest first.</summary>
    internal IEnumerable<DrawnStep> Later(Func<DrawnStep, bool> endsAt, bool leavesLoops = true)
    {
        var entered = new HashSet<DrawnStep>();
        var leaving = new Queue<(DrawnStep Step, bool TakesAllPorts)>([(this, false)]);
        while (leaving.TryDequeue(out var next))
        {
            var (step, takesAllPorts) = next;
            var ways = step.Next.Where(line => takesAllPorts || line.Port == StepVerdict.Done);
            foreach (var target in ways.Select(way => way.Target).Where(entered.Add))
            {
                foreach (var inner in target.Tree)
                    yield return inner;
                if (!endsAt(target))
                    leaving.Enqueue((target, true));
            }

            // A step with several ports may take one that leads nowhere.
            if (step.Connects(StepVerdict.Done) || step.Container is not { } container)
                continue;

            // The condition of a loop comes after its body too.
            if (container.Type == "Elsa.While")
                yield return container;
            if (!container.IsLoop || (leavesLoops && !endsAt(container)))
                leaving.Enqueue((container, true));
        }
    }

    private static string EndOf(JsonNode? end) => Text(StepTree.Member(end, "activity") ?? end) ?? "";

    private static string? Text(JsonNode? node) => node is JsonValue && $"{node}" is [_, ..] text ? text : null;

    private static void Connect(DrawnStep source, string port, DrawnStep target)
    {
        var line = new DrawnLine(source, port, target);
        source._next.Add(line);
        target._previous.Add(line);
    }

    private void ConnectChildren()
    {
        if (Type == "Elsa.Sequence")
        {
            foreach (var (source, target) in _children.Zip(_children.Skip(1)))
                Connect(source, StepVerdict.Done, target);
        }

        if (Type != "Elsa.Flowchart")
            return;

        var byId = _children.DistinctBy(child => child.Id).ToDictionary(child => child.Id);
        foreach (var line in StepTree.Items(Node["connections"]))
        {
            var port = Text(StepTree.Member(line["source"], "port") ?? line["sourcePort"]);
            if (byId.TryGetValue(EndOf(line["source"]), out var source) && byId.TryGetValue(EndOf(line["target"]), out var target))
                Connect(source, port ?? StepVerdict.Done, target);
        }
    }
}

public sealed record DrawnLine(DrawnStep Source, string Port, DrawnStep Target);
