using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Backups;

/// <summary>A restore that ended during its swap leaves members with the data of two clusters, which can never form one.</summary>
internal static class HalfRestore
{
    public static async Task RefuseAsync(ClusterScope scope, string master)
    {
        // A swap takes its master out of service first, so a cluster in service needs no look at its nodes.
        var inService = await JoinEtcd.InServiceAsync(scope, except: "");
        if (inService.Count == scope.Plan.Masters.Count)
            return;

        if (!await WasStagedAsync(scope, master))
            return;

        var waiting = await AskMembersAsync(
            scope, (node, etcd) => RestoredData.WaitingRunAsync(node, etcd, scope.CancellationToken));
        foreach (var run in waiting.Distinct())
        {
            var begun = await AskMembersAsync(scope, async (node, etcd) =>
            {
                var data = new RestoredData(node, etcd, run, scope.CancellationToken);
                return await data.HasBegunAsync() ? node.Name : null;
            });
            if (begun.Count == 0)
                continue;

            var where = string.Join(", ", begun.Distinct());
            throw new EtcdException(
                $"The restore of run '{run}' has replaced only a part of etcd's data, on {where}. "
                + "The members cannot form a cluster, so none was started. "
                + $"Cancel this run, then run `masterplan restore {scope.Cluster}`.",
                isTransient: false);
        }
    }

    private static async Task<bool> WasStagedAsync(ClusterScope scope, string master)
    {
        await using var node = await scope.OpenAsync(master);
        var marks = await node.InspectAsync(RestoredData.Marks, scope.CancellationToken);
        return marks.Count > 0;
    }

    private static async Task<List<string>> AskMembersAsync(
        ClusterScope scope, Func<INode, EtcdCluster, Task<string?>> ask)
    {
        var answers = new List<string?>();
        foreach (var master in scope.Plan.Masters)
        {
            try
            {
                await using var node = await scope.OpenAsync(master.Name);
                foreach (var etcd in EtcdCluster.All)
                    answers.Add(await ask(node, etcd));
            }
            catch (NodeException exception) when (exception.IsTransient)
            {
                // One broken master must not keep the others from their quorum.
            }
        }

        return [.. answers.OfType<string>()];
    }
}
