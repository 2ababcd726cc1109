using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Controllers;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Plan;

namespace Masterplan.Scenarios.Turns;

/// <summary>Workloads whose pods start only while the Secret 'login' exists.</summary>
internal sealed class PrivateApps(Stage stage)
{
    public const string Login = """
        kind: Secret
        metadata: {name: login}
        type: kubernetes.io/dockerconfigjson
        stringData:
          .dockerconfigjson: '{"auths": {"private.example.org": {"username": "rehearsal", "password": "sesame"}}}'
        """;

    public static string App(string name, int replicas, string kind = "Deployment", string pod = "") =>
        Pods.Deployment(name, $"imagePullSecrets: [{{name: login}}], {pod}", replicas, "imagePullPolicy: Always")
            .Replace("image: app", "image: 'private.example.org/app:1'")
            .Replace("Deployment", kind);

    public async Task CreateAsync(params string[] manifests)
    {
        var objects = await ObjectsAsync();
        foreach (var item in manifests.Select(manifest => Yaml.Parse(manifest)!.AsObject()))
            objects.Create($"{item["kind"]}s".ToLowerInvariant(), "default", item);

        await Pods.SettleAsync(stage);
    }

    public Task LogOutAsync() => DeleteAsync("secrets", "login");

    public async Task DeleteAsync(string plural, string name)
    {
        var objects = await ObjectsAsync();
        objects.Delete(plural, objects.Find(plural, "default", name)!);
    }

    public async Task<int> WorkingAsync(string name) => (await ObjectsAsync()).List("pods", "default")
        .Count(pod => pod.Text("metadata", "labels", "app") == name && !pod.IsEnding() && Budgets.IsReady(pod));

    private async Task<Registry> ObjectsAsync() => (await stage.ApiClusterAsync()).Objects;
}
