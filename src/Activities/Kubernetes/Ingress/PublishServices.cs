using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.ElasticIps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Kubernetes.Ingress;

[Activity("Masterplan", "Cloud",
    "Gives each Service of type LoadBalancer a managed elastic IP that leads to the workers. "
    + "Releases those of deleted Services.",
    DisplayName = "Publish services")]
public sealed class PublishServices : CloudActivity, IPreviewed
{
    private protected override Task<Progress> NextAsync(ClusterScope scope) => AdvanceAsync(scope);

    /// <summary>The manifests of the same run may bring Services, and those are younger than all present ones.</summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        await AttemptAsync(scope);
        var moment = FutureCluster.Now(scope);
        if (!moment.Changes("Service"))
            return;

        var present = await ExposedServices.ListAsync(await scope.AnyApiServerAsync(), scope.CancellationToken);
        var future = moment.Over("Service", present).ConvertAll(service => service.DeepClone().AsObject());
        foreach (var service in future)
            service["metadata"]!["creationTimestamp"] ??= $"{DateTimeOffset.MaxValue:O}";
        WarnOfRefusals(scope, await WithinQuotaAsync(scope, ExposedServices.Decide(scope.Plan, future), await ElasticIpsAsync(scope)));
    }

    private static void WarnOfRefusals(ClusterScope scope, IEnumerable<ExposedService> decided)
    {
        foreach (var service in decided.Where(service => service.Refusal is not null))
            scope.Warn($"Service '{service.Id}' gets no address: {service.Refusal}");
    }

    private static async Task<Progress> AdvanceAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var services = await ExposedServices.ListAsync(api, scope.CancellationToken);
        var decided = await WithinQuotaAsync(
            scope, ExposedServices.Decide(scope.Plan, services), await ElasticIpsAsync(scope));
        var published = decided.Where(service => service.Refusal is null).ToList();
        if (await ReleaseAsync(scope, decided) is { IsDone: false } release)
            return release;
        foreach (var next in new[] { ReserveAllAsync, OpenPortsAsync, AttachAsync })
            if (await next(scope, published) is { IsDone: false } step)
                return step;
        var workers = ExposedServices.WorkerAddresses(await scope.HeldAsync(), scope.Plan);
        var reserved = await ElasticIpsAsync(scope);
        var elasticIps = reserved.ToDictionary(
            ip => ServiceOf(scope, ip), ip => ip.Ip!, StringComparer.Ordinal);
        var now = scope.Clock.GetUnshiftedNow();
        var changes = ExposedServices.Changes(services, decided, elasticIps, workers, now).ToList();
        foreach (var change in changes)
        {
            var verb = change.Content is null ? Verbs.Delete : Verbs.Apply;
            var listed = Change.Of(verb, Subjects.ApiPath, change.Path) with { Fields = change.Fields };
            await scope.ChangeAsync([listed], () => change.ApplyAsync(api, scope.CancellationToken));
        }

        if (!FutureCluster.HasChanged(scope, "Service"))
            WarnOfRefusals(scope, decided);
        return Progress.Done;
    }

    private static async Task<IReadOnlyList<ElasticIp>> ElasticIpsAsync(ClusterScope scope) =>
        [.. (await CloudResources.ElasticIpsAsync(scope))
            .Where(ip =>
                ip.Description?.StartsWith(scope.Plan.ServiceIpPrefix, StringComparison.Ordinal) == true)];

    private static string ServiceOf(ClusterScope scope, ElasticIp ip) =>
        ip.Description![scope.Plan.ServiceIpPrefix.Length..];

    private static async Task<IReadOnlyList<ExposedService>> WithinQuotaAsync(
        ClusterScope scope, IReadOnlyList<ExposedService> decided, IReadOnlyList<ElasticIp> elasticIps)
    {
        var missing = decided
            .Where(service =>
                service.Refusal is null && elasticIps.All(ip => ServiceOf(scope, ip) != service.Id))
            .ToList();
        if (missing.Count == 0
            || (await scope.Cloud.Quotas.ListAsync(scope.CancellationToken))
                .FirstOrDefault(quota => quota.Resource == "elastic-ip") is not { } quota
            || quota.Free >= missing.Count)
            return decided;
        var refused = missing.Skip((int)quota.Free).ToHashSet();
        return [.. decided.Select(service => refused.Contains(service)
            ? service with
            {
                Refusal = $"The quota of {quota.Limit} elastic IPs is used up. Ask Exoscale to raise it.",
            }
            : service)];
    }

    private static async Task<Progress> ReleaseAsync(
        ClusterScope scope, IReadOnlyList<ExposedService> decided)
    {
        var wanted = decided
            .Select(service => scope.Plan.ServiceIpPrefix + service.Id)
            .ToHashSet(StringComparer.Ordinal);
        var surplus = (await ElasticIpsAsync(scope)).Where(ip => !wanted.Remove(ip.Description!)).ToList();
        if (surplus.Count > 0 && await ReleaseAsync(scope, surplus) is { IsDone: false } releasing)
            return releasing;
        foreach (var entry in (await scope.HeldAsync())
            .Where(entry => entry.Kind == ResourceKinds.ElasticIp
                && entry.Name.StartsWith(scope.Plan.ServiceIpPrefix, StringComparison.Ordinal)))
            if (decided.All(service => scope.Plan.ServiceIpPrefix + service.Id != entry.Name))
                await scope.ForgetAsync(entry.Kind, entry.Name);
        return Progress.Done;
    }

    private static async Task<Progress> ReleaseAsync(ClusterScope scope, List<ElasticIp> surplus)
    {
        foreach (var ip in surplus)
            scope.Foresee(new(LossKind.Address, $"{ip.Id}", $"The address {ip.Ip} of Service '{ServiceOf(scope, ip)}' is released."));
        var held = (await WorkersAsync(scope))
            .SelectMany(worker => surplus.Where(ip => worker.ElasticIps.Any(held => held.Id == ip.Id))
                .Select(ip => (Ip: ip, Worker: worker))).ToList();
        var detaching = await CloudOrders.ChangeAllAsync(scope, held,
            pair => scope.Cloud.ElasticIps.DetachAsync(pair.Ip.Id, pair.Worker.Id, scope.CancellationToken),
            pair => Change.Of(
                Verbs.Detach, Subjects.ElasticIp, ServiceOf(scope, pair.Ip), pair.Worker.Name,
                detail: pair.Ip.Ip));
        if (!detaching.IsDone)
            return detaching;
        return await CloudOrders.ChangeAllAsync(
            scope,
            surplus,
            ip => scope.Cloud.ElasticIps.DeleteAsync(ip.Id, scope.CancellationToken),
            ip => Change.Of(Verbs.Release, Subjects.ElasticIp, ServiceOf(scope, ip), detail: ip.Ip));
    }

    private static async Task<Progress> ReserveAllAsync(
        ClusterScope scope, IReadOnlyList<ExposedService> published)
    {
        var reserved = await ElasticIpsAsync(scope);
        var elasticIps = reserved.ToDictionary(ip => ServiceOf(scope, ip), StringComparer.Ordinal);
        foreach (var service in published)
        {
            var step = await ReserveAsync(scope, service, elasticIps.GetValueOrDefault(service.Id));
            if (!step.IsDone)
                return step;
        }

        return Progress.Done;
    }

    private static async Task<Progress> ReserveAsync(
        ClusterScope scope, ExposedService service, ElasticIp? ip)
    {
        var name = scope.Plan.ServiceIpPrefix + service.Id;
        var check = new HealthCheck
        {
            Mode = HealthCheckMode.Tcp,
            Port = service.CheckedPort,
            Interval = 5,
            Timeout = 2,
            StrikesOk = 1,
            StrikesFail = 2,
        };
        if (ip is null)
        {
            return await CloudOrders.CreateAsync(
                scope, name, Change.Of(Verbs.Reserve, Subjects.ElasticIp, service.Id),
                () => scope.Cloud.ElasticIps.CreateAsync(
                    new() { Description = name, Labels = Labels.Of(scope), Healthcheck = check },
                    scope.CancellationToken));
        }

        if (ip.Ip is not { Length: > 0 })
            return CloudOrders.Wait($"The elastic IP of Service '{service.Id}' has no address yet");
        await scope.RecordAsync(ResourceKinds.ElasticIp, name, ip.Id.ToString(), ip.Ip);
        if (ip.Healthcheck?.Port == check.Port)
            return Progress.Done;
        return await CloudOrders.ChangeAsync(
            scope, Change.Of(Verbs.Change, Subjects.HealthCheck, service.Id, detail: ip.Ip),
            () => scope.Cloud.ElasticIps.ChangeHealthCheckAsync(ip.Id, check, scope.CancellationToken));
    }

    /// <summary>Exoscale's health checks come from its own addresses, so the ports are open to all.</summary>
    private static async Task<Progress> OpenPortsAsync(
        ClusterScope scope, IReadOnlyList<ExposedService> published)
    {
        var planned = SecurityGroupLookup.Planned(scope.Plan, ClusterPlan.Word(NodeRole.Worker));
        if (await SecurityGroupLookup.FindWithRulesAsync(scope, planned.Name) is not { } group)
            return Progress.Done;
        var rules = from service in published
                    from port in service.Ports
                    let parts = port.Split('/')
                    let number = int.Parse(parts[0])
                    where !planned.Rules.Any(rule =>
                        rule.Protocol == parts[1] && rule.StartPort == number && rule.Network == "0.0.0.0/0")
                    select new PlannedRule(
                        $"{SecurityRules.OfServices}{service.Id} {port}",
                        parts[1],
                        number,
                        number,
                        "0.0.0.0/0");
        var (missing, surplus) = SecurityRules.Compare(planned with { Rules = [.. rules] },
            [.. group.Rules.Where(SecurityRules.IsOfService)]);
        return await SecurityGroupLookup.AddAsync(scope, group, missing) is { IsDone: false } adding
            ? adding
            : await SecurityGroupLookup.RemoveAsync(scope, [.. surplus.Select(rule => (group, rule))]);
    }

    private static async Task<Progress> AttachAsync(
        ClusterScope scope, IReadOnlyList<ExposedService> published)
    {
        if (published.Count == 0)
            return Progress.Done;
        var elasticIps = await ElasticIpsAsync(scope);
        var missing = (await WorkersAsync(scope)).SelectMany(worker =>
            elasticIps
                .Where(ip => worker.ElasticIps.All(held => held.Id != ip.Id))
                .Select(ip => (Ip: ip, Worker: worker))).ToList();
        return await CloudOrders.ChangeAllAsync(scope, missing,
            pair => scope.Cloud.ElasticIps.AttachAsync(pair.Ip.Id, pair.Worker.Id, scope.CancellationToken),
            pair => Change.Of(Verbs.Attach, Subjects.ElasticIp, ServiceOf(scope, pair.Ip), pair.Worker.Name));
    }

    /// <summary>Lists do not show which elastic IPs an instance has.</summary>
    private static async Task<IReadOnlyList<Instance>> WorkersAsync(ClusterScope scope)
    {
        var names = scope.Plan.Workers.Select(worker => worker.Name).ToHashSet(StringComparer.Ordinal);
        var found = await Task.WhenAll((await CloudResources.InstancesAsync(scope))
            .Where(instance =>
                names.Contains(instance.Name) || scope.Plan.SpareCalled(instance.Name) is not null)
            .Where(instance => !instance.IsLeaving && !instance.IsPrivate)
            .Where(instance => !scope.IsAssumed(instance.Name))
            .Select(instance => scope.Cloud.Instances.FindAsync(instance.Id, scope.CancellationToken)));
        var assumed = scope.Plan.Workers.Where(worker =>
            worker.HasPublicAddress && scope.IsAssumed(worker.Name));
        return
        [
            .. found.OfType<Instance>(),
            .. assumed.Select(worker => new Instance { Name = worker.Name }),
        ];
    }
}
