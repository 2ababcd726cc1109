using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Records;

namespace Masterplan.Activities.Selftest;

/// <summary>A cluster without encryption gets only the first round, which carries no pod's packet, and loses it afterwards.</summary>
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

        var accepting = TunnelState.Off.Next(isWanted: true, lastRotation: null)!;
        var failures = await SwitchAsync(TunnelState.Off, accepting);
        var answer = failures.Count > 0 ? Answer.Settled($"No. {failures[0]}") : await JudgeAsync();
        if (await SwitchAsync(accepting, TunnelState.Off) is [])
            await TunnelRecord.ChangeAsync(scope, _ => new(TunnelState.Off));
        return answer;
    }

    private async Task<List<string>> SwitchAsync(TunnelState before, TunnelState after)
    {
        await TunnelRecord.ChangeAsync(scope, record => record with { State = after, Previous = before });
        var update = new MeshUpdate(scope);
        await update.RunAsync((_, node) => node.IsInService);
        return [.. update.Failures.Values];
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
                return Answer.Settled("Yes. The nodes have exchanged their handshakes.");

            await Task.Delay(scope.Tempo.ToReal(TimeSpan.FromSeconds(2)), scope.Clock, scope.CancellationToken);
        }

        return Answer.Settled("No. The nodes have the device, but no handshake.");
    }
}
