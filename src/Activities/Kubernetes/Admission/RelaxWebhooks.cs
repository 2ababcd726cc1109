using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.Admission;

// Restored data may name webhook pods that no longer exist. An API server that such a webhook blocks ends after a minute, but it serves
// requests until then.
[Activity("Masterplan", "Kubernetes", "After a restore, lets admission webhooks fail open that could keep the control plane or their own "
    + "pods from starting. 'Enforce webhooks' undoes it.", DisplayName = "Relax webhooks")]
public sealed class RelaxWebhooks : ClusterActivity, IPreviewed, IOnlyChanges
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var silence = "";
        foreach (var master in scope.Plan.Masters)
        {
            try
            {
                await RelaxAsync(scope, await scope.ApiServerAsync(master.Name));
                return Progress.Done;
            }
            catch (Exception exception) when (Transience.IsTransient(exception))
            {
                silence = exception.Message;
            }
        }

        return Progress.NotYet(new Cause.ApiUnavailable(), $"No API server answers yet: {silence}");
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeIfDrawnAsync("Admission webhooks that could block the control plane fail open until 'Enforce webhooks'.");

    private static async Task RelaxAsync(ClusterScope scope, KubernetesApi api)
    {
        var configurations = await WebhookConfiguration.ListAsync(api, scope.CancellationToken);
        if (configurations.Count == 0)
            return;
        var namespaces = await api.ItemsAsync(ApiPath.List<V1Namespace>(), scope.CancellationToken);
        var labels = namespaces.Select(item => item["metadata"]!)
            .ToDictionary(metadata => $"{metadata["name"]}", metadata => metadata["labels"] as JsonObject ?? []);
        foreach (var configuration in configurations)
        {
            var blocking = configuration.Webhooks
                .Where(webhook => WebhookConfiguration.FailsClosed(webhook) && VitalWrites.PassThrough(webhook, labels))
                .Select(WebhookConfiguration.NameOf).ToList();
            if (blocking.Count == 0)
                continue;
            var names = string.Join(", ", blocking);
            await configuration.RelaxOnlyAsync(
                scope, api, [.. configuration.Relaxed.Union(blocking)], Verbs.Relax, names);
            scope.Context.AddExecutionLogEntry("Warning", $"These webhooks of '{configuration.Name}' could block the restore: {names}. "
                + "They fail open until their backend is ready.");
        }
    }
}
