using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Cloud.Provisioning;

/// <summary>Saves the end of a master's Kubernetes audit log before its disk is deleted. No failure stops the deletion.</summary>
internal static class MasterAuditLog
{
    /// <summary>The names of rotated files contain their time, so they sort by age.</summary>
    internal const string Script = """
        tail -q -c "$2" "$1"/audit-*.log "$1"/audit.log 2>/dev/null | tail -c "$2" | gzip | base64
        """;

    private const string Folder = "/var/log/kubernetes/audit";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>Tries once for each machine, although the step repeats.</summary>
    public static async Task SaveAsync(ClusterScope scope, Instance master)
    {
        var triedProperty = new StepProperty<bool>($"AuditLogOf{master.Id:n}");
        if (!master.State.IsPoweredOn() || scope.Context.Get(triedProperty))
            return;
        if (await scope.NodeAsync(master.Name) is not { ConfiguredAt: not null })
            return;

        scope.Context.Set(triedProperty, true);
        using var late = new CancellationTokenSource(Patience, scope.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);
        try
        {
            var packed = await ReadAsync(scope.Until(either.Token), master.Name);
            var logs = new SavedAuditLogs(scope.Service<ISecretStore>(), scope.Cluster);
            if (logs.Save(master.Name, scope.Clock.GetUtcNow(), packed) is { } name)
                scope.Context.JournalData["Saved audit log"] = name;
        }
        catch (Exception failure) when (ClusterFaults.IsOfOneCluster(failure, scope.CancellationToken))
        {
            var cause = late.IsCancellationRequested ? $"It did not arrive within {Patience.TotalSeconds:0} s." : failure.Message;
            scope.Warn($"The Kubernetes audit log of '{master.Name}' was not saved. {cause}");
        }
    }

    private static async Task<byte[]> ReadAsync(ClusterScope scope, string master)
    {
        await using var node = await scope.OpenAsync(master);
        string[] command = ["sh", "-c", Script, "audit-log", Folder, $"{SavedAuditLogs.MostBytes}"];
        return Convert.FromBase64String(await node.MustRunAsync(scope.CancellationToken, command));
    }
}
