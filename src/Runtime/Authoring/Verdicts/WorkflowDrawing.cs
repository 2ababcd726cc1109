namespace Masterplan.Runtime.Authoring.Verdicts;

/// <summary>The steps of a definition, read once, so that a question about one step needs no walk over all.</summary>
public sealed class WorkflowDrawing
{
    private readonly Dictionary<JsonObject, DrawnStep> _byNode;

    public WorkflowDrawing(JsonObject document)
    {
        Document = document;
        var root = document["root"] as JsonObject;
        Steps = root is null ? [] : [.. new DrawnStep(this, root, container: null, "root").Tree];
        _byNode = Steps.ToDictionary(step => step.Node);
    }

    public JsonObject Document { get; }

    /// <summary>Containers come before their steps.</summary>
    public IReadOnlyList<DrawnStep> Steps { get; }

    public IEnumerable<DrawnExpression> Expressions => Steps.SelectMany(step => step.Expressions);

    internal HashSet<string> Types => field ??= [.. Steps.Select(step => step.Type)];

    /// <summary>The expressions by the keys of the values that they read.</summary>
    internal ILookup<string, DrawnExpression> Readers => field ??= Expressions
        .SelectMany(expression => expression.Reads(), (expression, key) => (expression, key))
        .ToLookup(one => one.key, one => one.expression, StringComparer.OrdinalIgnoreCase);

    /// <summary>Null if the node is no step of this drawing.</summary>
    public DrawnStep? Find(JsonObject node) => _byNode.GetValueOrDefault(node);
}
