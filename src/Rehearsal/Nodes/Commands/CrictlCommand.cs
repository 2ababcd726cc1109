using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Nodes.Pods;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

internal sealed class CrictlCommand(SimulatedMachine machine)
{
    private const string NoRuntime = "FATA[0000] validate service connection: validate CRI v1 runtime API for endpoint "
        + "\"unix:///run/containerd/containerd.sock\": connect: connection refused";

    public async Task<CommandResult> Run(Invocation invocation)
    {
        if (!machine.Containers.IsRunning)
            return Fail(1, NoRuntime);
        switch (invocation.Arguments)
        {
            case ["pods", "--label", var label, "-o", "json"]:
                return Ok(Json.Of(("items", Json.Array(Find(label).Select(Describe)))).ToJsonString() + "\n");
            case ["ps", "-a", "--label", var label, "-o", "json"]:
                return Ok(Json.Of(("containers", Json.Array(Containers(label)))).ToJsonString() + "\n");
            case ["logs", "--tail", var count, var id]:
                return Logs(id, int.Parse(count));
            case ["exec", "--sync", "--timeout", var seconds, var id, .. var argv]:
                return await ExecuteAsync(
                    id, JobScript.Of([.. argv]), int.Parse(seconds), invocation.Cancellation);
            case ["stop", var id]:
                return await StopContainerAsync(id);
            case ["stopp", ..] when !machine.Units.IsActive("kubelet.service"):
                // Only the kubelet removes what is left of a pod.
                return Ok();
            case ["stopp", .. var ids]:
                await Task.WhenAll(machine.Containers.Pods.Where(pod => ids.Any(IdOf(pod).StartsWith)).Select(pod => pod.StopSandbox()));
                return Ok();
            case ["pull", var image] when machine.Containers.Refusal(image, isOfKubelet: false) is { } refusal:
                return Fail(1, $"FATA[0000] pulling image: {refusal}");
            case ["pull", var image]:
                await machine.Containers.Pull(image, LatencySteps.ImagePull, invocation.Cancellation);
                return Ok($"Image is up to date for {image}\n");
            case ["inspecti", .., var image]:
                return machine.Containers.Images.Contains(image) ? Ok() : Fail(1, $"FATA[0000] no such image \"{image}\" present");
            default:
                return Fail(1, $"crictl: a simulated node does not know '{string.Join(' ', invocation.Arguments)}'");
        }
    }

    private async Task<CommandResult> StopContainerAsync(string id)
    {
        var stopped = await Task.WhenAll(machine.Containers.Pods.Select(pod => pod.StopContainer(id)));
        return stopped.Contains(true) ? Ok() : Fail(1, $"FATA[0000] container \"{id}\": not found");
    }

    private async Task<CommandResult> ExecuteAsync(
        string id, JobScript script, int seconds, CancellationToken token)
    {
        if (!machine.Containers.Pods.SelectMany(pod => pod.Containers).Any(container => container.Id == id))
            return Fail(1, $"FATA[0000] container \"{id}\": not found");

        await machine.World.Pace.Wait(TimeSpan.FromSeconds(Math.Min(seconds, script.Duration.TotalSeconds)), token);
        if (script.Duration.TotalSeconds > seconds)
            return Fail(1, "FATA[0000] command timed out");

        return script.ExitCode == 0 ? Ok() : Fail(1, $"FATA[0000] command '…' exited with {script.ExitCode}: ");
    }

    /// <summary>A static pod gets its sandbox only after its predecessor has ended.</summary>
    private IEnumerable<PodWorker> Find(string label) =>
        machine.Containers.Pods.Where(pod => pod is not { IsStatic: true, Containers: [] })
            .UnionBy(machine.Containers.Leftovers.Values, pod => pod.Uid)
            .Where(p => label == $"io.kubernetes.pod.namespace={p.Scope}"
                || (label.Split('=') is [var key, var value] && p.Pod.Text("metadata", "labels", key) == value));

    /// <summary>A container exists only once its image is pulled.</summary>
    private IEnumerable<JsonObject> Containers(string label) =>
        from pod in machine.Containers.Pods
        where label == $"io.kubernetes.pod.namespace={pod.Scope}" || label == $"io.kubernetes.pod.uid={pod.Uid}"
        from container in pod.Containers
        where container.Reason is not ("ContainerCreating" or "ImagePullBackOff")
        let state = container.State == "running" ? "CONTAINER_RUNNING" : "CONTAINER_EXITED"
        let metadata = Json.Of(("name", container.Name), ("attempt", container.Restarts))
        select Json.Of(("id", container.Id), ("metadata", metadata), ("state", state));

    /// <summary>The programs of Kubernetes log to standard error.</summary>
    private CommandResult Logs(string id, int count)
    {
        foreach (var pod in machine.Containers.Pods)
        {
            if (pod.Containers.FirstOrDefault(container => container.Id == id) is { } found)
                return new(0, "", string.Concat(pod.Logs[found.Name].Last(count).Select(line => $"{line.Text}\n")));
        }

        return Fail(1, $"FATA[0000] container \"{id}\": not found");
    }

    private static string IdOf(PodWorker pod) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(pod.Uid)));

    private JsonObject Describe(PodWorker pod) => Json.Of(
        ("id", IdOf(pod)),
        ("metadata", Json.Of(("name", pod.Name), ("uid", pod.Uid), ("namespace", pod.Scope))),
        ("state", IsReady(pod) ? "SANDBOX_READY" : "SANDBOX_NOTREADY"));

    private bool IsReady(PodWorker pod) =>
        machine.Containers.Find(pod.Uid) == pod && (pod.Containers.Any(c => c.State != "terminated") || pod.Containers.Count == 0);
}
