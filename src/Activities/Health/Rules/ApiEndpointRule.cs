using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Health.Traffic;

[assembly: HealthRule(typeof(ApiEndpointRule), rank: 46)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>
/// The Service 'kubernetes' leads only to masters. Tests repeat a failed request, and so miss one bad endpoint.
/// </summary>
internal sealed class ApiEndpointRule : IHealthRule
{
    private const string Work = "Delete that EndpointSlice. If it returns, stop the API server at that address.";

    public SnapshotParts Needs => SnapshotParts.Drift;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        var endpoints = new Condition("api-endpoints", "endpoints");
        if (snapshot.Drift.IsBesideRun)
            return [endpoints.Uncompared("An unfinished run may change the masters.")];
        if (snapshot.Drift.ApiSlices.Value is not { } slices)
            return [endpoints.Uncompared(snapshot.Drift.ApiSlices)];

        // A removed master has left the spec before its machine is deleted.
        var masters = snapshot.Held
            .Where(entry => snapshot.Plan.FindNode(entry.Name) is not { Role: NodeRole.Worker })
            .SelectMany(entry => new[] { entry.Address, entry.PrivateAddress });
        var strays =
            from slice in slices
            from endpoint in slice["endpoints"] as JsonArray ?? []
            let address = $"{endpoint["addresses"]![0]}"
            where !masters.Contains(address)
            select $"EndpointSlice default/{slice["metadata"]!["name"]} has {address}, which is no master.";
        if (strays.FirstOrDefault() is not { } cause)
            return [endpoints.Holds()];

        endpoints = endpoints with { Breaks = [TrafficParts.Api, TrafficParts.KubeProxy] };
        return [endpoints.Fails("Some requests miss the API", cause).Advise(Work, Remedy.Work(Remedy.Always, Work))];
    }
}
