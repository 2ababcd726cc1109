using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Nodes.Files;

[assembly: HealthRule(typeof(ApiServerRule), rank: 35)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>The API answers, and so does the API server of each master.</summary>
internal sealed class ApiServerRule : IHealthRule
{
    public const string Key = "api";

    public SnapshotParts Needs => SnapshotParts.Nodes;

    /// <summary>For a part that is read from the API. If no server answers, that is the only finding.</summary>
    public static Condition Unread(ClusterSnapshot snapshot, Condition condition, string reason) =>
        condition.Unknown(reason) with { ExplainedBy = snapshot.Nodes.Value is null ? Key : null };

    public static Condition OfMaster(ClusterSnapshot snapshot, string master)
    {
        var server = new Condition($"api/{master}", StaticPods.ApiServer, master) { Kind = ConditionKind.Component };
        if (snapshot.ReadyApiServers.Contains(master))
            return server.Holds();

        server = server.Fails("An API server is not ready", $"The API server on '{master}' is not ready.");
        var cause = snapshot.IsLost(master) ? MachineRule.KeyOf(master) : EtcdRule.FindCause(snapshot, master);
        if (cause is not null)
            return server with { ExplainedBy = cause };

        server = server.AdviseCommand($"bootstrap {snapshot.Cluster}", "restores its files and the firewall's rules");

        // Unless its kubelet agrees, the server may only be slow, or out of this host's reach.
        var isConfirmed = snapshot.UnreadyStaticPods.Value?.Contains($"{StaticPods.ApiServer}-{master}") == true;
        if (!isConfirmed && snapshot.IsUnanswered(master))
            return server with { SlowNode = master };

        var restart = isConfirmed ? NodeRemedies.RestartPod(snapshot, master, StaticPods.ApiServer) : null;
        return NodeRemedies.Prepend(server, restart, "restarts it");
    }

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        var servers = snapshot.BuiltMasters.Select(master => OfMaster(snapshot, master)).ToList();
        var api = new Condition(Key, StaticPods.ApiServer) { Kind = ConditionKind.Component };
        if (snapshot.Nodes.Value is not null)
            return [api.Holds(), .. servers];

        var isUnbuilt = servers.Count == 0 && snapshot.Parts.HasFlag(SnapshotParts.Records);
        var silent = api.Unknown(snapshot.Nodes.Reason) with
        {
            Title = "No API server answers",
            IsGrave = true,
            IsOfFailedNode = true,
            ExplainedBy = isUnbuilt ? LeftoverRule.Unbuilt : null,
        };
        return [silent, .. servers];
    }
}
