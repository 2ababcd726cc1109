using System.ComponentModel;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed record HookSpec : SpecItem
{
    [Description("A name that no other hook has: at most 30 lower-case letters, digits and dashes.")]
    public string Name { get; init; } = "";

    [Description("The id or name of a published workflow of your own, which runs before a node's turn.")]
    public string Before { get; init; } = "";

    [Description("The workflow that runs after the turn, however the turn ends. It may be the same one.")]
    public string After { get; init; } = "";

    [Description("When it runs: turn, join and teardown. A join runs only the workflow 'after'. "
        + "A new hook has all three; a stored one keeps its own, and an empty list there means turn.")]
    public IReadOnlyList<string> Events { get; init; } = [];

    [Description("The nodes that the hook covers: worker, master or any.")]
    public string Role { get; init; } = "any";

    [Description("Only the workers of this pool.")]
    public string Pool { get; init; } = "";

    [Description("How many minutes each of the two workflows may take, 1 to 1440.")]
    public int DeadlineMinutes { get; init; } = 10;

    [Description("Further inputs. Each workflow gets the inputs that it declares.")]
    [Multiline]
    public IReadOnlyDictionary<string, string> Inputs { get; init; } = new Dictionary<string, string>();

    public override string Identity() => Name;

    internal string WorkflowOf(string phase) => phase == HookPhase.Before ? Before : After;

    internal bool Has(string phase) => WorkflowOf(phase).Length > 0;

    /// <summary>Every reason that is no event of its own belongs to a turn.</summary>
    internal bool RunsFor(string reason)
    {
        var wanted = HookEvent.All.Contains(reason) ? reason : HookEvent.Turn;
        return Events.DefaultIfEmpty(HookEvent.Turn).Contains(wanted);
    }

    /// <summary>Completes the hooks that name no events. A workflow that is in use must not begin to run at other moments.</summary>
    internal static ClusterSpec WithEvents(ClusterSpec spec, IReadOnlyList<HookSpec> stored)
    {
        return spec with { Hooks = [.. spec.Hooks.Select(hook => hook.Events.Count > 0 ? hook : hook with { Events = EventsOf(hook) })] };

        IReadOnlyList<string> EventsOf(HookSpec hook) => stored.FirstOrDefault(one => one.Name == hook.Name)?.Events ?? HookEvent.All;
    }

    internal bool Covers(PlannedNode node)
    {
        var hasRole = Role == "any" || Role == ClusterPlan.Word(node.Role);
        return hasRole && (Pool.Length == 0 || Pool == node.PoolName);
    }
}

internal static class HookEvent
{
    public const string Turn = "turn";
    public const string Join = "join";
    public const string Teardown = "teardown";

    public static IReadOnlyList<string> All { get; } = [Turn, Join, Teardown];

    /// <summary>As in "before the turn".</summary>
    public static string Moment(string? phase, string? reason) => $"{phase} the {(reason is Join or Teardown ? reason : Turn)}";
}

/// <summary>The names of the spec's fields, and the values of a hook's input Phase.</summary>
internal static class HookPhase
{
    public const string Before = "before";
    public const string After = "after";

    public static IReadOnlyList<string> Both { get; } = [Before, After];
}

/// <summary>Only a host can check the workflows and their inputs.</summary>
internal static class HookRules
{
    private const int MostHooks = 20;

    private static readonly string[] GivenInputs = ["Cluster", "Node", "Reason", "Phase", "Turn", "Outcome"];

    public static IEnumerable<ConfigurationFault> Faults(ClusterSpec spec)
    {
        if (spec.Hooks.Count > MostHooks)
            yield return new("hooks", $"{spec.Hooks.Count} are too many; use at most {MostHooks}.");

        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, hook) in spec.Hooks.Index())
        {
            var path = $"hooks[{index}]";
            if (!TriggerRules.Name().IsMatch(hook.Name))
                yield return new($"{path}.name", "Use 1 to 30 lower-case letters, digits and dashes.");
            else if (!names.Add(hook.Name))
                yield return new($"{path}.name", $"Another hook is called '{hook.Name}' too.");

            foreach (var fault in Of(hook, spec).Concat(TriggerRules.OfInputs(hook.Inputs, GivenInputs)))
                yield return fault with { Path = $"{path}.{fault.Path}" };
        }
    }

    private static IEnumerable<ConfigurationFault> Of(HookSpec hook, ClusterSpec spec)
    {
        if (!HookPhase.Both.Any(hook.Has))
            yield return new("before", "A hook needs a workflow. Set the field 'before', the field 'after', or both.");
        foreach (var unknown in hook.Events.Except(HookEvent.All))
            yield return new("events", $"'{unknown}' is not turn, join or teardown.");
        if (hook.Events is [HookEvent.Join] && !hook.Has(HookPhase.After))
            yield return new("after", "A join runs only this workflow, so the hook would never run.");
        if (hook.Role is not ("worker" or "master" or "any"))
            yield return new("role", $"'{hook.Role}' is not worker, master or any.");
        if (hook.DeadlineMinutes is < 1 or > 1440)
            yield return new("deadlineMinutes", $"{hook.DeadlineMinutes} is not possible; use 1 to 1440.");
        if (hook.Pool.Length == 0)
            yield break;

        var pools = spec.PoolsOfWorkers().Select(pool => pool.Name).ToList();
        var known = string.Join(", ", pools);
        if (hook.Role == "master")
            yield return new("pool", "Masters have no pool. Remove either role or pool.");
        else if (!pools.Contains(hook.Pool))
            yield return new("pool", $"There is no pool '{hook.Pool}'. The cluster has {known}.");
    }
}
