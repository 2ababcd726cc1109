using System.Text.Json.Nodes;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Processes;

namespace Masterplan.StandIns.Kubelet;

/// <summary>Stands in for crictl where Masterplan asks it: images can always be pulled, and pods are those that the kubelet runs.</summary>
internal static class CrictlStandIn
{
    public static async Task RunAsync(IReadOnlyList<string> arguments)
    {
        switch (arguments)
        {
            case ["--version"]:
                Console.WriteLine("crictl version stand-in");
                return;
            case ["pull", var image] when image.Contains('/') && image.Contains(':'):
                Console.WriteLine($"Image is up to date for {image}");
                return;
            case ["inspecti", "-q", var image]:
                throw new RefusalException($"no such image \"{image}\" present");
            case ["stopp", ..]:
                await Task.WhenAll(
                    PodUnit.All().Where(pod => arguments.Skip(1).Any(pod.Hash.StartsWith)).Select(pod => PodUnit.StopAsync(pod.Unit)));
                return;
            case ["pods", "--label", var label, "-o", "json"]:
                var (states, wanted) = (await PodUnit.StatesAsync(), label.Split('='));
                var ready = PodUnit.All()
                    .Where(pod => LabelOf(pod, wanted[0]) == wanted[1] && states.TryGetValue(pod.Unit, out var state)
                        && state.State is not ("inactive" or "failed"));
                Console.WriteLine(new JsonObject { ["items"] = Json.Array(ready.Select(Item)) }.ToJsonString());
                return;
            default:
                throw new RefusalException($"crictl's stand-in does not know '{string.Join(' ', arguments)}'.");
        }
    }

    private static string? LabelOf(PodUnit pod, string key) =>
        key == "io.kubernetes.pod.namespace" ? pod.Pod.Namespace() : pod.Pod.Text("metadata", "labels", key);

    private static JsonObject Item(PodUnit pod) => new()
    {
        ["id"] = pod.Hash,
        ["metadata"] = new JsonObject { ["name"] = pod.Pod.Name(), ["uid"] = pod.Hash, ["namespace"] = pod.Pod.Namespace() },
        ["state"] = "SANDBOX_READY",
    };
}
