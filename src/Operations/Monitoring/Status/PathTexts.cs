using Masterplan.Activities.Health.Traffic;

namespace Masterplan.Operations.Monitoring.Status;

internal static class PathTexts
{
    public static OrderedDictionary<string, string> Labels { get; } = new(LabelsOfNetwork)
    {
        [PathKinds.RealPod] = "Running pods",
        [PathKinds.OwnPod] = "Node to its pods",
        [PathKinds.EachDns] = "Each DNS server",
        [PathKinds.Admission] = "Admission",
        [PathKinds.NewPod] = "New pods",
        [UsageKinds.ApiAddress] = "API addresses",
        [UsageKinds.IngressAddress] = "Ingress addresses",
        [UsageKinds.Route] = "Ingress routes",
        [UsageKinds.LoadBalancer] = "Load balancers",
        [UsageKinds.NodePort] = "Node ports",
        [UsageKinds.HostPort] = "Host ports",
        [UsageKinds.Outbound] = "Outgoing traffic",
        [UsageKinds.OutsideName] = "Outside names",
        [UsageKinds.Creation] = "New workloads",
        [UsageKinds.Write] = "Webhooks",
        [UsageKinds.Policy] = "Admission policies",
        [UsageKinds.Conversion] = "Conversions",
        [UsageKinds.Extension] = "Extensions",
        [UsageKinds.Leader] = "Leaders",
        [UsageKinds.Permission] = "Roles",
        [UsageKinds.Controller] = "Controllers",
        [UsageKinds.Room] = "Scheduling",
        [UsageKinds.Capacity] = "Capacity",
        [UsageKinds.Start] = "Pending pods",
        [UsageKinds.Log] = "Logs",
        [UsageKinds.Exec] = "kubectl exec",
        [UsageKinds.Kubectl] = "kubectl",
        [UsageKinds.Secret] = "Secrets",
        [UsageKinds.Token] = "Tokens",
    };

    private static Dictionary<string, string> LabelsOfNetwork => NetworkMatrix.Cells.ToDictionary(cell => cell.Kind, cell => cell.Label);

    /// <summary>A cluster can be healthy although its drift could not be read, but not in silence.</summary>
    public static IEnumerable<string> Gaps(ClusterStatus status)
    {
        var unread =
            from condition in status.Conditions
            where condition.IsUnknown && status.Health == HealthVerdict.Healthy
            select $"Not checked: {condition.Cause}";
        return Gaps(status.Paths).Concat(unread.Distinct());
    }

    /// <summary>One line for each reason. A path without an excuse is a finding instead.</summary>
    public static IEnumerable<string> Gaps(IEnumerable<TrafficPath> paths) =>
        from path in paths
        where path.IsSkipped
        group Labels.GetValueOrDefault(path.Kind, path.Kind) by path.Detail into alike
        let labels = string.Join(", ", alike.Distinct())
        select $"Not tested: {labels}. {alike.Key}";
}
