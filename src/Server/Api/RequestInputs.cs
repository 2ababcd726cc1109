using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;

namespace Masterplan.Server.Api;

/// <summary>Reads the inputs of a user's workflow from one request, and checks them as `run` does.</summary>
internal sealed partial class RequestInputs(
    WorkflowDefinition workflow, HttpEndpointStimulus endpoint, WebhookCall call)
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;
    private readonly List<ConfigurationFault> _faults = [];
    private readonly IReadOnlyDictionary<string, string> _fields = endpoint.InputFields!;

    private IEnumerable<JsonProperty> BodyFields =>
        call.Body.ValueKind == JsonValueKind.Object ? call.Body.EnumerateObject().ToList() : [];

    public async Task<JsonObject> ReadAsync(IServiceProvider services, CancellationToken token)
    {
        var texts = new Dictionary<string, string>();
        foreach (var name in OwnInputs.Names(workflow))
        {
            if (Find(name) is { } text)
                texts[name] = text;
        }

        CheckUnknownFields();
        texts.Remove(RunInput.ClusterName, out var cluster);
        var values = OwnInputs.Convert(workflow, texts, _faults);
        if (cluster is null)
            CheckWithoutCluster(services.GetRequiredService<IWorkflowDefinitions>());
        else
        {
            values[RunInput.ClusterName] = cluster;
            await CheckClusterAsync(cluster, services, token);
        }

        return _faults.Count == 0 ? values : throw OwnInputs.Refusal(workflow, _faults);
    }

    /// <summary>The address wins over the body, because the owner of a webhook chooses it.</summary>
    private string? Find(string name)
    {
        var parameters = call.Request.RouteData.Concat(call.Request.Query);
        var inAddress = parameters.FirstOrDefault(parameter => AnyCase.Equals(parameter.Key, name)).Value;
        if (!_fields.TryGetValue(name, out var path))
            return inAddress ?? FindInBody(name);

        var text = inAddress ?? call.Text(path);
        if (!string.IsNullOrWhiteSpace(text))
            return text;
        _faults.Add(new(name, $"It is missing. Send it in the body's field '{path}', or in the query."));
        return null;
    }

    private string? FindInBody(string name)
    {
        var found = BodyFields.Where(one => AnyCase.Equals(one.Name, name)).Select(one => one.Value).ToList();
        if (found.Count > 1)
            _faults.Add(new(name, "The body names it twice. Remove one of them."));
        return WebhookCall.TextOf(found.FirstOrDefault());
    }

    /// <summary>A misspelled input must not count as left out, because its default may be "all".</summary>
    private void CheckUnknownFields()
    {
        var names = OwnInputs.Names(workflow).ToList();
        var sent = BodyFields.Select(one => one.Name).ToList();
        var isForeign = call.IsOfKnownSender || _fields.Count > 0 || endpoint.OnlyIf?.Count > 0;
        var listsInputs = !isForeign && sent.Intersect(names, AnyCase).Any();
        if (!listsInputs || ReadsBody().IsMatch(workflow.Document.ToJsonString(RuntimeJson.Options)))
            return;

        var known = string.Join(", ", names);
        var cause = $"There is no such input. The workflow takes {known}. "
            + "To accept other fields, set the endpoint's 'Input fields'.";
        _faults.AddRange(sent.Except(names, AnyCase).Select(name => new ConfigurationFault(name, cause)));
    }

    private void CheckWithoutCluster(IWorkflowDefinitions definitions)
    {
        if (!OwnInputs.HasCluster(workflow) || _fields.ContainsKey(RunInput.ClusterName))
            return;
        if (definitions.StepThatNeedsInput(workflow.Document) is not { } step)
            return;

        var cause = $"It is missing, and the step '{step}' needs it. "
            + "Add ?cluster=NAME, or send the field 'cluster' with Content-Type: application/json.";
        _faults.Add(new(RunInput.ClusterName, cause));
    }

    private async Task CheckClusterAsync(string cluster, IServiceProvider services, CancellationToken token)
    {
        _faults.AddRange(OwnInputs.Misfits(workflow, cluster));
        try
        {
            await UsersWorkflows.CheckNamesAsync(services, workflow, cluster, token);
        }
        catch (ConfigurationException refusal)
        {
            _faults.Add(new(RunInput.ClusterName, refusal.Message));
        }
    }

    /// <summary>The input with the whole request, or the endpoint's output with its body.</summary>
    [GeneratedRegex("""\bHttpRequest\b|ParsedContent|"parsedContent":\{""")]
    private static partial Regex ReadsBody();
}
