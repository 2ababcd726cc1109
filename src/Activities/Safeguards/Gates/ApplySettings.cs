using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Gates;

[Activity("Masterplan", "Nodes",
    "Gives the nodes the flags, kubelet fields, sysctls, modules and files of the spec, one node of each pool first. "
    + "A node that does not become healthy, or fails the gate, gets its old settings back, and the step fails.",
    DisplayName = "Apply settings")]
public sealed class ApplySettings : ClusterActivity, IPreviewed, IOnlyChanges
{
    private static readonly JsonProperty<List<Trial>> TrialsProperty = new("Trials");
    private const int WorkersAtOnce = 16;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var accepted = scope.Secrets.AcceptedSettings(scope.Cluster);
        var behind = await BehindAsync(scope, accepted);

        // After a kill, the stored trials may include some whose result is stored already.
        var trials = Stored(scope).FindAll(trial => behind.Exists(node => node.Name == trial.Node));
        if (trials.Count > 0)
            return await ContinueAsync(scope, accepted, trials);

        SafePoint.Reach(scope.Context);
        var running = await HooksOf(scope).AfterAsync(name => !behind.Exists(node => node.Name == name));
        if (!running.IsDone)
            return running;
        if (behind.Count > 0 && (await scope.FootprintAsync()).IsRecovery)
        {
            scope.Warn(
                "Nodes keep the settings that last worked. "
                + $"`masterplan bootstrap {scope.Cluster}` tries those of the spec.");
            return Progress.Done;
        }

        if (behind.Count > 0)
            return await BeginAsync(scope, accepted, behind);

        Complete(scope, accepted);
        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var accepted = scope.Secrets.AcceptedSettings(scope.Cluster);
        if ((await scope.FootprintAsync()).IsRecovery)
            return;

        foreach (var node in accepted.Behind(scope.Plan))
        {
            await HooksOf(scope).PreviewAsync(node.Name, HookPhase.Before);
            var trial = new SettingsTrial(scope, node, accepted.Of(node));
            foreach (var fault in await trial.LackOfRoomAsync())
                scope.Obstruct($"{fault.Path}: {fault.Message}");

            await trial.PreviewAsync();
            await HooksOf(scope).PreviewAsync(node.Name, HookPhase.After);
        }

