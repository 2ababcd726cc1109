using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.ElasticIps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Kubernetes.Ingress;

[Activity("Masterplan", "Cloud",
    "Attaches the elastic IP of ingress to new workers, and waits until they serve it. Releases it if the spec has none.",
    DisplayName = "Publish ingress")]
public sealed class PublishIngress : CloudActivity, IPreviewed
{
    private static readonly StepProperty<string> ServingSince = new("ServingSince");

    /// <summary>A repair must not wait for good. The health check keeps requests from a worker that cannot serve them.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private protected override async Task<Progress> NextAsync(ClusterScope scope)
    {
        if (await IngressAddress.EntryAsync(scope) is null)
            return Progress.Done;

        var ip = await IngressAddress.FindAsync(scope);
        if (!scope.Plan.Spec.AddOns.IngressElasticIp)
            return await ReleaseAsync(scope, ip);
        if (ip is null)
        {
            scope.Warn($"The elastic IP of ingress was deleted. `masterplan bootstrap {scope.Cluster}` reserves a new one.");
            return Progress.Done;
        }

        if (await AttachAsync(scope, ip.Id) is { IsDone: false } attaching)
            return attaching;
        if (await HasTraefikAsync(scope) && await IngressAddress.CorrectCheckAsync(scope, ip) is { IsDone: false } correcting)
            return correcting;
        return await WaitAsync(scope);
    }

    /// <summary>After a cancelled move, the spec names Traefik while NGINX still serves.</summary>
    private static async Task<bool> HasTraefikAsync(ClusterScope scope) =>
        IngressAddress.IsTraefik(scope)
        && !await scope.ObserveAsync(async () => await IngressHandover.HasNginxThePortsAsync(scope, await scope.AnyApiServerAsync()));

    private static async Task<Progress> AttachAsync(ClusterScope scope, Guid ip)
    {
        var configured = (await scope.NodesAsync()).Where(row => row.ConfiguredAt is not null).Select(row => row.Name).ToHashSet();
        var assumed = scope.Assumed<AssumedAttachments>()?.Nodes;
        var missing = (await WorkersAsync(scope))
            .Where(worker => worker.State.IsPoweredOn() && !worker.Has(ip))
            .Where(worker => assumed?.Add(worker.Name) ?? configured.Contains(worker.Name))
            .ToList();
        if (missing.Count > 0)
            scope.Context.Set(ServingSince, "");

        return await CloudOrders.ChangeAllAsync(scope, missing,
            worker => scope.Cloud.ElasticIps.AttachAsync(ip, worker.Id, scope.CancellationToken),
            worker => Change.Of(Verbs.Attach, Subjects.ElasticIp, Subjects.OfIngress, worker.Name));
    }

    /// <summary>The next step may take another worker away.</summary>
    private static async Task<Progress> WaitAsync(ClusterScope scope)
    {
        if (scope.Context.Get(ServingSince) is "" && IngressAddress.IsTraefik(scope)
            && await TraefikAddOn.StartingAsync(scope, await scope.AnyApiServerAsync()) is { } starting)
        {
            if (Spent(scope.Context) < Patience)
                return CloudOrders.Wait(starting);
            scope.Warn($"{starting}. The elastic IP sends no requests there until it is.");
        }

        return IngressAddress.WaitForGrace(scope, ServingSince, "Exoscale checks the new workers");
    }

    private static async Task<Progress> ReleaseAsync(ClusterScope scope, ElasticIp? ip)
    {
        if (ip is not null)
        {
            var loss = new Loss(LossKind.Address, $"{ip.Id}", $"The address {ip.Ip} of ingress is released.");
            await DataLoss.OfResource("Release the address of ingress", loss).ConfirmAsync(scope);

            var holders = (await WorkersAsync(scope)).Where(worker => worker.Has(ip.Id));
            if (await IngressAddress.DetachAsync(scope, ip.Id, [.. holders]) is { IsDone: false } detaching)
                return detaching;

            var releasing = await CloudOrders.ChangeAsync(
                scope, Change.Of(Verbs.Release, Subjects.ElasticIp, Subjects.OfIngress),
                () => scope.Cloud.ElasticIps.DeleteAsync(ip.Id, scope.CancellationToken));
            if (!releasing.IsDone)
                return releasing;
        }

        await scope.ForgetAsync(ResourceKinds.ElasticIp, scope.Plan.IngressIpDescription);
        return Progress.Done;
    }

    /// <summary>Those with a public address. Lists do not show which elastic IPs an instance has.</summary>
    internal static async Task<IEnumerable<Instance>> WorkersAsync(ClusterScope scope)
    {
        var entries = (await scope.HeldAsync())
            .Where(entry => entry is { Kind: ResourceKinds.Instance, ResourceId: not null, Address: not null })
            .Where(entry => scope.Plan.FindNode(entry.Name) is { Role: NodeRole.Worker });
        return (await Task.WhenAll(entries.Select(FindAsync))).OfType<Instance>();

        async Task<Instance?> FindAsync(LedgerEntry entry) => scope.IsAssumed(entry.Name)
            ? new() { Name = entry.Name, State = InstanceState.Running }
            : await scope.Cloud.Instances.FindAsync(Guid.Parse(entry.ResourceId!), scope.CancellationToken);
    }
}
