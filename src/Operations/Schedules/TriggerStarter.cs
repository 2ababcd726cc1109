using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Steering;
using Masterplan.Operations.Triggers;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Schedules;

/// <summary>Starts a trigger's workflow with the checks of `run`, or an operation as an operator.</summary>
internal sealed class TriggerStarter(IServiceProvider services, TimeProvider clock)
    : ITriggerStarter
{
    /// <summary>The audit log names a spec's trigger with this word and its id.</summary>
    public const string Prefix = "trigger";

    public async Task CheckAsync(ClusterSpec spec, ClusterSpec? current, CancellationToken cancellationToken)
    {
        // A workflow that was retracted since must not block other changes of the spec.
        var accepted = (current?.Triggers ?? []).Select(one => JsonSerializer.Serialize(one)).ToHashSet();
        var faults = new List<ConfigurationFault>();
        foreach (var (index, trigger) in spec.Triggers.Index())
        {
            try
            {
                if (!accepted.Contains(JsonSerializer.Serialize(trigger)))
                    await CheckAsync(trigger, spec.Name, cancellationToken);
            }
            catch (ConfigurationException refusal)
            {
                faults.AddRange(refusal.Faults.Select(fault => fault with { Path = PathOf(index, fault) }));
            }
        }

        if (faults.Count > 0)
            throw new ConfigurationException($"The spec of cluster '{spec.Name}'", faults);
    }

    public async Task<List<string>> WarningsAsync(
        ClusterSpec spec, ClusterSpec? current, CancellationToken cancellationToken)
    {
        if (spec.Triggers.Count == 0)
            return [];

        var published =
            await Get<IWorkflowDefinitions>().ListAsync(VersionOptions.Published, cancellationToken);
        var calls = new WorkflowCalls(published.Select(workflow => workflow.Document));
        var known = (current?.Triggers ?? []).Select(trigger => trigger.Workflow).ToHashSet();
        return
        [
            .. from trigger in spec.Triggers
               let id =
                   published.FirstOrDefault(one => IsNamed(one, trigger))?.DefinitionId ?? trigger.Workflow
               where Operation.All.Any(one => IsWorthWarning(one, trigger) && calls.Reaches(id, one.Id))
               select $"triggers: Nobody confirms the losses of '{trigger.Name}', "
                   + "so its run waits for an approval before it gives up data.",
        ];

        static bool IsNamed(WorkflowDefinition workflow, TriggerSpec trigger) =>
            string.Equals(workflow.Name, trigger.Workflow, StringComparison.OrdinalIgnoreCase);

        // The other operations rarely give up data, so only the plan that adds their trigger says it.
        bool IsWorthWarning(Operation operation, TriggerSpec trigger) =>
            operation.Footprint.Reach is Reach.Alone or Reach.Final
            || (operation.Consent != Consent.None && !known.Contains(trigger.Workflow));
    }

    public async Task<OperationStart> StartAsync(
        ClusterTrigger trigger, Occurrence? occurrence, LossConsent? accepted, CancellationToken cancellationToken)
    {
        var (cluster, caller, key) = (trigger.Plan.Name, CallerOf(trigger), KeyOf(trigger, occurrence));
        if (Operation.Find(trigger.Spec.Workflow) is { } operation)
        {
            var inputs = InputsOf(operation, trigger.Spec, occurrence);
            var request = new OperationRequest(operation.Id, cluster, inputs, key, caller)
            {
                IsUnattended = accepted is null,
                Firing = occurrence is null ? null : FiringOf(occurrence),
            };
            return await Get<IOperations>().StartAsync(accepted?.GiveTo(request) ?? request, cancellationToken);
        }

        var start = await PrepareAsync(trigger.Spec, cluster, occurrence, cancellationToken);
        await UsersWorkflows.CheckNamesAsync(services, start, cluster, cancellationToken);
        if (accepted is null)
            start.Input[UsersRuns.UnattendedKey] = true;
        else
            new RunInput(start.Input).Consent = accepted;

        var what = $"Start '{trigger.Spec.Workflow}'";
        if (occurrence?.Finding is { } finding)
            what += $" for the finding '{finding}'";

        try
        {
            var request = new RunRequest(start with { IdempotencyKey = key });
            var started = await Get<RunStarting>().StartAsync(new Requester.Automation(caller, what), request, cancellationToken);
            return new(started.Run);
        }
        catch (AlreadyRunningException busy)
        {
            return new(null, busy.Message);
        }
    }

    /// <summary>The plan of a start by a person, for each cluster that it concerns.</summary>
    public async Task<List<RunPreview>> PlanAsync(ClusterTrigger trigger, CancellationToken cancellationToken)
    {
        var (cluster, previews) = (trigger.Plan.Name, Get<RunPreviews>());
        if (Operation.Find(trigger.Spec.Workflow) is { } operation)
        {
            var declared = await Get<WorkflowWalk>().InputsOfAsync(operation, cancellationToken);
            var input = RunInputReader.Read(operation, declared, InputsOf(operation, trigger.Spec, occurrence: null), cluster);
            await Get<StartChecks>().CheckAloneAsync(operation, input, isAdmin: false, cancellationToken);
            return [await previews.ReadAsync(operation, input, cancellationToken)];
        }

        var start = await PrepareAsync(trigger.Spec, cluster, occurrence: null, cancellationToken);
        await UsersWorkflows.CheckNamesAsync(services, start, cluster, cancellationToken);
        await Get<StartChecks>().CheckClustersAsync([cluster], cancellationToken);
        var own = await previews.ReadAsync(start, cancellationToken);
        return [own, .. own.OtherClusters];
    }

    /// <summary>The id of the trigger's workflow.</summary>
    public async Task<string> WorkflowOfAsync(TriggerSpec trigger, CancellationToken cancellationToken) =>
        Operation.Find(trigger.Workflow)?.Id ?? (await FindAsync(trigger.Workflow, cancellationToken)).DefinitionId;

    public async Task<string> SkipAsync(
        ClusterTrigger trigger, Occurrence occurrence, string reason, CancellationToken cancellationToken)
    {
        var (name, cluster) = (trigger.Spec.Workflow, trigger.Plan.Name);
        var request = new StartRequest(await WorkflowOfAsync(trigger.Spec, cancellationToken))
        {
            IsSkipped = true,
            CorrelationId = cluster,
            IdempotencyKey = KeyOf(trigger, occurrence),
            Input = RunInput.Of(cluster).Values,
        };
        request.Input[ScheduleFiring.InputKey] = FiringOf(occurrence) with { SkippedBecause = reason };

        var asker = new Requester.Automation(CallerOf(trigger), $"Skip '{name}'");
        var skipped = await Get<RunStarting>().StartAsync(asker, new RunRequest(request), cancellationToken);
        return skipped.Run;
    }

    private static string CallerOf(ClusterTrigger trigger) => $"{Prefix} {trigger.Id}";

    private string KeyOf(ClusterTrigger trigger, Occurrence? occurrence) =>
        $"{CallerOf(trigger)} {occurrence?.At ?? clock.GetUtcNow():O} {occurrence?.Finding}";

    /// <summary>A finding has no time at which it is due.</summary>
    private ScheduleFiring FiringOf(Occurrence occurrence)
    {
        var now = clock.GetUtcNow();
        return new(occurrence.At, now, IsLate: occurrence.Finding is null && now - occurrence.At > ScheduleFiring.Grace);
    }

    private static string PathOf(int index, ConfigurationFault fault) =>
        fault.Path.Length == 0 ? $"triggers[{index}].workflow" : $"triggers[{index}].inputs['{fault.Path}']";

    private async Task CheckAsync(TriggerSpec trigger, string cluster, CancellationToken cancellationToken)
    {
        var example = trigger.Finding.Length == 0 ? null : new Occurrence(clock.GetUtcNow(), trigger.Finding, "node");
        if (Operation.Find(trigger.Workflow) is not { } operation)
        {
            await PrepareAsync(trigger, cluster, example, cancellationToken);
            return;
        }

        var declared = await Get<WorkflowWalk>().InputsOfAsync(operation, cancellationToken);
        var input = RunInputReader.Read(operation, declared, InputsOf(operation, trigger, example), cluster);
        if (operation.RefusalOfOperator(input) is { } refusal)
            throw new ConfigurationException(
                "The trigger", refusal.Path, "Only an admin in person may start it.");
    }

    private async Task<StartRequest> PrepareAsync(
        TriggerSpec trigger, string cluster, Occurrence? occurrence, CancellationToken cancellationToken)
    {
        var workflow = await FindAsync(trigger.Workflow, cancellationToken);
        var declared = OwnInputs.Of(workflow).Select(input => $"{input["name"]}");
        var values = OwnInputs.Read(workflow, cluster, TextsOf(trigger, occurrence, declared));
        var input = RuntimeJson.Deserialize<Dictionary<string, object?>>(values.ToJsonString())!;
        if (occurrence is not null)
            input[ScheduleFiring.InputKey] = FiringOf(occurrence);

        return new(workflow.DefinitionId)
        {
            DefinitionVersionId = workflow.Id,
            CorrelationId = cluster,
            Input = input,
            TriggerActivityId = await Get<ScheduleBoard>().EntryOfAsync(workflow, cancellationToken),
        };
    }

    private async Task<WorkflowDefinition> FindAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return await UsersWorkflows.FindAsync(services, name, cancellationToken);
        }
        catch (ConfigurationException) when (Operation.All.Any(operation => operation.Command == name))
        {
            var meant = Operation.All.Where(operation => operation.Command == name);
            var ids = string.Join(" or ", meant.Select(operation => operation.Id));
            throw new ConfigurationException("The trigger", "", $"'{name}' is a command. Write {ids}.");
        }
    }

    private static JsonObject InputsOf(Operation operation, TriggerSpec trigger, Occurrence? occurrence)
    {
        var texts = TextsOf(trigger, occurrence, operation.Inputs.Select(input => input.Name));
        return JsonSerializer.SerializeToNode(texts)!.AsObject();
    }

    /// <summary>A finding fills the inputs Finding and Node, if the workflow declares them.</summary>
    private static Dictionary<string, string> TextsOf(
        TriggerSpec trigger, Occurrence? occurrence, IEnumerable<string> declared)
    {
        var texts = new Dictionary<string, string>(trigger.Inputs, StringComparer.OrdinalIgnoreCase);
        var names = declared.ToHashSet(StringComparer.OrdinalIgnoreCase);
        if (trigger.Finding.Length == 0)
            return texts;

        var finding = occurrence?.Finding ?? trigger.Finding;
        if (names.Contains("Finding"))
            texts.TryAdd("Finding", finding);

        // An empty selection of nodes may mean all of them.
        if (names.Contains("Node") && !texts.ContainsKey("Node"))
        {
            const string Problem = "It names no node, and the workflow takes one.";
            texts["Node"] = occurrence?.Node
                ?? throw new ConfigurationException($"The finding '{finding}'", "", Problem);
        }

        return texts;
    }

    private T Get<T>() where T : notnull => services.GetRequiredService<T>();
}
