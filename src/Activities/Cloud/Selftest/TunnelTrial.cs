using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>Sends pod traffic through WireGuard. A cluster without encryption has it only during this trial.</summary>
internal sealed class TunnelTrial(ClusterScope scope)
{
    private const int Looks = 10;

    public async Task<Answer> AskAsync()
    {
        var network = scope.Plan.Spec.Network;
        if (!network.IsFlannel())
            return Answer.Open("It works only with flannel.");
        if (network.UsesWireGuard())
            return await JudgeAsync();

        var failure = await SwitchAsync(isWanted: true);
        var answer = failure is null ? await JudgeAsync() : Answer.Settled($"No. {failure}");
        if (await SwitchAsync(isWanted: false) is null)
            await TunnelRecord.ChangeAsync(scope, _ => new(TunnelState.Off));
        return answer;
    }

    /// <summary>Returns the first failure, or null. The way back continues after a failure, so that it reaches the other nodes.</summary>
    private async Task<string?> SwitchAsync(bool isWanted)
    {
        string? failure = null;
        var state = (await TunnelRecord.ReadAsync(scope)).State;
        while (state.Next(isWanted, lastRotation: null) is { } next)
        {
            await TunnelRecord.ChangeAsync(scope, record => record with { State = next, Previous = record.State });
            var update = new MeshUpdate(scope);
            await update.RunAsync((_, node) => node.IsInService);
            failure ??= update.Failures.Values.FirstOrDefault();
            if (failure is not null && isWanted)
                break;
            state = next;
        }

        return failure;
    }

    private async Task<Answer> JudgeAsync()
    {
        var mesh = await Mesh.ReadAsync(scope);
        var device = TunnelFiles.DeviceOf(mesh.State.Newest);
        await using (var node = await scope.OpenAsync(scope.Plan.Masters[0].Name))
        {
            var ofKernel = await node.RunAsync(new("ip", "-o", "link", "show", "type", "wireguard"), scope.CancellationToken);
            if (!ofKernel.Output.Contains(device, StringComparison.Ordinal))
                return Answer.Open("The nodes run WireGuard outside of their kernel.");
        }

        for (var look = 0; look < Looks; look++)
        {
            var reports = await new MeshUpdate(scope).ReportsAsync(mesh.Nodes);
            if (reports.Count == mesh.Nodes.Count && !mesh.Unconnected(mesh.State.Newest, reports).Any())
                return await SendTrafficAsync(reports);

            await Task.Delay(scope.Tempo.ToReal(TimeSpan.FromSeconds(2)), scope.Clock, scope.CancellationToken);
        }

        return Answer.Settled("No. The nodes have the device, but no handshake.");
    }

    /// <summary>Nodes that drop plain text leave a pod's packet no other way than the tunnel.</summary>
    private async Task<Answer> SendTrafficAsync(IReadOnlyDictionary<string, TunnelReport> reports)
    {
        if (reports.Values.Any(report => !report.IsRequired))
            return Answer.Settled("No. The nodes have exchanged their handshakes, but do not drop plain text.");

        var snapshot = await new ClusterObserver(scope).TakeAsync(SnapshotParts.Nodes | SnapshotParts.Traffic);
        var paths = (snapshot.Traffic.Value?.Paths ?? []).Where(path => path.Kind is PathKinds.Pod or PathKinds.FullSize).ToList();
        var failed = paths.Find(path => path.Result == TrafficPath.Fails);
        if (failed is not null)
            return Answer.Settled($"No. Pod traffic from '{failed.From}' to '{failed.To}' fails: {failed.Detail}");
        if (!paths.Exists(path => path is { Kind: PathKinds.FullSize, Result: TrafficPath.Works }))
            return Answer.Open("The nodes have exchanged their handshakes, but no pod traffic could be sent.");

        return Answer.Settled("Yes. Pods on different nodes have exchanged packets of full size through it.");
    }
}
