using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Catalog;

/// <summary>Derives the fields of an operation's form from its inputs, and reads them back.</summary>
internal static class OperationForm
{
    /// <summary>The field into which a person types the cluster's name to confirm.</summary>
    public const string TypedName = "typedName";

    public static async Task<IReadOnlyList<FormField>> FieldsAsync(Operation operation, OperationScope scope)
    {
        var fields = new List<FormField>();
        if (operation.Consent == Consent.LossesByName)
            fields.Add(new(TypedName, $"Type {scope.Cluster} to confirm", FieldKind.Text) { IsRequired = true });
        foreach (var input in operation.Inputs.Where(input => input.Label is not null))
        {
            var field = FormField.Of(input);
            if (input.ChoicesAsync is not null)
                field = field with { Kind = FieldKind.Choice, Options = await input.ChoicesAsync(scope) };
            fields.Add(field);
        }

        return fields;
    }

    public static RunInput Read(Operation operation, string cluster, FormValues form)
    {
        var subject = $"The form '{operation.Label}' of cluster '{cluster}'";
        var faults = new List<ConfigurationFault>();
        if (operation.Consent == Consent.LossesByName && form[TypedName] != cluster)
            faults.Add(new(TypedName, $"Type the cluster's name, {cluster}."));

        var read = RunInput.Of(cluster);
        foreach (var input in operation.Inputs.Where(input => input.Label is not null))
        {
            var text = form[input.FormName];
            if (input.Kind == InputKind.Flag)
            {
                if (text == "true")
                    read.Values[input.Name] = true;
            }
            else if (input.Kind != InputKind.Number)
                read.Values[input.Name] = text;
            else if (int.TryParse(text, out var number))
                read.Values[input.Name] = number;
            else if (text.Length > 0 || input.IsRequired)
                faults.Add(new(input.FormName, $"'{text}' is not a whole number."));
        }

        return faults.Count == 0 ? read : throw new ConfigurationException(subject, faults);
    }
}

/// <summary>A submitted form. <c>isConfirmed</c> is true after the person has seen the plan.</summary>
internal sealed class FormValues(IFormCollection form, bool isConfirmed)
{
    public bool IsConfirmed { get; } = isConfirmed;

    public Answer Answer => new(AcceptsAll: false, this[Answer.PlanParameter]);

    public IEnumerable<string> Names => form.Keys;

    public string this[string name] => form[name].ToString().ReplaceLineEndings("\n");
}

/// <summary>The run that a form asks for. It may be of another operation than the form's own.</summary>
internal sealed record OperationPlan(Operation Operation, RunInput Input, IReadOnlyList<string> Effects);

internal enum FieldKind
{
    Text,
    Number,
    Check,
    Choice,
    Spec,
    Lines,

    /// <summary>Its value is never sent to the browser.</summary>
    Secret,
}

internal sealed record FormField(string Name, string Label, FieldKind Kind)
{
    public string Value { get; init; } = "";

    /// <summary>Shown in an empty field of several lines.</summary>
    public string? Example { get; init; }

    public bool IsRequired { get; init; }

    public IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>The texts of options that do not show their value.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    public static FormField Of(OperationInput input)
    {
        var kind = input.Kind switch
        {
            InputKind.Number => FieldKind.Number,
            InputKind.Flag => FieldKind.Check,
            InputKind.Spec => FieldKind.Spec,
            _ => FieldKind.Text,
        };
        return new(input.FormName, input.Label ?? input.Name, kind) { Value = input.Default ?? "", IsRequired = input.IsRequired };
    }
}
