using k8s.Models;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health.Usage;

/// <summary>The kinds that depend on a webhook, a policy or an extension can be read and written. Every write is a dry run.</summary>
internal sealed class DependentKinds(UsageProbe probe, CancellationToken token)
{
    public static readonly ApiPath ApiServices = ApiPath.List<V1APIService>();

    private const int MostKinds = 30;
    private const int MostApiServices = 10;
    private const int Attempts = 3;
    private static readonly ApiPath Policies = ApiPath.List<V1ValidatingAdmissionPolicy>();
    private static readonly ApiPath Definitions = ApiPath.List<V1CustomResourceDefinition>();

    /// <summary>An API server waits up to 30 s for a webhook.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(35);

    /// <summary>An error that has lasted this long needs no further attempt.</summary>
    private static readonly TimeSpan Lasting = TimeSpan.FromSeconds(15);

    private readonly List<TrafficPath> _paths = [];
    private readonly Dictionary<string, JsonObject?> _discovery = [];

    /// <summary>The test that began last, with its result so far.</summary>
    private (TrafficPath Path, long Started)? _last;

    private KubernetesApi Api => probe.Api;

    /// <summary>Other tests judge an API server that does not answer, so these tests are then left out.</summary>
    public static async Task<TrafficPath[]> TestAsync(UsageProbe probe)
    {
        DependentKinds? kinds = null;
        var ended = await Observed.ReadAsync(probe.Scope, "Some kinds of objects", Patience,
            own => (kinds = new(probe, own.CancellationToken)).RunAsync());
        if (ended.IsError)
            return [.. kinds!._paths, UsageProbe.PathTo("", UsageKinds.Kubectl).Failed(ended.Reason)];

        return ended.Value ?? [.. kinds!._paths, kinds.Unfinished(ended.Reason)];
    }

    /// <summary>An admission policy chooses its requests as a webhook does.</summary>
    private static JsonObject AsWebhook(JsonObject policy) => new()
    {
        ["name"] = policy.String("metadata.name"),
        ["failurePolicy"] = policy.String("spec.failurePolicy"),
        ["rules"] = policy["spec"]?["matchConstraints"]?["resourceRules"]?.DeepClone(),
        ["namespaceSelector"] = policy.Field("spec.matchConstraints.namespaceSelector")?.DeepClone(),
        ["objectSelector"] = policy.Field("spec.matchConstraints.objectSelector")?.DeepClone(),
    };

    private static TrafficPath Untested(string reason) => UsageProbe.PathTo("", UsageKinds.Write).Skipped(reason);

    /// <summary>A test that has failed or waited long when the time ends may hide a fault.</summary>
    private TrafficPath Unfinished(string reason)
    {
        if (_last is not var (path, started))
            return Untested(reason);
        if (path.Result == TrafficPath.Fails)
            return path.Unknown(path.Detail);

        var waited = probe.Scope.Clock.GetElapsedTime(started);
        return waited > Lasting ? path.Unknown($"A request for '{path.To}' got no answer in {waited.TotalSeconds:0} s.") : Untested(reason);
    }

    private async Task<TrafficPath[]> RunAsync()
    {
        var services = await Api.ItemsAsync(ApiServices, token);
        var aggregated = services.Where(service => service.Field("spec.service") is not null).ToList();
        var webhooks = (await WebhookConfiguration.ListAsync(Api, token)).SelectMany(found => found.Webhooks).ToList();
        webhooks.AddRange((await Api.ItemsAsync(Policies, token)).Select(AsWebhook));
        var namespaces = webhooks.Count == 0 ? [] : await Api.MetadataAsync(ApiPath.List<V1Namespace>(), token);

        // An aggregated server may ignore that a write is a dry run.
        var trials = KindTrial.Plan(webhooks, await Api.MetadataAsync(Definitions, token), namespaces);
        trials.RemoveAll(trial => aggregated.Exists(service => service.String("spec.group") == trial.Group));
        foreach (var trial in trials.Take(MostKinds))
        {
            if (!HasFailed(trial.Webhook) && !HasFailed(trial.Name))
                await RepeatAsync(PathOf(trial), () => TryAsync(trial));
        }

        // An APIService that is not available has its own finding.
        var available = aggregated.FindAll(service => service.String("status.conditions.status") == "True");
        foreach (var service in available.Take(MostApiServices))
            await RepeatAsync(UsageProbe.PathTo(service.String("metadata.name"), UsageKinds.Extension), () => ReadAsync(service));

        if (trials.Count > MostKinds || available.Count > MostApiServices)
            _paths.Add(Untested($"Only the first {MostKinds} kinds and {MostApiServices} APIServices are tried."));

        return [.. _paths.Distinct()];
    }

