using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>
/// People install software, and then make a change that endangers it.
/// </summary>
internal static class ApplicationEvents
{
    private const string Autoscaler = $$"""
        ---
        apiVersion: autoscaling/v2
        kind: HorizontalPodAutoscaler
        metadata: {name: {{Successors.Scaled}} }
        spec:
          minReplicas: 3
          maxReplicas: 6
          scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{Successors.Scaled}} }
        """;

    private const string ExportedSecret = """
        apiVersion: v1
        kind: Secret
        metadata:
          name: login
          annotations:
            kubectl.kubernetes.io/last-applied-configuration: |
              {"apiVersion":"v1","kind":"Secret","metadata":{"name":"login"},"stringData":{"word":"sesame"}}
        """;

    private const string RefusedPod = """
        apiVersion: v1
        kind: Namespace
        metadata: {name: draft, labels: {pod-security.kubernetes.io/enforce: baseline}}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: agent}
        spec: {hostPID: true, containers: [{name: app, image: example.org/agent}]}
        """;

    public static IReadOnlyList<EventKind> All { get; } =
    [
        Kind("chart-moves", 40, MoveChartAsync),
        Kind("replicas-leave", 40, HandOverReplicasAsync),
        Kind("foreign-release", 1, NameForeignReleaseAsync),
        Kind("exported-secret", 1, PasteSecretAsync),
        Kind("lone-webhook", 30, DrainWebhookAsync),
        Kind("local-volume", 8, RemoveLocalVolumeAsync),
    ];

    private static EventKind Kind(string name, int steps, Func<Scene, Task<string?>> happen) =>
        new(name, (scene, _) => happen(scene)) { Steps = steps, NeedsHost = true, HappensTwice = true };

    private static ChartSpec Chart(string name, string space) =>
        new() { Name = name, Namespace = space, Repository = "https://charts.example.org", Version = "1.0.0" };

    private static Task<TypedCommand> ApplyAsync(Scene scene, ApplicationSpec entry, ClusterSpec? spec = null)
    {
        spec ??= scene.Plan.Spec;

        // A user's spec may leave no room for these pods.
        var canStart = scene.Plan.Workers.Any(worker => worker.Pool.Taints.Count == 0);
        var entries = spec.Manifests.Concat<ApplicationSpec>(spec.Charts)
            .Where(other => other.Name != entry.Name)
            .Append(entry with { Wait = canStart })
            .ToList();

        spec = spec with { Manifests = [.. entries.OfType<ManifestSpec>()], Charts = [.. entries.OfType<ChartSpec>()] };
        return scene.Terminal.ApplyAsync(spec);
    }

    private static async Task<string?> MoveChartAsync(Scene scene)
    {
        var isInstalled = scene.Plan.Spec.Charts.Any(chart => chart.Name == Successors.Chart);
        var space = isInstalled ? "tools" : "default";
        var values = Yaml.Parse($$"""
            extraObjects:
            - {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: {{Successors.Chart}} } }
            """);

        // These notes pass from the first chart to a manifest.
        var notes = Yaml.Parse($$"""
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: {{Successors.Notes}}, namespace: default}
            data: { {{space}}: here}
            """)!;
        if (!isInstalled)
            values!["extraObjects"]!.AsArray().Add(notes);

        var chart = Chart(Successors.Chart, space) with { Values = new(values!.AsObject()) };
        var manifests = scene.Plan.Spec.Manifests.Where(one => one.Name != Successors.Notes).ToList();
        if (isInstalled)
            manifests.Add(new() { Name = Successors.Notes, Content = notes.ToJsonString() });

        var typed = await ApplyAsync(scene, chart, scene.Plan.Spec with { Manifests = [.. manifests] });
        return $"A person puts a chart into the namespace '{space}', and runs {typed}.";
    }

    private static async Task<string?> HandOverReplicasAsync(Scene scene)
    {
        var isInstalled = scene.Plan.Spec.Manifests.Any(manifest => manifest.Name == Successors.Scaled);
        var (rest, text) = isInstalled ? (Autoscaler, "an autoscaler instead") : ("  replicas: 3", "three replicas");
        var content = $$"""
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: {{Successors.Scaled}} }
            spec:
              selector: {matchLabels: {app: scaled} }
              template:
                metadata: {labels: {app: scaled} }
                spec: {containers: [{name: app, image: example.org/scaled}]}
            {{rest}}
            """;

        await CheckDraftAsync(scene);
        var typed = await ApplyAsync(scene, new ManifestSpec { Name = Successors.Scaled, Content = content });
        return $"A person gives a manifest's Deployment {text}, and runs {typed}.";
    }

