using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

[assembly: HealthRule(typeof(NodeRule), rank: 40)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Each node is Ready, and has its units, static pods, CNI plugins and sysctls.</summary>
internal sealed class NodeRule : IHealthRule
{
    public SnapshotParts Needs => SnapshotParts.Nodes | SnapshotParts.Machines;

    public static string KeyOf(string node) => $"node/{node}";

    /// <summary>For a node of a cluster whose API has answered.</summary>
    public static Condition OfReadiness(string name, V1Node? node)
    {
        if (node?.IsReady() == true)
            return Of(name).Holds();

        return Of(name).Fails("A node is not Ready", $"Node '{name}' is not Ready: {WhyNotReady(node)}.");
    }

    public static string WhyNotReady(V1Node? node) => node?.WhyNotReady().TrimEnd('.') ?? "it has no Node object";

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot) =>
        snapshot.Built.SelectMany(node => Judge(snapshot, node));

    private static Condition Of(string node) =>
        new(KeyOf(node), "kubelet", node) { Kind = ConditionKind.Component, IsOfFailedNode = true };

    private static List<Condition> Judge(ClusterSnapshot snapshot, PlannedNode planned)
    {
        var name = planned.Name;
        var ready = snapshot.Nodes.Value is null
            ? ApiServerRule.Unread(snapshot, Of(name), snapshot.Nodes.Reason)
            : OfReadiness(name, snapshot.FindNode(name));
        if (snapshot.FactsOf(name) is not { } facts)
            return [ready.IsFalse && snapshot.IsLost(name) ? ready with { ExplainedBy = MachineRule.KeyOf(name) } : ready];

        var node = new NodeParts(snapshot, planned, facts);
        var parts = node.Judge().ToList();
        if (!ready.IsFalse)
            return [.. parts, ready];

        // A kubelet reports through its master's API server, or its worker's haproxy.
        var cause = parts.Find(part => part is { IsFalse: true, Part: "containerd" or "kubelet" or StaticPods.Haproxy or "cni" });
        if (planned.Role == NodeRole.Master && ApiServerRule.OfMaster(snapshot, name) is { IsFalse: true } server)
            cause ??= server;

        ready = cause is null ? node.AdviseRestart(ready, NodeUnits.Kubelet) : ready with { ExplainedBy = cause.Key };
        return [.. parts.Select(part => part with { IsOfFailedNode = true }), ready];
    }

    private sealed class NodeParts(ClusterSnapshot snapshot, PlannedNode planned, MachineFacts facts)
    {
        private readonly string _node = planned.Name;
        private readonly string _bootstrap = $"bootstrap {snapshot.Cluster}";

        /// <summary>etcd and the API server are asked directly, by their own rules.</summary>
        public IEnumerable<Condition> Judge() =>
        [
            .. facts.Units.Where(unit => unit.Name != NodeUnits.InfraEtcd).Select(unit => OfUnit(unit.Name, unit.State)),
            .. StaticPods.Of(planned.Role).Except([StaticPods.Etcd, StaticPods.ApiServer]).Select(OfStaticPod),
            OfPlugins(),
            OfSysctls(),
        ];

        public Condition AdviseRestart(Condition condition, string unit)
        {
            if (facts.ChangedFiles is [var file, ..])
            {
                var changed = condition with { Cause = $"{condition.Cause} Its file {file} differs from the spec." };
                return changed.AdviseCommand(_bootstrap, "restores its files", Remedy.FilesDiffer);
            }

            if (unit == (facts.FirstInactiveUnit ?? NodeUnits.Kubelet) && facts.Errors.Length > 0)
                condition = condition with { Cause = $"{condition.Cause} {facts.Errors.TrimEnd('.')}." };

            var effect = $"restarts {Path.GetFileNameWithoutExtension(unit)}";
            return condition.AdviseCommand(NodeRemedies.RestartUnit(snapshot, _node, unit), effect);
        }

        private Condition Part(string key, string part) => new(key, part, _node) { Kind = ConditionKind.Component };

        /// <summary>Null if the programs of the reading work.</summary>
        private Condition? Untested(Condition part, MachineReading reading) =>
            facts.Unread.GetValueOrDefault(reading) is { } fault ? part.Unknown(fault.Describe(_node)).Lacks(fault) : null;

        private Condition OfUnit(string unit, string state)
        {
            var name = Path.GetFileNameWithoutExtension(unit);
            var condition = Part($"unit/{name}/{_node}", name);
            var hangs = unit == NodeUnits.Containerd && facts.Sandboxes is null;
            if (state == "active" && !hangs)
                return condition.Holds();
            if (state == "active" && Untested(condition, MachineReading.Sandboxes) is { } untested)
                return untested;

            var symptom = state == "active" ? "does not answer" : $"is not running ({state})";
            return AdviseRestart(condition.Fails("A unit is down", $"{name} on '{_node}' {symptom}."), unit);
        }

        private Condition OfStaticPod(string component)
        {
            var name = $"{component}-{_node}";
            var pod = Part($"pod/{name}", component);
            var title = StaticPods.ControlPlane.Contains(component) ? "A part of the control plane is down" : "A static pod is down";
            if (facts.MissingFiles.Contains(MachineFacts.ManifestOf(component)))
            {
                return pod
                    .Fails(title, $"The manifest of {component} is missing on '{_node}'.")
                    .AdviseCommand(_bootstrap, "restores it", Remedy.FilesDiffer);
            }

            if (Untested(pod, MachineReading.Sandboxes) is { } untested)
                return untested;
            if (facts.Sandboxes is null)
                return pod.Unknown("containerd does not answer.") with { ExplainedBy = $"unit/containerd/{_node}" };

            var runs = facts.Sandboxes.ContainsKey(name);
            if (runs && !snapshot.IsReady(_node))
                return pod.Unknown("The kubelet does not report.") with { ExplainedBy = KeyOf(_node) };
            if (runs && snapshot.UnreadyStaticPods.Failure is { } reason)
                return pod.Unknown(reason);
            if (runs && snapshot.UnreadyStaticPods.Value?.Contains(name) != true)
                return pod.Holds();

            HintedText advice = $"{new Hint("logs", snapshot.Cluster, _node, component)} shows why. "
                + $"{Hint.Of(_bootstrap)} restores its files.";
            return pod
                .Fails(title, $"The static pod '{name}' is not ready.")
                .Advise(advice, Remedy.Run(Remedy.FilesDiffer, _bootstrap));
        }

        private Condition OfPlugins()
        {
            var plugins = Part($"cni/{_node}", "cni");
            var missing = facts.MissingFiles.FirstOrDefault(path => Path.GetDirectoryName(path) != NodePaths.Manifests);
            if (missing is null)
                return Untested(plugins, MachineReading.Files) ?? plugins.Holds();

            return plugins
                .Fails("New pods get no network", $"{missing} is missing on '{_node}', so no new pod starts there.")
                .AdviseCommand(_bootstrap, "restores it");
        }

        private Condition OfSysctls()
        {
            var sysctls = Part($"sysctl/{_node}", "sysctl");
            if (facts.Sysctls.Count == 0)
                return Untested(sysctls, MachineReading.Sysctls) ?? sysctls.Holds();

            var drifts = facts.Sysctls.Select(drift => $"{drift.Key} is {drift.Actual} instead of {drift.Wanted}");
            var values = string.Join(", ", drifts);
            return sysctls
                .Fails("A kernel setting has changed", $"On '{_node}', {values}.")
                .AdviseCommand(_bootstrap, "restores the settings");
        }
    }
}
