using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Schedules;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Hooks;

/// <summary>Finds and checks the workflow and the inputs of a hook, as `run` does.</summary>
internal sealed class HookRequests(IServiceProvider services, CancellationToken token)
{
    private static readonly StringComparer Names = StringComparer.OrdinalIgnoreCase;

    public async Task CheckAsync(ClusterSpec spec, Func<HookSpec, bool> isChosen)
    {
        var faults = new List<ConfigurationFault>();
        foreach (var (index, hook) in spec.Hooks.Index().Where(one => isChosen(one.Item)))
        {
            var found = await FaultsAsync(hook, spec.Name);
            faults.AddRange(found.Select(fault => fault with { Path = $"hooks[{index}].{fault.Path}" }));
        }

        if (faults.Count > 0)
            throw new ConfigurationException($"The spec of cluster '{spec.Name}'", [.. faults.Distinct()]);
    }

    public async Task<StartRequest> PrepareAsync(OwedHook owed, HookSpec hook, string phase)
    {
        var workflow = await UsersWorkflows.FindAsync(services, hook.WorkflowOf(phase), token);
        var blocking = await new HookChecks(services, token).FaultsAsync(workflow);
        if (blocking.Count > 0)
            throw OwnInputs.Refusal(workflow, blocking);

        var offered = new Dictionary<string, string>(hook.Inputs)
        {
            ["Node"] = owed.Node,
            ["Reason"] = owed.Reason,
            ["Phase"] = phase,
            ["Turn"] = owed.Turn,
            ["Outcome"] = phase == HookPhase.After ? owed.Outcome : "",
        };
        offered.TryAdd("PublicAddress", owed.Machine?.Address ?? "");
        offered.TryAdd("PrivateAddress", owed.Machine?.PrivateAddress ?? "");
        offered.TryAdd("InstanceId", owed.Machine?.ResourceId ?? "");

        var declared = offered.IntersectBy(OwnInputs.Names(workflow), input => input.Key, Names);
        var values = OwnInputs.Read(workflow, owed.Cluster, declared.ToDictionary());
        var schedules = services.GetRequiredService<ScheduleBoard>();
        return new(workflow.DefinitionId)
        {
            DefinitionVersionId = workflow.Id,
            CorrelationId = owed.Cluster,
            Name = $"hook {hook.Name} {phase} {owed.Node}",
            Input = RuntimeJson.Deserialize<Dictionary<string, object?>>(values.ToJsonString())!,
            TriggerActivityId = await schedules.EntryOfAsync(workflow, token),
        };
    }

    private async Task<IEnumerable<ConfigurationFault>> FaultsAsync(HookSpec hook, string cluster)
    {
        var example = new OwedHook("turn", cluster, "node", "reason") { Outcome = OwedHook.Done };
        var unused = hook.Inputs.Keys.ToHashSet(Names);
        var faults = new List<ConfigurationFault>();
        foreach (var phase in HookPhase.Both.Where(hook.Has))
        {
            try
            {
                var request = await PrepareAsync(example, hook, phase);
                unused.ExceptWith(request.Input.Keys);
            }
            catch (ConfigurationException refusal)
            {
                faults.AddRange(refusal.Faults.Select(fault => fault with { Path = PathOf(fault, phase) }));
                unused.Clear();
            }
        }

        foreach (var name in unused)
            faults.Add(new($"inputs['{name}']", "No workflow of this hook declares it."));
        return faults;
    }

    private static string PathOf(ConfigurationFault fault, string phase) =>
        fault.Path.Length == 0 ? phase : $"inputs['{fault.Path}']";
}
