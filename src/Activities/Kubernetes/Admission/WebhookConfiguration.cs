using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Admission;

/// <summary>A validating or mutating configuration. No webhook is ever called for these objects, so they can always be changed.</summary>
internal sealed record WebhookConfiguration(string Plural, JsonObject Live)
{
    /// <summary>Lists the webhooks that failed closed before a restore, separated by commas.</summary>
    public const string Annotation = "masterplan/failed-closed";

    private const string ApiVersion = "admissionregistration.k8s.io/v1";

    private static readonly string[] Plurals = ["validatingwebhookconfigurations", "mutatingwebhookconfigurations"];

    public string Name => $"{Live["metadata"]!["name"]}";

    public IEnumerable<JsonObject> Webhooks => (Live["webhooks"] as JsonArray ?? []).OfType<JsonObject>();

    public IReadOnlyList<string> Relaxed =>
        $"{Live["metadata"]!["annotations"]?[Annotation]}".Split(',', StringSplitOptions.RemoveEmptyEntries);

    public static async Task<IReadOnlyList<WebhookConfiguration>> ListAsync(KubernetesApi api, CancellationToken cancellationToken)
    {
        var found = new List<WebhookConfiguration>();
        foreach (var plural in Plurals)
        {
            var items = await api.ItemsAsync(ApiPath.List(ApiVersion, plural), cancellationToken);
            found.AddRange(items.Select(item => new WebhookConfiguration(plural, item)));
        }

        return found;
    }

    public static string NameOf(JsonObject webhook) => $"{webhook["name"]}";

    public static bool FailsClosed(JsonObject webhook) => (string?)webhook["failurePolicy"] != "Ignore";

    /// <summary>These webhooks fail open afterwards. Others that were relaxed fail closed again.</summary>
    public Task RelaxOnlyAsync(
        ClusterScope scope, KubernetesApi api, IReadOnlyList<string> names, string verb, string changed)
    {
        var webhooks = Webhooks.Select(webhook => webhook.DeepClone().AsObject()).ToList();
        foreach (var webhook in webhooks)
        {
            if (names.Contains(NameOf(webhook)))
                webhook["failurePolicy"] = "Ignore";
            else if (Relaxed.Contains(NameOf(webhook)))
                webhook["failurePolicy"] = "Fail";
        }

        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                // The patch replaces the whole list, so it must fail if somebody has changed it since.
                ["resourceVersion"] = Live["metadata"]!["resourceVersion"]?.DeepClone(),
                ["annotations"] = new JsonObject { [Annotation] = names.Count == 0 ? null : string.Join(',', names) },
            },
            ["webhooks"] = new JsonArray([.. webhooks]),
        };
        return scope.ChangeAsync([Change.Of(verb, Subjects.Webhooks, $"{Plural}/{Name}", detail: changed)],
            () => api.PatchAsync(ApiPath.List(ApiVersion, Plural).Below(Name), patch, scope.CancellationToken));
    }

    /// <summary>The webhooks that fail closed without an endpoint, or that a restore has relaxed.</summary>
    public static async Task<IReadOnlyList<WebhookFault>> FindFaultsAsync(
        KubernetesApi api, CancellationToken cancellationToken)
    {
        var findings = new List<WebhookFault>();
        foreach (var configuration in await ListAsync(api, cancellationToken))
        {
            findings.AddRange(await configuration.UnservedAsync(api, cancellationToken));
            findings.AddRange(configuration.StillRelaxed());
        }

        return findings;
    }

    public static async Task<bool> HasEndpointAsync(
        KubernetesApi api, string space, string name, CancellationToken cancellationToken)
    {
        var path = ApiPath.List<V1EndpointSlice>(space).WithLabels($"kubernetes.io/service-name={name}");
        var slices = await api.ItemsAsync(path, cancellationToken);

        return slices
            .SelectMany(slice => slice["endpoints"] as JsonArray ?? [])
            .Any(endpoint => endpoint?["conditions"]?["ready"]?.GetValue<bool>() != false);
    }

    private IEnumerable<WebhookFault> StillRelaxed() =>
        from name in Webhooks.Where(webhook => !FailsClosed(webhook)).Select(NameOf).Intersect(Relaxed)
        let text = $"A restore has set 'failurePolicy: Ignore' on the webhook '{name}'. "
            + $"If its backend is down, repair it, or delete {ObjectFields.Described(Plural, Live)}."
        select new WebhookFault(name, text, IsRelaxed: true);

    private async Task<List<WebhookFault>> UnservedAsync(
        KubernetesApi api, CancellationToken cancellationToken)
    {
        var findings = new List<WebhookFault>();
        foreach (var webhook in Webhooks.Where(FailsClosed))
        {
            if (webhook["clientConfig"]?["service"] is not { } target)
                continue;

            var space = $"{target["namespace"]}";
            var service = $"{target["name"]}";
            if (await HasEndpointAsync(api, space, service, cancellationToken))
                continue;

            var name = NameOf(webhook);
            var cause = $"its service '{space}/{service}' has no endpoint";
            var text = $"The webhook '{name}' refuses every request that it should check, because {cause}. "
                + $"Repair the service, or delete {ObjectFields.Described(Plural, Live)}.";
            findings.Add(new(name, text, IsRelaxed: false));
        }

        return findings;
    }
}

internal sealed record WebhookFault(string Name, string Text, bool IsRelaxed);
