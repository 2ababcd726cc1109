using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Backups.Recovery;

/// <summary>Asks the cloud, each master and etcd. Any sign of life saves a master from counting as lost.</summary>
internal sealed class DamageSurvey(ClusterScope scope)
{
    private const int MostWitnesses = 8;

    private static readonly TimeSpan PatienceOfPlan = TimeSpan.FromSeconds(10);

    public async Task<Damage> TakeAsync()
    {
        var built = await LostMasters.MembersAsync(scope);
        if (built.Count == 0)
            throw Refusal($"It has never had a master. Run `masterplan bootstrap {scope.Cluster}`.");

        var found = await Task.WhenAll(built.Select(StateOfAsync));
        var states = built.Select(row => row.Name).Zip(found).ToDictionary();
        var needsNewAddresses = await JudgeMovedAsync(states);
        var alive = built.FindAll(row => states[row.Name] == MasterState.Alive);

        var views = new List<EtcdHealth>();
        foreach (var asked in alive.TakeWhile(_ => !views.Exists(view => view.HasQuorum)))
            views.Add(await ObserveAsync(asked.Name, states));

        foreach (var member in views.SelectMany(view => view.Healthy).Where(name => states.GetValueOrDefault(name) == MasterState.Silent))
            states[member] = MasterState.Alive;

        var hasQuorum = views.Exists(view => view.HasQuorum);
        var isHalfRestored = alive.Exists(row => row.ConfiguredAt is null);
        var mustRebuild = needsNewAddresses && !hasQuorum;
        var damage = new Damage(states, hasQuorum) { IsHalfRestored = isHalfRestored || mustRebuild };
        if (damage.Way != RecoveryWay.ReplaceMasters || damage.With(MasterState.Alive).Count > alive.Count)
            return damage;

        var manifests = await Task.WhenAll(alive.Select(row => HasApiServerAsync(row.Name)));
        return damage with { LacksApiServer = !manifests.Contains(true) };
    }

    /// <summary>If no node at all answers, the fault is probably in this host's network, and the masters may be well.</summary>
    public async Task<bool> HasWitnessAsync(Damage damage)
    {
        if (damage.With(MasterState.Silent) is [] || damage.With(MasterState.Alive) is not [])
            return true;

        var workers = scope.Plan.Workers.Where(worker => worker.HasPublicAddress);
        var others = damage.With(MasterState.Empty).Select(scope.Plan.Node).Concat(workers).Take(MostWitnesses).ToList();
        var survey = await NodeSurvey.TakeAsync(scope, others);
        return survey.Away.Count < others.Count;
    }

    /// <summary>A stopped master may become the witness.</summary>
    public async Task RequireWitnessAsync(Damage damage)
    {
        if (damage.With(MasterState.Stopped) is not [] || await HasWitnessAsync(damage))
            return;

        throw Refusal("No node answers, although instances run. Check this host's network, and that `operatorCidrs` allow it. "
            + "If the masters are lost, delete them in Exoscale's portal and repeat the command.");
    }

    public async Task<Instance?> FindInstanceAsync(string master) =>
        (await CloudResources.InstancesAsync(scope, master)).FirstOrDefault(instance => !instance.IsLeaving);

    /// <summary>
    /// Beside a majority, masters with another address are lost to etcd. True if their data is needed.
    /// </summary>
    private async Task<bool> JudgeMovedAsync(Dictionary<string, MasterState> states)
    {
        var usable =
            states.Keys.Where(name => states[name] is MasterState.Alive or MasterState.Stopped).ToList();
        var members = await MovedMachines.FindMembersAsync(scope);
        var moved = members.Select(member => member.Name).Intersect(usable).ToList();
        if ((usable.Count - moved.Count) * 2 <= states.Count)
            return moved.Count > 0;

        foreach (var master in moved.Where(name => states[name] == MasterState.Alive))
            states[master] = MasterState.Silent;
        return false;
    }

    private ConfigurationException Refusal(string reason) => new($"Cluster '{scope.Cluster}'", "", reason);

    private async Task<MasterState> StateOfAsync(NodeRow master)
    {
        if (await FindInstanceAsync(master.Name) is not { } instance)
            return MasterState.Deleted;
        if (master is { ConfiguredAt: null, HostKey: null })
            return MasterState.Empty;

        var isJoining = master is { ConfiguredAt: null, EtcdJoins: not null };
        if (instance.State is InstanceState.Stopped or InstanceState.Stopping)
            return isJoining ? MasterState.Empty : MasterState.Stopped;

        try
        {
            return await HasDataAsync(master.Name) && !isJoining ? MasterState.Alive : MasterState.Empty;
        }
        catch (NodeException silence) when (silence.IsTransient)
        {
            var api = await scope.ApiServerAsync(master.Name);
            if (await api.IsReadyAsync(scope.CancellationToken))
                throw new NodeException($"The API server of '{master.Name}' works, so it is not lost. {silence.Message}", true, silence);

            return MasterState.Silent;
        }
    }

    /// <summary>A person waits for the plan, so only a run gives a silent master the whole timeout of SSH.</summary>
    private async Task<bool> HasDataAsync(string master)
    {
        if (scope.Run.Length > 0 || scope.IsClosed(master))
            return await LostMasters.HasDataAsync(scope, master);

        using var late = new CancellationTokenSource(PatienceOfPlan, scope.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, scope.CancellationToken);
        try
        {
            return await LostMasters.HasDataAsync(new(scope.Service<IServiceProvider>(), "", scope.Plan, either.Token), master);
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            var silence = $"Node '{master}' does not answer over SSH.";
            scope.NoteSilence(master, silence);
            throw new NodeException(silence, isTransient: true);
        }
    }

    /// <summary>Asks for the manifest, because a server that has one may only be slow.</summary>
    private async Task<bool> HasApiServerAsync(string master)
    {
        await using var node = await MovedMachines.OpenAsync(scope, master);
        var test = new NodeCommand("test", "-e", MachineFacts.ManifestOf(StaticPods.ApiServer));
        return (await node.AskAsync(test, scope.CancellationToken)).Succeeded;
    }

    /// <summary>Only kubernetes-etcd counts. While it accepts writes, a rebuild would lose some.</summary>
    private async Task<EtcdHealth> ObserveAsync(string asked, Dictionary<string, MasterState> states)
    {
        var members = (await scope.HeldAsync()).MasterAddresses(scope.Plan)
            .Where(master => states.GetValueOrDefault(master.Key) is not (MasterState.Deleted or MasterState.Stopped))
            .ToList();

        await using var node = await MovedMachines.OpenAsync(scope, asked);
        var seen = await new EtcdCtl(node, EtcdCluster.Kubernetes, members).ObserveAsync(scope.CancellationToken);

        // A full etcd is not healthy, but a restore would not help it.
        return EtcdVerdict.Judge(seen, expectedMembers: 0) with { HasQuorum = seen.LinearizableRead };
    }
}