    private static async Task<string?> NameForeignReleaseAsync(Scene scene)
    {
        if (scene.Workloads.Find("secrets", Successors.ForeignRecord) is null)
            return scene.Tenants.InstallRelease() ? "Another team installs a Helm release." : null;

        var typed = await ApplyAsync(scene, Chart(Tenants.Release, Workloads.Space));
        return $"A person gives a chart the name of the other team's release, and runs {typed}.";
    }

    private static async Task<string?> PasteSecretAsync(Scene scene)
    {
        var typed = await ApplyAsync(scene, new ManifestSpec { Name = "exported-login", Content = ExportedSecret });
        if (typed.IsNewRun || typed.Errors.Contains("sesame", StringComparison.Ordinal))
            scene.Break(Promise.Secrets, "The password in an exported Secret was stored or printed.");

        return $"A person pastes an exported Secret into the spec, and runs {typed}.";
    }

    private static async Task<string?> DrainWebhookAsync(Scene scene)
    {
        if (!scene.Tenants.GatePods.Any())
            return scene.Tenants.DeployGate() ? "A team deploys the only backend of a webhook." : null;
        if (!scene.Tenants.RegisterGate())
            return null;

        ClusterEvents.Remove(scene, TimeSpan.FromMinutes(45), Workloads.Webhooks, Tenants.Gate, "The team deletes its webhook.");
        MachineEvents.UpdateOperatingSystem(scene);
        var typed = await scene.Terminal.TypeAsync($"maintenance {scene.Name} --now");
        return $"The team's webhook now checks its own pods. A person runs {typed}.";
    }

    private static async Task<string?> RemoveLocalVolumeAsync(Scene scene)
    {
        if (scene.Plan.Workers is not [_, _, .., var worker])
            return null;
        if (scene.Tenants.AddLocalVolume(worker.Name) && scene.Tenants.DeployOn(worker.Name))
            return $"A team runs a pod with a volume on the disk of '{worker.Name}'.";

        await CheckStrandingAsync(scene, worker.Name);
        var hasVolume = scene.Workloads.Find("persistentvolumes", worker.Name) is not null;
        var typed = await scene.Terminal.TypeAsync($"worker-remove {scene.Name} --node {worker.Name}");
        var isNamed = typed.Plan?.Losses is [var first, ..] && first.StartsWith("PersistentVolume", StringComparison.Ordinal);
        if (hasVolume && typed.Plan is { Unreached: [], Obstacles: [] } && !isNamed)
            scene.Break(Promise.Data, $"The plan does not begin with the volume on the disk of '{worker.Name}'.");

        return $"A person runs {typed}.";
    }

    /// <summary>The team reads the plan, and deletes the Deployment that needs the node.</summary>
    private static async Task CheckStrandingAsync(Scene scene, string node)
    {
        if (scene.Workloads.Find("deployments", node).Number("status", "readyReplicas") == 1)
        {
            var dry = await scene.Terminal.DryRunAsync([WorkflowIds.WorkerRemove, scene.Name, "--node", node]);
            if (dry is { ExitCode: ExitCodes.Success, Plan: { Unreached: [] } plan }
                && plan.Workloads.All(one => one.Name != node || one.Outcome == "moves"))
                scene.Break(Promise.Plan, $"The plan does not warn of the pod that only '{node}' can run.");
        }

        scene.Workloads.Delete("deployments", node);
    }

    /// <summary>The first draft of a manifest has a pod that its namespace refuses.</summary>
    private static async Task CheckDraftAsync(Scene scene)
    {
        var draft = new ManifestSpec { Name = "draft", Namespace = "draft", Content = RefusedPod };
        var spec = scene.Plan.Spec with { Manifests = [.. scene.Plan.Spec.Manifests, draft] };
        var file = scene.Terminal.Write(spec, "draft.yaml");
        var passed = await scene.Terminal.DryRunAsync(["bootstrap", scene.Name, "--spec", file]);
        if (passed is { ExitCode: ExitCodes.Success, Plan: { Unreached: [], NotPreviewed: [] } })
            scene.Break(Promise.Plan, "A dry run passes a pod that Pod Security refuses.");
    }
}
