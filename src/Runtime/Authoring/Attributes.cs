namespace Masterplan.Runtime.Authoring;

[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class ActivityAttribute(string @namespace, string category, string? description = null) : Attribute
{
    public string Namespace { get; } = @namespace;

    public string Category { get; } = category;

    public string? Description { get; } = description;

    public string? DisplayName { get; set; }

    public ActivityKind Kind { get; set; }
}

/// <summary>Use <c>[Required]</c> of DataAnnotations for required inputs.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class InputAttribute : Attribute
{
    public string? UIHint { get; set; }

    public string? DisplayName { get; set; }

    public string? Description { get; set; }

    public string? Category { get; set; }

    public object? Options { get; set; }

    public float Order { get; set; }

    public object? DefaultValue { get; set; }

    public string? DefaultSyntax { get; set; }

    /// <summary>False if the activity evaluates the expression itself.</summary>
    public bool AutoEvaluate { get; set; } = true;

    /// <summary>False hides a retired input in the designer. Definitions that set it keep working.</summary>
    public bool IsBrowsable { get; set; } = true;

    /// <summary>Keeps the value out of the execution record.</summary>
    public bool CanContainSecrets { get; set; }
}

[AttributeUsage(AttributeTargets.Property)]
public sealed class OutputAttribute : Attribute
{
    public string? DisplayName { get; set; }

    public string? Description { get; set; }

    /// <summary>False keeps the value out of the execution record.</summary>
    public bool IsSerializable { get; set; } = true;
}

[AttributeUsage(AttributeTargets.Class)]
public sealed class FlowNodeAttribute(params string[] outcomes) : Attribute
{
    public IReadOnlyList<string> Outcomes { get; } = outcomes;
}

/// <summary>A port for the designer that has no property in the definition.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class HiddenPortAttribute(string name) : Attribute
{
    public string Name { get; } = name;
}

public static class InputUIHints
{
    public const string SingleLine = "singleline";
    public const string MultiLine = "multiline";
    public const string MultiText = "multitext";
    public const string Checkbox = "checkbox";
    public const string CheckList = "checklist";
    public const string RadioList = "radiolist";
    public const string DropDown = "dropdown";
    public const string CodeEditor = "code-editor";
    public const string JsonEditor = "json-editor";
    public const string VariablePicker = "variable-picker";
    public const string WorkflowDefinitionPicker = "workflow-definition-picker";
    public const string OutputPicker = "output-picker";
    public const string OutcomePicker = "outcome-picker";
    public const string DynamicOutcomes = "dynamic-outcomes";
    public const string FlowSwitchEditor = "flow-switch-editor";
    public const string SwitchEditor = "switch-editor";
}
