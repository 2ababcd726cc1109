using System.Reflection;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Runtime.Authoring;

public sealed class ActivityDescriptor
{
    public required string TypeName { get; init; }

    public required string Namespace { get; init; }

    public required string Name { get; init; }

    public int Version { get; init; } = 1;

    public required string Category { get; init; }

    public required string DisplayName { get; init; }

    public string? Description { get; init; }

    public ActivityKind Kind { get; init; }

    public bool RunAsynchronously { get; init; }

    public bool IsContainer { get; init; }

    public bool IsBrowsable { get; init; } = true;

    public bool IsStart { get; init; }

    /// <summary>True if users can choose a retry strategy in the designer.</summary>
    public bool IsResilient { get; init; }

    public bool IsTerminal { get; init; }

    public required IReadOnlyList<InputDescriptor> Inputs { get; init; }

    public required IReadOnlyList<OutputDescriptor> Outputs { get; init; }

    public required IReadOnlyList<PortDescriptor> Ports { get; init; }

    public required Type ClrType { get; init; }

    public string? WorkflowDefinitionId { get; init; }

    public string? WorkflowDefinitionVersionId { get; init; }

    public Activity Create()
    {
        var constructor = ConstructorOf(ClrType)!;
        return (Activity)constructor.Invoke([.. constructor.GetParameters().Select(parameter => parameter.DefaultValue)]);
    }

    internal static ConstructorInfo? ConstructorOf(Type type) =>
        Array.Find(type.GetConstructors(), constructor => constructor.GetParameters().All(parameter => parameter.IsOptional));
}

public enum ActivityKind
{
    Action,
    Trigger,
    Task,
}

public abstract class ArgumentDescriptor
{
    /// <summary>The C# property. The definition uses it in camel case.</summary>
    public required string Name { get; init; }

    public required string JsonName { get; init; }

    public required Type Type { get; init; }

    public required string DisplayName { get; init; }

    public string? Description { get; init; }

    public bool IsBrowsable { get; init; } = true;

    public bool IsSerializable { get; init; } = true;

    /// <summary>Null for arguments of an embedded workflow.</summary>
    public PropertyInfo? Property { get; init; }

    public object? Of(Activity activity) =>
        Property is null ? activity.SyntheticProperties.GetValueOrDefault(Name) : Property.GetValue(activity);

    private protected void Set(Activity activity, object value)
    {
        if (Property is null)
            activity.SyntheticProperties[Name] = value;
        else
            Property.SetValue(activity, value);
    }
}

public sealed class InputDescriptor : ArgumentDescriptor
{
    public string? Category { get; init; }

    public string UIHint { get; init; } = InputUIHints.SingleLine;

    public object? DefaultValue { get; init; }

    public string? DefaultSyntax { get; init; }

    public object? Options { get; init; }

    public float Order { get; init; }

    /// <summary>True for an <see cref="Input{T}"/> with an expression, false for a plain value.</summary>
    public bool IsWrapped { get; init; }

    public bool IsRequired { get; init; }

    public bool IsReadOnly { get; init; }

    public bool IsSensitive { get; init; }

    public bool AutoEvaluate { get; init; } = true;

    internal void Give(Activity activity, Expression expression) =>
        Set(activity, Activator.CreateInstance(Property?.PropertyType ?? typeof(Input<>).MakeGenericType(Type), expression)!);
}

public sealed class OutputDescriptor : ArgumentDescriptor
{
    internal void Give(Activity activity, Variable? target)
    {
        var output = (Output)Activator.CreateInstance(Property?.PropertyType ?? typeof(Output<>).MakeGenericType(Type))!;
        output.Target = target;
        Set(activity, output);
    }
}

/// <summary>A <c>Flow</c> port is an outcome, an <c>Embedded</c> port holds a child activity.</summary>
public sealed record PortDescriptor(string Name, string DisplayName, PortType Type, bool IsBrowsable = true);

public enum PortType
{
    Flow,
    Embedded,
}

internal sealed class ActivityNode(Activity activity, ActivityDescriptor descriptor, ActivityNode? parent)
{
    public Activity Activity { get; } = activity;

    public ActivityDescriptor Descriptor { get; } = descriptor;

    public ActivityNode? Parent { get; } = parent;

    public List<ActivityNode> Children { get; } = [];

    public string NodeId => Activity.NodeId;

    /// <summary>Null unless the activity gives a verdict.</summary>
    public VerdictHandling? Handling { get; set; }

    /// <summary>As the designer shows it.</summary>
    public string ShownName
    {
        get
        {
            if (Activity.Metadata.GetValueOrDefault("displayText") is string { Length: > 0 } shown)
                return shown;
            return Activity.Name is { Length: > 0 } name ? name : Descriptor.DisplayName;
        }
    }

    public bool IsInCleanUp => Parent is not null && ((Parent.Activity as ICleansUp)?.CleanUp == Activity || Parent.IsInCleanUp);

    private IEnumerable<Activity> Ancestors => Parent is null ? [] : Parent.Ancestors.Prepend(Parent.Activity);

    public bool IsSupplied(string input) => Ancestors.OfType<IComposite>().Any(owner => owner.Supplies(Activity, input));
}
