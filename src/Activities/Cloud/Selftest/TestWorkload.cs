using System.Text.RegularExpressions;
using k8s.Models;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>A Deployment of the self-test, with the other objects of its manifest.</summary>
internal sealed partial class TestWorkload(ClusterScope scope, KubernetesApi api, string name)
{
    public static async Task<TestWorkload> OpenAsync(ClusterScope scope, string name) =>
        new(scope, await scope.AnyApiServerAsync(), name);

    /// <summary>The text becomes part of a command, so it is one word.</summary>
    public static string CheckText(string text) => Word().IsMatch(text)
        ? text
        : throw new ConfigurationException("The step", "text", "Use only letters, digits and dashes.");

    public async Task ApplyAsync(string image, string text = "")
    {
        var manifest = typeof(TestWorkload).Assembly.GetManifestResourceStream($"Selftest/{name}.yaml")!;
        using var reader = new StreamReader(manifest);
        var yaml = (await reader.ReadToEndAsync(scope.CancellationToken))
            .Replace("\"{{image}}\"", JsonSerializer.Serialize(image), StringComparison.Ordinal)
            .Replace("{{text}}", text, StringComparison.Ordinal);
        foreach (var item in YamlObjects.Parse(yaml))
        {
            var path = ApiPath.Of(item);
            if (ObjectDrift.IsAsDesired(item, await api.GetAsync(path, scope.CancellationToken)))
                continue;

            var change = Change.Of(Verbs.Apply, Subjects.ApiPath, path);
            await scope.ChangeAsync([change], () => api.ApplyAsync(path, item, scope.CancellationToken));
        }
    }

    /// <summary>Waits until the Deployment has only its newest pod, and returns that pod's node.</summary>
    public async Task<string> NodeAsync()
    {
        var token = scope.CancellationToken;
        var deployment = await api.GetAsync(ApiPath.Of<V1Deployment>(SelftestSpec.Namespace, name), token)
            ?? throw new SelftestException($"The Deployment '{name}' is missing.");
        var pods = await api.ItemsAsync(ApiPath.List<V1Pod>(SelftestSpec.Namespace).WithLabels($"app={name}"), token);
        var staying = pods.Where(pod => pod.Field("metadata.deletionTimestamp") is null).ToList();
        var obstacle = Rollouts.Obstacle("Deployment", deployment);
        if (obstacle is null && staying.Find(pod => pod.String("status.phase") == "Running") is { } running)
            return running.String("spec.nodeName");

        var cause = staying.SelectMany(pod => pod.Strings("status.containerStatuses.state.waiting.message"))
            .Concat(staying.SelectMany(pod => pod.Strings("status.conditions.message")))
            .FirstOrDefault();
        obstacle ??= "has no running pod";
        throw new NotYetException($"The Deployment '{name}' {obstacle}. {cause}".Trim());
    }

    /// <summary>Where a node mounts the volume of the claim that has the Deployment's name.</summary>
    public async Task<string> VolumeFolderAsync()
    {
        var claims = await BoundClaim.ListAsync(scope, api);
        var claim = claims.Find(one => (one.Namespace, one.Name) == (SelftestSpec.Namespace, name))
            ?? throw new NotYetException($"The PVC '{name}' has no volume");
        return $"{VolumePaths.Staging(claim.Volume.String("spec.csi.volumeHandle"))}/globalmount";
    }

    [GeneratedRegex(@"\A[A-Za-z0-9-]{1,100}\z")]
    private static partial Regex Word();
}
