using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Api;

namespace Masterplan.Server.Pages.Forms;

/// <summary>The form of a user's own workflow. The inputs are those besides the cluster.</summary>
internal sealed record OwnWorkflow(string Id, string Name, string? Description, IReadOnlyList<JsonObject> Inputs)
{
    /// <summary>Null outside a rehearsal, and if no step takes mocks.</summary>
    public FormField? Results { get; init; }

    public IReadOnlyList<string> OtherClusters { get; init; } = [];

    /// <summary>Their fields offer the nodes, and take any other name too, because a workflow may add a node.</summary>
    public IReadOnlyList<string> NodeInputs { get; init; } = [];

    public IReadOnlyList<string> Nodes { get; init; } = [];

    /// <summary>The fields have the values of the run, if there is one.</summary>
    public IEnumerable<FormField> FieldsOf(WorkflowInstance? run) => Inputs.Select(input => FieldOf(input, run));

    /// <summary>An empty field gives no input.</summary>
    public OwnRunRequest Read(FormValues form)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (input, field) in Inputs.Zip(FieldsOf(null)))
        {
            var text = TextOf(field, form[field.Name]);
            if (text.Length > 0)
                values[$"{input["name"]}"] = text;
        }

        var results = form[CannedResults.InputKey];
        return new(Id, values) { Results = string.IsNullOrWhiteSpace(results) ? null : new("Mocks", results) };
    }

    /// <summary>The inputs whose fields differ from the run's values.</summary>
    public Dictionary<string, string> ReadChanges(FormValues form, WorkflowInstance run)
    {
        var changes = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (input, field) in Inputs.Zip(FieldsOf(run)))
        {
            var isSent = field.Kind == FieldKind.Check || form.Names.Contains(field.Name, StringComparer.OrdinalIgnoreCase);
            var text = TextOf(field, form[field.Name]);
            if (isSent && text != TextOf(field, field.Value))
                changes[$"{input["name"]}"] = text;
        }

        return changes;
    }

    /// <summary>A browser sends nothing for a switch that is off.</summary>
    private static string TextOf(FormField field, string value) => field.Kind == FieldKind.Check && value.Length == 0 ? "false" : value;

    private static FieldKind KindOf(JsonObject input, string value)
    {
        if (References.Text(input["type"]) == "Boolean" && !References.IsTrue(input["isArray"]))
            return FieldKind.Check;

        return value.Contains('\n') ? FieldKind.Lines : FieldKind.Text;
    }

    private FormField FieldOf(JsonObject input, WorkflowInstance? run)
    {
        var name = $"{input["name"]}";
        var label = References.Text(input["displayName"]) is { Length: > 0 } shown ? shown : name;
        var value = OwnInputs.TextOf(run?.Input.GetValueOrDefault(name)).ReplaceLineEndings("\n");

        // An input may be called Reason or Name, as the fields of the plan's page are.
        var isTaken = PlanView.OwnFields.Contains(name, StringComparer.OrdinalIgnoreCase);
        return new(isTaken ? $"input.{name}" : name, label, KindOf(input, value))
        {
            Value = value,
            Options = NodeInputs.Contains(name) ? Nodes : [],
        };
    }
}
