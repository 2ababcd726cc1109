using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.Ingress;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.ElasticIps;

namespace Masterplan.Activities.Cloud.Provisioning;

[Activity("Masterplan", "Cloud",
    "Reserves the elastic IP at which people reach the API servers, and that of ingress. "
    + "Releases the first if the spec has none.",
    DisplayName = "Reserve elastic IP")]
public sealed class ReserveElasticIp : CloudActivity, IPreviewed
{
    private protected override async Task<Progress> NextAsync(ClusterScope scope) =>
        await AdvanceAsync(scope) is { IsDone: false } step
            ? step
            : await IngressAddress.ReserveAsync(scope);

    private static async Task<Progress> AdvanceAsync(ClusterScope scope)
    {
        if (!scope.Plan.Spec.Access.ApiElasticIp)
            return await DirectApi.ReleaseAddressAsync(scope);

        var name = scope.Plan.ElasticIpDescription;
        var ofIngress = await IngressAddress.EntryAsync(scope);
        var ours = (await CloudResources.ElasticIpsAsync(scope))
            .Where(ip =>
                ip.Description != scope.Plan.IngressIpDescription && $"{ip.Id}" != ofIngress?.ResourceId)
            .FirstOrDefault(ip =>
                ip.Description?.StartsWith(scope.Plan.ServiceIpPrefix, StringComparison.Ordinal) != true);
        var check = HealthCheck(scope.Plan.Spec.Kubernetes.ApiPort);
        if (ours?.Healthcheck is { } found
            && (found.Mode, found.Port, found.Uri) != (check.Mode, check.Port, check.Uri))
            return await CloudOrders.ChangeAsync(
                scope, Change.Of(Verbs.Correct, Subjects.HealthCheck, Subjects.OfApi),
                () => scope.Cloud.ElasticIps.ChangeHealthCheckAsync(ours.Id, check, scope.CancellationToken));
        if (ours is { Ip.Length: > 0 })
            return await CloudOrders.FoundAsync(
                scope, ResourceKinds.ElasticIp, name, ours.Id.ToString(), ours.Ip);
        if (ours is not null)
            return CloudOrders.Wait("The elastic IP has no address yet");
        if (await scope.FindAsync(ResourceKinds.ElasticIp, name) is { Address: { } lost })
            scope.Warn(
                $"The elastic IP {lost} was deleted, so the API gets a new address. "
                + "Create kubeconfigs again, and change DNS.");
        var desired = new NewElasticIp { Description = name, Labels = Labels.Of(scope), Healthcheck = check };
        return await CloudOrders.CreateAsync(
            scope, name, Change.Of(Verbs.Reserve, Subjects.ElasticIp, Subjects.OfApi),
            () => scope.Cloud.ElasticIps.CreateAsync(desired, scope.CancellationToken));
    }

    /// <summary>API servers allow anonymous reads of /readyz.</summary>
    private static HealthCheck HealthCheck(int port) => new()
    {
        Mode = HealthCheckMode.Https,
        Port = port,
        Uri = "/readyz",
        Interval = 5,
        Timeout = 2,
        StrikesOk = 1,
        StrikesFail = 2,
        TlsSkipVerify = true,
    };
}
