using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Catalog;

/// <summary>An input of an operation's workflow: an option of the command, a field of the request, and maybe one of the form.</summary>
internal sealed record OperationInput(string Name, InputKind Kind, string Description)
{
    /// <summary>The command's option, or without dashes, the name of its argument.</summary>
    public string Option { get; init; } = $"--{JsonNamingPolicy.KebabCaseLower.ConvertName(Name)}";

    /// <summary>The word for the value in the help.</summary>
    public string? ValueName { get; init; }

    public bool IsRequired { get; init; }

    /// <summary>The value of a command that does not name one.</summary>
    public string? Default { get; init; }

    /// <summary>The command also accepts such a name without the cluster's, as in worker-2.</summary>
    public bool NamesNodes { get; init; }

    /// <summary>Not every release had this input, so an edited workflow may lack it.</summary>
    public bool IsLater { get; init; }

    /// <summary>A value that means the same as none.</summary>
    public string? Neutral { get; init; }

    public Joining Joining { get; init; }

    /// <summary>Without a label, the form has no field for it.</summary>
    public string? Label { get; init; }

    public string FormName => JsonNamingPolicy.CamelCase.ConvertName(Name);

    /// <summary>The values that the form offers.</summary>
    public Func<OperationScope, Task<IReadOnlyList<string>>>? ChoicesAsync { get; init; }

    /// <summary>Its name in a request.</summary>
    public string Path => RunInputReader.Path(Name);

    /// <summary>Whether the value asks for more than the workflow does without it.</summary>
    public bool Matters(object? value)
    {
        var text = value?.ToString() ?? "";
        if (text.Length == 0 || text == Neutral)
            return false;
        return Kind != InputKind.Flag || !text.Equals(bool.FalseString, StringComparison.OrdinalIgnoreCase);
    }

    public bool AreSame(string one, string other) => Normalized(one) == Normalized(other);

    /// <summary>Whether a request may join a run, as far as this input is concerned.</summary>
    public bool Joins(string asked, string active) => Joining switch
    {
        Joining.Any => true,
        Joining.SameOrNone when Normalized(asked).Length == 0 => true,
        _ => AreSame(asked, active),
    };

    public ConfigurationFault LackedBy(Operation operation) =>
        new(Path, $"The published version of '{operation.Id}' does not have this input. Add it in Studio, or take the shipped version.");

    private string Normalized(string value)
    {
        if (Kind == InputKind.Spec)
            return SpecText.IsBlank(value) ? "" : value.ReplaceLineEndings("\n").TrimEnd();

        return Matters(value) ? value : "";
    }
}

/// <summary>The values of an input with which a request joins an active run.</summary>
internal enum Joining
{
    Same,

    /// <summary>A run with a value also does all that a request without one asks for.</summary>
    SameOrNone,

    /// <summary>The input gives consent, and asks for nothing.</summary>
    Any,
}

internal enum InputKind
{
    Text,
    Number,
    Flag,

    /// <summary>Names with commas between them. The option may be repeated.</summary>
    Names,

    /// <summary>A cluster's spec. The option names a file.</summary>
    Spec,
}
