using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator.Events;

/// <summary>An application loses the login of its registry, so no evicted pod of it starts again.</summary>
internal static class RegistryEvents
{
    public const string Catalog = "catalog";

    private const string Login = """
        type: kubernetes.io/dockerconfigjson
        stringData:
          .dockerconfigjson: '{"auths": {"private.example.org": {"username": "rehearsal", "password": "sesame"}}}'
        """;

    private const string Deployment = $$"""
        spec:
          replicas: 2
          selector: {matchLabels: {app: {{Catalog}} } }
          template:
            metadata: {labels: {app: {{Catalog}} } }
            spec:
              imagePullSecrets: [{name: {{Catalog}} }]
              containers: [{name: app, image: 'private.example.org/catalog:1', imagePullPolicy: Always}]
        """;

    public static EventKind PullsRefused { get; } = new("pulls-refused", RefuseAsync)
    {
        Steps = 20,
        HappensTwice = true,
        NeedsHost = true,
        MakesRunsWait = true,
    };

    public static bool LogIn(Scene scene) =>
        scene.Workloads.Try(objects => Workloads.Create(objects, "secrets", Catalog, Login));

    public static List<JsonObject> PodsOf(Scene scene)
    {
        var pods = scene.World.Cluster?.Objects.List("pods", Workloads.Space) ?? [];
        return [.. pods.Where(pod => !pod.IsEnding() && pod.Text("metadata", "labels", "app") == Catalog)];
    }

    private static async Task<string?> RefuseAsync(Scene scene, Random random)
    {
        if (scene.Workloads.Find("deployments", Catalog) is null)
            return Deploy(scene) ? "A team deploys an application from a private registry." : null;
        if (!scene.Workloads.Delete("secrets", Catalog))
            return null;

        scene.Agenda.After(random.Minutes(60, 600), () =>
        {
            if (LogIn(scene))
                scene.Story.Add("end", "The team renews the login of its registry.");
        });
        MachineEvents.UpdateOperatingSystem(scene);
        var typed = await scene.Terminal.TypeAsync($"maintenance {scene.Name} --now");
        return $"The team's registry refuses all pulls. A person runs {typed}.";
    }

    private static bool Deploy(Scene scene) =>
        LogIn(scene)
            && scene.Workloads.Try(objects => Workloads.Create(objects, "deployments", Catalog, Deployment));
}
