using k8s.Models;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Composition;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Steering;
using Masterplan.Operations.Triggers;

namespace Masterplan.Operations.Plans;

/// <summary>Adds what only a bootstrap's plan has: the cost, the time, and warnings about a changed spec.</summary>
internal sealed class BootstrapPreviews(
    IServiceProvider services,
    ResourceLedger ledger,
    IKubernetesClients kubernetes,
    IWorkflowWalk walk,
    ClusterChecks checks,
    ITriggerStarter triggers,
    SpecHistory history,
    RunPreviews previews)
{
    private const string Incomparable =
        "The stored spec cannot be read, so changes cannot be shown. Check that this is the cluster's spec.";

    private static readonly Operation Bootstrap = Operation.Of<BootstrapOperation>();

    /// <summary>With <paramref name="onlyChanged"/>, a cluster whose spec stays the same is not looked at.</summary>
    public async Task<BootstrapPreview> ReadAsync(RunInput input, bool onlyChanged, CancellationToken token)
    {
        var preview = await ReadAsync(input, onlyChanged, plan => WalkAsync(plan, input, token), token);
        var conflicts = await previews.ConflictsAsync(Bootstrap, new(services, input, token));
        return preview with { Obstacles = [.. conflicts, .. preview.Obstacles] };
    }

    public async Task<BootstrapPreview> ReadAsync(
        RunInput input, bool onlyChanged, Func<ClusterPlan, Task<BootstrapPlan>> look, CancellationToken cancellationToken)
    {
        await checks.UsableAsync(input.Cluster, cancellationToken);
        await new OperationScope(services, input, cancellationToken).CheckRecordsAsync();

        var cluster = input.Cluster;
        var plan = await BootstrapOperation.CheckedPlanAsync(new(services, input, cancellationToken));
        var known = await services.GetRequiredService<ClusterRegistry>().FindAsync(cluster, cancellationToken);
        var current = known?.ReadSpec().LastKnown;
        var next = SpecRevision.Revise(known, cluster, BootstrapOperation.RequestOf(input));
        var after = new StoredSpec(cluster, next.Yaml, next.Resolved, plan.Spec.Kubernetes.Version);
        var fields = current is null ? [] : SpecChanges.Fields(current, plan.Spec);

        var startsEmpty = input.Flag(BootstrapOperation.StartEmpty);
        var skipsWalk = onlyChanged && fields.Count == 0 && !startsEmpty;
        var found = skipsWalk ? new([], [], []) : await look(plan);
        var policies = await NewPoliciesAsync(current, plan, cancellationToken);

        var version = known?.Version ?? plan.Spec.Kubernetes.Version;
        var chain = PlanDuration.Of(plan, found);
        var request = new BootstrapPreview(cluster, plan.Spec.Zone, version, plan.Masters.Count, plan.Workers.Count, chain)
        {
            Workflow = Bootstrap.Id,
            Cloud = CloudName.Of(services.GetRequiredService<CloudEndpoint>().IsRehearsal),
            CostPerMonth = ClusterCost.PerMonth(plan),
            NewerDefaults = after.NewerDefaults(),
            StoredSpec = current,
            Changes = [.. fields.Select(change => $"{change}")],
            ChangedFields = fields,
            Warnings =
            [
                .. Problems(after, isIncomparable: known is not null && current is null),
                .. await history.UndoneByAsync(cluster, fields, cancellationToken),
                .. after.Warnings(),
                .. SpecWarnings.Of(plan.Spec),
                .. await triggers.WarningsAsync(plan.Spec, current, cancellationToken),
                .. UpdateWarnings(current, plan.Spec),
                .. Warnings(plan, found.Replaced, policies),
            ],
        };
        return (BootstrapPreview)request.With(found);
    }

    private async Task<BootstrapPlan> WalkAsync(ClusterPlan plan, RunInput input, CancellationToken cancellationToken)
    {
        var preview = await Preview.OfAsync(services, plan, Bootstrap.Footprint, cancellationToken);
        await walk.WalkAsync(Bootstrap.Id, input.Values, preview, cancellationToken);

        var result = new PreviewResult(preview) { FindsReverts = true };
        return await result.ReadAsync(cancellationToken);
    }

    private static List<string> Problems(StoredSpec after, bool isIncomparable)
    {
        var problems = new List<string>();
        if (after.Problem is { } problem)
            problems.Add(problem);
        if (isIncomparable)
            problems.Add(Incomparable);

        return problems;
    }

    private IEnumerable<string> UpdateWarnings(ClusterSpec? current, ClusterSpec wanted)
    {
        if (current is null)
            yield break;

        // Only the release that stored format 0 issued no certificate for metrics-server.
        var secrets = services.GetRequiredService<ClusterSecrets>();
        var certificates = secrets.Certificates(wanted.Name, CertificateHolders.People);
        if (certificates.Count > 0 && !certificates.ContainsKey(CertificateProfiles.MetricsServer))
        {
            yield return "The first release of Masterplan configured this cluster. "
                + "A bootstrap keeps its versions, but rewrites files and add-ons with stricter settings. "
                + "It restarts etcd and the control plane, one master at a time, and every kubelet.";
        }

        if (SpecChanges.OfSettings(current, wanted) is { Count: > 0 } effects)
        {
            var version = wanted.SettingsVersion;
            var afterwards = string.Join(' ', effects);
            var restarts = "restarts no node";
            if (!current.ConnectsNodes())
                restarts = "restarts the control plane, one master at a time, and the kubelets";
            else if (wanted.ReloadsHaproxy() != current.ReloadsHaproxy())
                restarts = "restarts haproxy, worker by worker";
            yield return $"settingsVersion {version} {restarts}. "
                + $"Ingress connections may be closed once. Afterwards: {afterwards}";
        }

        if (current.OperatingSystem.Version != wanted.OperatingSystem.Version && !wanted.OperatingSystem.Pinned)
        {
            yield return "Only new nodes start from the new image of the operating system. "
                + "Existing nodes update themselves.";
        }
    }

    private static IEnumerable<string> Warnings(
        ClusterPlan plan, IReadOnlyList<string> replaced, IReadOnlyList<string> policies)
    {
        if (replaced.Count > 0)
        {
            var replacesMaster = plan.Masters.Any(master => replaced.Contains(master.Name));
            var nodes = replacesMaster ? "nodes" : "workers";
            var names = string.Join(", ", replaced);
            yield return $"These {nodes} are drained and replaced one at a time, with everything on their disks: {names}.";
        }

        if (policies.Count > 0)
            yield return $"These network policies begin to apply: {string.Join(", ", policies)}.";

        if (plan.Spec.Access.ApiElasticIp && !plan.Spec.Access.ApiCidrs.Contains("0.0.0.0/0"))
        {
            yield return "access.apiCidrs: On Exoscale a port behind a managed elastic IP must be open to all. "
                + "With this list, the API server may not answer at the elastic IP. Set access.apiElasticIp: false.";
        }
    }

    private async Task<IReadOnlyList<string>> NewPoliciesAsync(
        ClusterSpec? current, ClusterPlan plan, CancellationToken cancellationToken)
    {
        var enablesPolicies = current is { AddOns.NetworkPolicies: false } && plan.Spec.AddOns.NetworkPolicies;
        if (!enablesPolicies)
            return [];

        var held = await ledger.ListAsync(plan.Name, cancellationToken);
        if (await kubernetes.FindReadyAsync(plan, held, cancellationToken) is not { } api)
            return ["unknown, as no API server answers"];

        var found = await api.GetAsync(ApiPath.List<V1NetworkPolicy>(), cancellationToken);
        var policies = found?["items"] as JsonArray ?? [];
        var names =
            from policy in policies
            where !policy!.AsObject().IsAppliedByUs()
            let metadata = policy!["metadata"]!
            select $"{metadata["namespace"]}/{metadata["name"]}";
        return [.. names];
    }
}
