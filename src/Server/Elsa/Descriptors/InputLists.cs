using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Descriptors;

/// <summary>
/// The lists that studio.js offers beside the fields of a step.
/// Studio's own drop-down takes no typed text, and shows a reference or a value outside its list as empty.
/// </summary>
internal static class InputLists
{
    public static async Task<IResult> ReadAsync(
        string typeName, IActivityRegistry registry, ClusterRegistry clusters, ClusterSecrets secrets, CancellationToken token)
    {
        var fields = new JsonObject();
        var step = registry.Find(typeName);
        foreach (var input in step?.Inputs ?? [])
        {
            var list = LiveChoices.ListOf(step!, input) ?? NodesFor(step!, input) ?? ReferencesFor(step!, input);
            if (list is not null)
                fields[input.DisplayName] = new JsonObject { ["input"] = input.JsonName, ["list"] = list };
        }

        var known =
            from cluster in await clusters.ListAsync(token)
            select new
            {
                cluster.Name,
                Pools = LiveChoices.PoolsOf(cluster),
                Nodes = NodeInputs.NodesOf(cluster),
                Secrets = secrets.OwnNames(cluster.Name),
            };
        var operations = LiveChoices.Operations.Select(one => new { one.Id, one.Label, Inputs = one.Inputs.Select(Describe) });
        return ElsaJson.Json(new
        {
            Fields = fields,
            Clusters = known,
            Operations = operations,
            Required = LabelsOf(step, input => input.IsRequired),
            Retry = LabelsOf(step, input => input.Category == "Retry"),
        });
    }

    private static IEnumerable<string> LabelsOf(ActivityDescriptor? step, Func<InputDescriptor, bool> isListed) =>
        (step?.Inputs ?? []).Where(isListed).Select(input => input.DisplayName);

    private static string? NodesFor(ActivityDescriptor step, InputDescriptor input) =>
        NodeInputs.TakesNode(step.ClrType, input.JsonName) ? "nodes" : null;

    /// <summary>A field that takes secrets also takes outputs.</summary>
    private static string? ReferencesFor(ActivityDescriptor step, InputDescriptor input) => InputReferences.UseOf(step, input) switch
    {
        ReferenceUse.WithSecrets => "secrets",
        ReferenceUse.None => null,
        _ => "outputs",
    };

    private static object Describe(OperationInput input) => new
    {
        Name = input.Path,
        Label = input.Name[0] + JsonNamingPolicy.KebabCaseLower.ConvertName(input.Name)[1..].Replace('-', ' '),
        Kind = input.Kind.ToString(),
        Description = input.Kind == InputKind.Spec
            ? "The cluster's spec, as YAML."
            : input.Description.Replace("May be repeated.", "Separate several with commas."),
        input.IsRequired,
    };
}
