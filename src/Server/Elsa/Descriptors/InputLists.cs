using Masterplan.Activities.Records;
using Masterplan.Activities.Runbooks;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Elsa.Definitions;
using Masterplan.Host.Elsa.Requests;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Host.Elsa.Descriptors;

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
            if ((LiveChoices.ListOf(step!, input) ?? ReferencesFor(step!, input)) is { } list)
                fields[input.DisplayName] = new JsonObject { ["input"] = input.JsonName, ["list"] = list };
        }

        var known =
            from cluster in await clusters.ListAsync(token)
            select new { cluster.Name, Pools = LiveChoices.PoolsOf(cluster), Secrets = secrets.OwnNames(cluster.Name) };
        var operations = LiveChoices.Operations.Select(one => new { one.Id, one.Label, Inputs = one.Inputs.Select(Describe) });
        return ElsaJson.Json(new { Fields = fields, Clusters = known, Operations = operations });
    }

    /// <summary>A field that takes secrets also takes outputs.</summary>
    private static string? ReferencesFor(ActivityDescriptor step, InputDescriptor input) => (step.Name, input.Name) switch
    {
        (nameof(RunCommand) or nameof(RunJob), "Command" or "Arguments" or "Environment") => "secrets",
        (nameof(ApplyObjects), "Manifest") => "secrets",
        (nameof(SendHttpRequest) or nameof(FlowSendHttpRequest), "Url" or "Content" or "Authorization" or "RequestHeaders") => "secrets",
        (nameof(WriteHttpResponse), "Content") => "outputs",
        _ when ReferenceChecks.IsShown(step.TypeName, input.JsonName) => "outputs",
        _ => null,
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
