using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Health.Usage;

[assembly: HealthRule(typeof(ReportRule), rank: 57)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>
/// Believes Kubernetes: no object that the cluster needs has a bad condition, is stuck in its deletion, or shares an address or a port.
/// An application's own trouble is only care.
/// </summary>
internal sealed class ReportRule : IHealthRule
{
    private const string Key = "kubernetes";
    private const int MostOfKind = 5;

    public SnapshotParts Needs => SnapshotParts.Drift;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        var reports = snapshot.Drift.Reports;
        if (reports.Value is null)
            return reports.Failure is null ? [] : [new Condition(Key, Key).Uncompared(reports)];

        // One cause gives many pods of a node the same fault.
        return reports.Value
            .OrderBy(report => report.IsOfApplication)
            .GroupBy(report => report.Kind)
            .SelectMany(alike => alike.GroupBy(KeyOf).Take(MostOfKind))
            .Select(same => Of(same.Key, [.. same]));
    }

    private static string PartOf(ReportKind kind) => kind switch
    {
        ReportKind.BadCondition => "condition",
        ReportKind.StuckDeletion => "deletion",
        ReportKind.SharedAddress => "address",
        _ => "host-port",
    };

    private static string KeyOf(ObjectReport report) => report is { Subject.Kind: "pod", IsOfApplication: false }
        ? $"{Key}/{PartOf(report.Kind)}/{report.Node}"
        : $"{Key}/{PartOf(report.Kind)}/{report.Subject.Kind}/{report.Subject.Id}";

    private static Condition Of(string key, List<ObjectReport> reports)
    {
        var report = reports[0];
        var cause = reports.Count > 1 ? $"{report.Cause} There are {reports.Count} such cases in all." : report.Cause;
        var (title, work) = Describe(report);
        var when = report.Kind is ReportKind.SharedAddress or ReportKind.SharedPort ? Remedy.HeldTwice : Remedy.Always;
        var condition = new Condition(key, PartOf(report.Kind), report.Node) { Breaks = EffectsOf(report.Kind) }
            .Fails(title, cause)
            .Advise(work, Remedy.Work(when, work));
        return report.IsOfApplication ? condition.AsCare() : condition;
    }

    private static (string Title, string Work) Describe(ObjectReport report)
    {
        var (describe, delete) = (report.Subject.Kubectl("describe"), report.Subject.Kubectl("delete"));
        return report.Kind switch
        {
            ReportKind.BadCondition => ("Kubernetes reports a fault", $"Remove that cause. {describe} shows more."),
            ReportKind.StuckDeletion => (
                "A deletion does not end", $"Repair the controller or kubelet that should end it. {describe} shows more."),
            ReportKind.SharedAddress when report.Subject.Kind == "pod" => (
                "Two pods have one address",
                "Drain the node and reboot it. Its CNI plugin may have lost the list of the addresses that are in use."),
            ReportKind.SharedAddress => ("An address is held twice", $"Give one of them another address. {describe} shows more."),
            _ => ("A port of a node is held twice", $"Choose another port in its manifest, or remove it with {delete}."),
        };
    }

    private static IReadOnlyList<string> EffectsOf(ReportKind kind) => kind switch
    {
        ReportKind.SharedAddress => [TrafficParts.PodNetwork, TrafficParts.Mtu, TrafficParts.Dns, TrafficParts.Api, UsageKinds.Route],
        ReportKind.SharedPort => [TrafficParts.Ingress, TrafficParts.NodeToNode, UsageKinds.Log, .. Effects.OfIngressAddress],
        _ => [],
    };
}
