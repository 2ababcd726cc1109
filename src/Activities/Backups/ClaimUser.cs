using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>
/// A running pod that uses covered claims. Nothing is frozen before a snapshot, so nothing can stay frozen.
/// </summary>
internal sealed class ClaimUser(JsonObject pod)
{
    private const int LongestError = 300;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <summary>By NAMESPACE/NAME of the claim. Of several pods, it takes the oldest.</summary>
    public static async Task<Dictionary<string, ClaimUser>> ListAsync(KubernetesApi api, CancellationToken token)
    {
        var pods = api.PagesAsync(ApiPath.List<V1Pod>(), token)
            .Where(one => one.String("status.phase") == "Running" && BoundClaim.UsedBy(one).Any())
            .Select(one => JsonNode.Parse(one.ToJsonString())!.AsObject())
            .OrderBy(one => one.String("metadata.creationTimestamp"), StringComparer.Ordinal);

        var users = new Dictionary<string, ClaimUser>(StringComparer.Ordinal);
        await foreach (var one in pods)
        {
            var user = new ClaimUser(one);
            foreach (var claim in BoundClaim.UsedBy(one))
                users.TryAdd($"{one.String("metadata.namespace")}/{claim}", user);
        }

        return users;
    }

    /// <summary>Runs the claims' commands, and flushes their volumes. False while the pod's node may still answer again.</summary>
    public async Task<bool> TryPrepareAsync(ClusterScope scope, IReadOnlyList<BoundClaim> claims, SnapshotState state)
    {
        var first = state.Of(claims[0]);
        if (first.IsPrepared)
            return true;

        var silence = new StepTimer(scope.Context, $"SilentSince {claims[0]}");
        try
        {
            await using var node = await scope.OpenAsync(pod.String("spec.nodeName"));
            foreach (var claim in claims.DistinctBy(one => one.Entry).Where(one => one.Entry!.Command.Count > 0))
            {
                if (first.Problem is not null || state.Of(claim).HasCommandEnded)
                    continue;

                first.Problem = await RunCommandAsync(node, claim, scope.CancellationToken);
                state.Of(claim).HasCommandEnded = true;
                silence.Reset();
            }

            foreach (var claim in claims)
                await node.MustRunAsync(FlushOf(claim) with { Limit = Limit }, scope.CancellationToken);
        }
        catch (NodeException fault)
        {
            if (fault.IsTransient && silence.Measure() < VolumeBackup.PatienceWithFaults)
                return false;

            first.Problem = fault.Message;
        }

        foreach (var own in claims.Select(state.Of))
            (own.IsPrepared, own.Problem) = (true, first.Problem);
        return true;
    }

    private async Task<string?> RunCommandAsync(INode node, BoundClaim claim, CancellationToken token)
    {
        var (name, container) = (pod.String("metadata.name"), ContainerFor(claim));
        var status = StatusOf(container);
        if (status.Field("state.running") is null)
            return $"Pod '{name}' has no running container '{container}' for the command.";

        var id = status.String("containerID").Split('/')[^1];
        string[] argv = ["crictl", "exec", "--sync", "--timeout", $"{Limit.TotalSeconds}", id];
        var command = new NodeCommand([.. argv, .. claim.Entry!.Command]) { Limit = Limit + NodeLimits.Command };
        var result = await node.RunAsync(command, token);
        if (result.Succeeded)
            return null;

        // crictl quotes the command, and then its error output.
        var error = result.Error.Trim().Split('\n')[^1].Split("' exited with ")[^1];
        error = error.Replace("\\n", " ", StringComparison.Ordinal).TrimEnd('"', ' ', ':', '.');
        return $"The command in pod '{name}' failed with {error[..Math.Min(error.Length, LongestError)]}.";
    }

    private JsonNode? StatusOf(string container) => pod
        .Fields("status.containerStatuses|initContainerStatuses")
        .FirstOrDefault(one => one.String("name") == container);

    private string ContainerFor(BoundClaim claim)
    {
        if (claim.Entry!.Container is { Length: > 0 } named)
            return named;

        var volume = pod.Fields("spec.volumes")
            .First(one => one.String("persistentVolumeClaim.claimName") == claim.Name);
        var sidecars = pod.Fields("spec.initContainers")
            .Where(one => one.String("restartPolicy") == "Always");
        return pod.Fields("spec.containers")
            .Concat(sidecars)
            .OrderByDescending(one =>
                one.Strings("volumeMounts|volumeDevices.name").Contains(volume.String("name")))
            .ThenBy(one => StatusOf(one.String("name")).Field("state.running") is null)
            .First()
            .String("name");
    }

    /// <summary>A snapshot lacks the writes that are still in the node's memory.</summary>
    private static NodeCommand FlushOf(BoundClaim claim)
    {
        if (claim.Volume.String("spec.volumeMode") == "Block")
            return new("sync", VolumePaths.Disk(claim.CloudId!.Value));

        var folder = VolumePaths.Staging(claim.Volume.String("spec.csi.volumeHandle"));
        return new("sync", "--file-system", $"{folder}/globalmount");
    }
}