    private static TrafficPath PathOf(KindTrial trial) => trial switch
    {
        { Webhook.Length: > 0 } => UsageProbe.PathTo(trial.Name, UsageKinds.Write),
        { Converts: true } => UsageProbe.PathTo(trial.Name, UsageKinds.Conversion),
        _ => UsageProbe.PathTo(trial.Name, UsageKinds.Extension),
    };

    private bool HasFailed(string subject) => _paths.Exists(path => path.To == subject && path.Result == TrafficPath.Fails);

    /// <summary>A fault counts when it repeats, because a Service may choose a backend that is just stopping.</summary>
    private async Task RepeatAsync(TrafficPath working, Func<Task<TrafficPath?>> findFault)
    {
        var (clock, attempt) = (probe.Scope.Clock, 1);
        var started = clock.GetTimestamp();
        _last = (working, started);
        while (await findFault() is { } fault)
        {
            _last = (fault, started);
            if (HasFailed(fault.To))
                return;
            if (attempt++ == Attempts || clock.GetElapsedTime(started) > Lasting)
            {
                _paths.Add(fault);
                return;
            }

            await probe.WaitAsync(TimeSpan.FromSeconds(1), token);
        }

        _paths.Add(working);
    }

    private async Task<TrafficPath?> TryAsync(KindTrial trial)
    {
        foreach (var kind in await VersionsOfAsync(trial))
        {
            if (await TryAsync(trial, kind) is { } fault)
                return fault;
        }

        return null;
    }

    private async Task<TrafficPath?> TryAsync(KindTrial trial, ServedKind kind)
    {
        JsonObject? existing = null;
        try
        {
            existing = await FindObjectAsync(trial, kind);
        }
        catch (KubernetesException refusal) when (refusal.Answer is not null)
        {
            // After any other error, such as a Secret that cannot be decrypted, a new object still tests the webhook.
            if (KindFaults.OfRead(trial, UsageError.Of(refusal)) is { } fault)
                return fault;
        }

        if (kind.WriteFor(trial, existing) is not { } write)
            return null;

        try
        {
            if (write.NewObject is { } item)
                await Api.ValidateAsNewAsync(write.Path, item, token);
            else
                await Api.ValidateUnchangedAsync(write.Path, token);
            return null;
        }
        catch (KubernetesException refusal) when (refusal.Answer is not null)
        {
            return KindFaults.OfWrite(trial, UsageError.Of(refusal), write.IsBare);
        }
    }

    /// <summary>An object in the trial's namespace comes first, because the webhook may leave others out.</summary>
    private async Task<JsonObject?> FindObjectAsync(KindTrial trial, ServedKind kind)
    {
        string[] spaces = trial.Webhook.Length > 0 ? [trial.Namespace, ""] : [""];
        foreach (var url in spaces.Select(space => kind.CollectionIn(space).With("limit", 1).WithLabels(trial.Selector)).Distinct())
        {
            var found = kind.IsPrivate ? await Api.MetadataAsync(url, token) : await Api.ItemsAsync(url, token);
            if (found is [var first, ..])
                return first;
        }

        return null;
    }

    private async Task<List<ServedKind>> VersionsOfAsync(KindTrial trial)
    {
        var group = ApiPath.Groups.Below(trial.Group);
        var versions = trial.Group == "" ? ["v1"] : (await DiscoverAsync(group)).Strings("versions.groupVersion");
        var served = new List<ServedKind>();
        foreach (var version in versions.TakeWhile(_ => trial.Converts || served.Count == 0))
        {
            var kinds = KindsIn(version, await DiscoverAsync(ApiPath.OfVersion(version)));
            served.AddRange(kinds.Where(kind => kind.Plural == trial.Plural && kind.Allows("patch")));
        }

        return served;
    }

    private async Task<JsonObject?> DiscoverAsync(string path) =>
        _discovery.TryGetValue(path, out var known) ? known : _discovery[path] = await Api.GetAsync(path, token);

    private static IEnumerable<ServedKind> KindsIn(string version, JsonObject? discovery) =>
        discovery.Fields("resources").Select(resource => new ServedKind(version, resource)).Where(kind => kind.Allows("list"));

    private async Task<TrafficPath?> ReadAsync(JsonObject service)
    {
        var version = $"{service.String("spec.group")}/{service.String("spec.version")}";
        try
        {
            if (KindsIn(version, await Api.GetAsync(ApiPath.OfVersion(version), token)).FirstOrDefault() is { } kind)
                await Api.GetAsync(kind.CollectionIn("default").With("limit", 1), token);

            return null;
        }
        catch (KubernetesException refusal) when (refusal.Answer is not null)
        {
            return KindFaults.OfApiService(service.String("metadata.name"), UsageError.Of(refusal));
        }
    }
}
