using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.Admission;

[Activity("Masterplan", "Kubernetes", "Lets the webhooks that a restore relaxed fail closed again, once their backend is ready.",
    DisplayName = "Enforce webhooks")]
public sealed class EnforceWebhooks : ClusterActivity, IPreviewed, IOnlyChanges
{
    [Input(DisplayName = "Wait", Description = "Waits for backends that are not ready. Otherwise, their webhooks stay relaxed.",
        DefaultValue = false)]
    public Input<bool> Wait { get; set; } = new(false);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var open = await EnforceAsync(scope);
        if (open.Count == 0 || !scope.Context.Get(Wait))
            return Progress.Done;
        var waiting = Progress.UntilCommand(
            $"These webhooks have no ready backend, and still fail open: {string.Join(", ", open)}. "
            + $"Once it is ready, `masterplan bootstrap {scope.Cluster}` lets them fail closed again");
        return waiting with { Cause = new Cause.WebhookDown() };
    }

    /// <summary>Returns those that still fail open.</summary>
    internal static async Task<IReadOnlyList<string>> EnforceAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var open = new List<string>();
        foreach (var configuration in await WebhookConfiguration.ListAsync(api, scope.CancellationToken))
        {
            var away = await AwayAsync(scope, api, configuration);
            if (configuration.Relaxed.Except(away).ToList() is { Count: > 0 } back)
                await configuration.RelaxOnlyAsync(scope, api, away, Verbs.Enforce, string.Join(", ", back));
            open.AddRange(away.Select(name => $"'{name}' of {configuration.Plural}/{configuration.Name}"));
        }

        return open;
    }

    private static async Task<List<string>> AwayAsync(ClusterScope scope, KubernetesApi api, WebhookConfiguration configuration)
    {
        var away = new List<string>();
        foreach (var webhook in configuration.Webhooks.Where(webhook => !WebhookConfiguration.FailsClosed(webhook)))
        {
            var name = WebhookConfiguration.NameOf(webhook);
            if (configuration.Relaxed.Contains(name) && !await IsReadyAsync(scope, api, webhook["clientConfig"]))
                away.Add(name);
        }

        return away;
    }

    private static Task<bool> IsReadyAsync(ClusterScope scope, KubernetesApi api, JsonNode? backend) => backend?["service"] is { } service
        ? WebhookConfiguration.HasEndpointAsync(
            api, $"{service["namespace"]}", $"{service["name"]}", scope.CancellationToken)
        : AnswersAsync(scope, $"{backend?["url"]}");

    /// <summary>Asks from a master, as the API server does. Any HTTP status counts, and nothing secret is sent.</summary>
    private static async Task<bool> AnswersAsync(ClusterScope scope, string url)
    {
        await using var master = await scope.OpenAsync(scope.Plan.Masters[0].Name);
        var request = new NodeCommand(
            "curl", "--silent", "--insecure", "--globoff", "--proto", "=https", "--max-time", "5", "--output", "/dev/null", "--url", url);
        return (await master.AskAsync(request, scope.CancellationToken)).Succeeded;
    }
}
