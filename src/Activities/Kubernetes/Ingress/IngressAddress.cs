using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.ElasticIps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Kubernetes.Ingress;

/// <summary>The managed elastic IP in front of the workers' ports 80 and 443.</summary>
internal static class IngressAddress
{
    private static readonly StepProperty<string> DetachedAt = new("IngressDetachedAt");

    /// <summary>For two health checks of a new worker, and for the last requests of one that leaves.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(15);

    public static Task<LedgerEntry?> EntryAsync(ClusterScope scope) =>
        scope.FindAsync(ResourceKinds.ElasticIp, scope.Plan.IngressIpDescription);

    /// <summary>A person may have changed its description.</summary>
    public static async Task<ElasticIp?> FindAsync(ClusterScope scope)
    {
        var id = (await EntryAsync(scope))?.ResourceId;
        var ours = await CloudResources.ElasticIpsAsync(scope);
        return ours.FirstOrDefault(ip => $"{ip.Id}" == id) ?? ours.FirstOrDefault(ip => ip.Description == scope.Plan.IngressIpDescription);
    }

    public static async Task<Progress> ReserveAsync(ClusterScope scope)
    {
        if (!scope.Plan.Spec.AddOns.IngressElasticIp)
            return Progress.Done;

        var name = scope.Plan.IngressIpDescription;
        if (await FindAsync(scope) is not { } found)
        {
            if (await EntryAsync(scope) is { Address: { } lost })
                scope.Warn($"The elastic IP {lost} was deleted, so ingress gets a new address. Change DNS.");
            var desired = new NewElasticIp { Description = name, Labels = Labels.Of(scope), Healthcheck = CheckOf(scope) };
            return await CloudOrders.CreateAsync(
                scope, name, Change.Of(Verbs.Reserve, Subjects.ElasticIp, Subjects.OfIngress),
                () => scope.Cloud.ElasticIps.CreateAsync(desired, scope.CancellationToken));
        }

        if (found.Ip is not { Length: > 0 })
            return CloudOrders.Wait("The elastic IP of ingress has no address yet");
        await scope.RecordAsync(ResourceKinds.ElasticIp, name, $"{found.Id}", found.Ip);

        // Only Traefik answers the HTTP check. So that check ends before a move, and begins after it.
        return IsTraefik(scope) ? Progress.Done : await CorrectCheckAsync(scope, found);
    }

    public static bool IsTraefik(ClusterScope scope) => scope.Plan.Spec.AddOns.Ingress == IngressRules.Traefik;

    public static async Task<Progress> CorrectCheckAsync(ClusterScope scope, ElasticIp ip)
    {
        var check = CheckOf(scope);
        if (ip.Healthcheck is not { } found || (found.Mode, found.Port, check.Uri ?? found.Uri) == (check.Mode, check.Port, found.Uri))
            return Progress.Done;
        return await CloudOrders.ChangeAsync(
            scope, Change.Of(Verbs.Change, Subjects.HealthCheck, Subjects.OfIngress),
            () => scope.Cloud.ElasticIps.ChangeHealthCheckAsync(ip.Id, check, scope.CancellationToken));
    }

    /// <summary>Precedes the deletion of a worker, which the health check would notice only after requests have failed.</summary>
    public static async Task<Progress> WithdrawAsync(ClusterScope scope, string node, Guid? instance)
    {
        if (!scope.Plan.Spec.AddOns.IngressElasticIp || await EntryAsync(scope) is not { ResourceId: { } id })
            return Progress.Done;

        var found = instance is null ? null : await scope.Cloud.Instances.FindAsync(instance.Value, scope.CancellationToken);
        var isAssumed = scope.Assumed<AssumedAttachments>()?.Nodes.Remove(node) == true;
        if (isAssumed || (found is { IsLeaving: false } && found.Has(Guid.Parse(id))))
        {
            scope.Context.Set(DetachedAt, "");
            return await DetachAsync(scope, Guid.Parse(id), [found ?? new() { Name = node }]);
        }

        return WaitForGrace(scope, DetachedAt, $"Worker '{node}' answers its last requests");
    }

    public static Task<Progress> DetachAsync(ClusterScope scope, Guid ip, IReadOnlyList<Instance> workers) =>
        CloudOrders.ChangeAllAsync(scope, workers,
            worker => scope.Cloud.ElasticIps.DetachAsync(ip, worker.Id, scope.CancellationToken),
            worker => Change.Of(Verbs.Detach, Subjects.ElasticIp, Subjects.OfIngress, worker.Name));

    public static bool Has(this Instance instance, Guid ip) => instance.ElasticIps.Any(attached => attached.Id == ip);

    /// <summary>The grace begins at the first call after the step has set the property to an empty string.</summary>
    public static Progress WaitForGrace(ClusterScope scope, StepProperty<string> property, string waiting) =>
        scope.WaitWhile(IsInGrace(scope, property), CloudOrders.Wait(waiting));

    private static bool IsInGrace(ClusterScope scope, StepProperty<string> property)
    {
        if (scope.Context.Get(property) is not { } began)
            return false;

        var now = scope.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        if (began.Length > 0)
            return now - long.Parse(began, CultureInfo.InvariantCulture) < scope.Tempo.ToReal(Grace).TotalMilliseconds;
        scope.Context.Set(property, $"{now}");
        return true;
    }

    /// <summary>Each worker has its own Traefik. NGINX is behind a Service, so haproxy is all that a worker needs.</summary>
    private static HealthCheck CheckOf(ClusterScope scope)
    {
        var check = new HealthCheck { Mode = HealthCheckMode.Tcp, Port = 80, Interval = 5, Timeout = 2, StrikesOk = 2, StrikesFail = 2 };
        return IsTraefik(scope) ? check with { Mode = HealthCheckMode.Http, Uri = TraefikAddOn.HealthPath } : check;
    }
}

/// <summary>The workers to which a preview has attached the address.</summary>
internal sealed class AssumedAttachments
{
    public HashSet<string> Nodes { get; } = new(StringComparer.Ordinal);
}