        Complete(scope, accepted);
    }

    /// <summary>A master changes alone, and so does the first worker of a pool. A broken worker would prove nothing.</summary>
    internal static IReadOnlyList<PlannedNode> Next(
        ClusterPlan plan, AcceptedSettings accepted, IReadOnlyList<PlannedNode> behind, Baseline? baseline)
    {
        var pool = behind
            .Where(node => node.PoolName == behind[0].PoolName)
            .OrderBy(node => node.Role == NodeRole.Worker && baseline?.HasFaultOn(node.Name) == true)
            .ToList();
        var isFirst = pool.Count == plan.AllNodes.Count(node => node.PoolName == pool[0].PoolName);
        if (isFirst || pool[0].Role == NodeRole.Master)
            return [pool[0]];

        var proxy = JsonSerializer.Serialize(plan.Spec.Kubernetes.KubeProxy);
        if (pool.TrueForAll(node => JsonSerializer.Serialize(accepted.Of(node).KubeProxy) == proxy))
            return [.. pool.Take(WorkersAtOnce)];

        var width = RestartQueue.WidthOf(plan.Workers.Count, plan.Spec.Maintenance.MaxUnavailable);
        return [.. pool.Take(Math.Min(width, WorkersAtOnce))];
    }

    /// <summary>A worker that another run is adding gets the settings of its pool.</summary>
    private static async Task<List<PlannedNode>> BehindAsync(ClusterScope scope, AcceptedSettings accepted)
    {
        var behind = accepted.Behind(scope.Plan);
        if (behind.Count == 0)
            return [];

        var rows = await scope.NodesAsync();
        var configured = rows.Where(row => row.ConfiguredAt is not null).Select(row => row.Name);
        return [.. behind.IntersectBy(configured, node => node.Name)];
    }

    private static TurnHooks HooksOf(ClusterScope scope) => new(scope, "settings");

    private static void Complete(ClusterScope scope, AcceptedSettings accepted)
    {
        if (accepted.Complete(scope.Plan.Spec))
            scope.Secrets.SaveAcceptedSettings(scope.Cluster, accepted);
    }

    /// <summary>Changes no node. The trials are stored first, with the hold that makes a cancel wait for them.</summary>
    private static async Task<Progress> BeginAsync(
        ClusterScope scope, AcceptedSettings accepted, IReadOnlyList<PlannedNode> behind)
    {
        if (SafePoint.IsAwaited(scope.Context))
            return Progress.NotYet("The run is being cancelled");

        var noting = await scope.Service<IGate>().NoteBaselineAsync(scope);
        if (!noting.IsDone)
            return noting;

        await scope.Service<IGate>().ForgetHealedAsync(scope);
        var nodes = Next(scope.Plan, accepted, behind, await Baseline.FindAsync(scope));
        var first = nodes[0];
        if (first.Role == NodeRole.Master && await WaitForOtherMastersAsync(scope, first.Name) is { IsDone: false } waiting)
            return waiting;

        List<ConfigurationFault> faults = [.. await new SettingsTrial(scope, first, accepted.Of(first)).CheckAsync()];
        foreach (var trial in nodes.Select(node => new SettingsTrial(scope, node, accepted.Of(node))))
            faults.AddRange([.. await trial.TakenPathsAsync(), .. await trial.LackOfRoomAsync()]);

        if (faults.Count > 0)
            throw new ConfigurationException($"Node '{first.Name}' keeps its old settings. The spec", faults);
        var running = await HooksOf(scope).BeforeAsync(nodes.Select(node => node.Name));
        if (!running.IsDone)
            return running;

        var api = await scope.AnyApiServerAsync();
        var registered = await api.NodesAsync(scope.CancellationToken);
        var trials =
            from node in nodes
            let found = registered.FirstOrDefault(known => known.Metadata.Name == node.Name)
            select new Trial(node.Name, found.Pressures());
        Store(scope, trials);

        var names = string.Join(", ", nodes.Select(node => $"'{node.Name}'"));
        var text = $"New settings are tried on {names}";
        var reason = $"{text}. Each must be healthy, or have its old ones back.";
        var hold = SafePoint.Leave(scope.Context, reason, text);
        return hold.IsDone ? Progress.NotYet(text) : hold;
    }

    private static async Task<Progress> WaitForOtherMastersAsync(ClusterScope scope, string master)
    {
        var others = await new MasterChange(scope, master).WaitForOthersAsync();
        if (!others.IsDone)
            return others;

        return await scope.Interlock.AskAsync(scope, master, Stakes.ApiServer);
    }

    private static async Task<Progress> ContinueAsync(
        ClusterScope scope, AcceptedSettings accepted, List<Trial> trials)
    {
        var first = scope.Plan.Node(trials[0].Node);
        var change = new MasterChange(scope, first.Name);
        var isMaster = first.Role == NodeRole.Master;
        if (isMaster && await change.TakeTurnAsync($"changing the settings of '{first.Name}'") is { IsDone: false } locked)
            return locked;

        trials = [.. await Task.WhenAll(trials.Select(trial => LookAsync(scope, accepted, trial)))];
        if (trials.Find(trial => !trial.IsOver) is { } open)
        {
            Store(scope, trials);
            var aim = open.Failure is null ? "tries its new settings" : "gets its old settings back";
            return Progress.NotYet($"Node '{open.Node}' {aim}: {open.Waiting}", Trial.LookPeriod);
        }

        var testing = await PassGateAsync(scope, trials);
        if (!testing.IsDone)
            return testing;

        await change.EndTurnAsync();
        var passed = trials.Where(trial => trial.Failure is null).Select(trial => scope.Plan.Node(trial.Node));
        foreach (var node in passed)
            accepted.Accept(node, NodeSettings.Of(scope.Plan.Spec, node.Pool));

        scope.Secrets.SaveAcceptedSettings(scope.Cluster, accepted);
        Store(scope, []);
        SafePoint.Reach(scope.Context);

        var failed = trials.FindAll(trial => trial.Failure is not null);
        if (failed.Count > 0)
            throw new ConfigurationException($"The spec of cluster '{scope.Cluster}'", [.. failed.Select(FaultOf)]);

        RenewDeadline(scope.Context);
        return Progress.NotYet($"Node '{trials[^1].Node}' is healthy with its new settings", TimeSpan.Zero);
    }

    /// <summary>Done once the nodes that still have their new settings have passed. Otherwise, all of them go back.</summary>
    private static async Task<Progress> PassGateAsync(ClusterScope scope, List<Trial> trials)
    {
        var changed = trials.FindAll(trial => trial.Failure is null);
        if (changed.Count == 0)
            return Progress.Done;

        Store(scope, trials);
        var verdict = await Gate.TryAsync(scope, changed.ConvertAll(trial => trial.Node));
        if (verdict.BadOutcome?.Reason is not { } failure)
            return verdict.IsDone ? Progress.Done : verdict;

        var returning = changed.Select(trial => new Trial(trial.Node, trial.EarlierPressures) { Failure = failure });
        Store(scope, returning.UnionBy(trials, trial => trial.Node));
        return Progress.NotYet($"Node '{changed[0].Node}' did not pass the gate, and gets its old settings back", TimeSpan.Zero);
    }

    private static async Task<Trial> LookAsync(ClusterScope scope, AcceptedSettings accepted, Trial trial)
    {
        var node = scope.Plan.Node(trial.Node);
        if (trial.IsOver)
            return trial;

        return await new SettingsTrial(scope, node, accepted.Of(node)).LookAsync(trial);
    }

    private static ConfigurationFault FaultOf(Trial trial)
    {
        var outcome = trial switch
        {
            { IsHealthy: true } => "has its old settings back",
            { IsSilent: true } => $"may still have them, because the way back has failed ({trial.Waiting})",
            _ => $"has not recovered with its old ones either ({trial.Waiting})",
        };
        var message = $"Node '{trial.Node}' did not become healthy with its new settings, and {outcome}. "
            + $"The cause: {trial.Failure}";
        return new("", message);
    }

    private static List<Trial> Stored(ClusterScope scope) => scope.Context.Get(TrialsProperty) ?? [];

    private static void Store(ClusterScope scope, IEnumerable<Trial> trials) => scope.Context.Set(TrialsProperty, [.. trials]);
}
