using System.Collections;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring.State;

/// <summary>The name in ${output:STEP.OUTPUT.FIELD}. A field is a member's name, or the index of an item.</summary>
internal sealed record OutputPath(string Step, string Output, string[] Fields)
{
    public static OutputPath Parse(string name)
    {
        var parts = name.Split('.');
        return new(parts[0], parts.ElementAtOrDefault(1) ?? "", [.. parts.Skip(2)]);
    }

    /// <summary>The references to outputs in a step's own inputs.</summary>
    public static IEnumerable<OutputPath> In(ActivityNode step) =>
        from text in WrittenTexts(step)
        from reference in ValueReference.In(text)
        where reference.IsOutput
        select Parse(reference.Name);

    public static IEnumerable<string> WrittenTexts(ActivityNode step) =>
        from descriptor in step.Descriptor.Inputs
        let expression = (descriptor.Of(step.Activity) as Input)?.Expression
        where expression is { Type: "Literal" or "Object" or Expression.Template or Expression.JsonTemplate, Value: string or IEnumerable }
        select expression.Value as string ?? Values.JsonOf(expression.Value);

    /// <summary>By id, else by name, else by the text that the designer shows.</summary>
    public List<ActivityNode> FindSteps(ActivityNode workflow)
    {
        var steps = WorkflowGraph.Below(workflow).ToList();
        Func<ActivityNode, string?>[] namings = [step => step.Activity.Id, step => step.Activity.Name, step => step.ShownName];
        return namings.Select(naming => steps.FindAll(step => naming(step) == Step)).FirstOrDefault(found => found.Count > 0) ?? [];
    }

    /// <summary>By the name in definitions or in the designer, in any case.</summary>
    public OutputDescriptor? FindOutput(ActivityNode step) =>
        step.Descriptor.Outputs.FirstOrDefault(output => IsOutput(output.Name))
        ?? step.Descriptor.Outputs.FirstOrDefault(output => IsOutput(output.DisplayName));

    /// <summary>The output is plain data. Without a value, the reason says where the path ends.</summary>
    public (object? Value, string? Reason) Follow(object? output)
    {
        if (output is null)
            return (null, $"The step '{Step}' has not set '{Output}'.");

        var (value, place) = (output, Output);
        foreach (var field in Fields)
        {
            if (FieldOf(value, field) is not { } next)
                return (null, Lack(value, place, field));
            (value, place) = (next, $"{place}.{field}");
        }

        return (value, null);
    }

    public override string ToString() => $"${{output:{string.Join('.', [Step, Output, .. Fields])}}}";

    private static object? FieldOf(object value, string field) => Values.To<object>(value) switch
    {
        IDictionary<string, object?> members => Member(members, field),
        IList items when int.TryParse(field, NumberStyles.None, CultureInfo.InvariantCulture, out var index) =>
            index < items.Count ? items[index] : null,
        _ => null,
    };

    /// <summary>The case of a header's name depends on the server.</summary>
    private static object? Member(IDictionary<string, object?> members, string name) =>
        members.TryGetValue(name, out var exact)
            ? exact
            : members.FirstOrDefault(member => name.Equals(member.Key, StringComparison.OrdinalIgnoreCase)).Value;

    private static string Lack(object value, string place, string field) => value switch
    {
        IList { Count: 0 } => $"'{place}' is an empty list.",
        IList items => $"'{place}' is a list with the items 0 to {items.Count - 1}.",
        _ => $"'{place}' has no field '{field}'.",
    };

    private bool IsOutput(string? name) => Output.Equals(name, StringComparison.OrdinalIgnoreCase);
}
