using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Steering;
using Masterplan.Operations.Triggers;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Schedules;

/// <summary>Lists and steers the schedules of published workflows, and the triggers of specs.</summary>
internal sealed class ScheduleBoard(
    IScheduleControl control,
    IWorkflowDefinitions definitions,
    SpecTriggers triggers,
    IWorkflowInstances instances,
    RunStarting starting,
    HostSetup host)
{
    public async Task<IReadOnlyList<ScheduleLine>> ListAsync(CancellationToken cancellationToken)
    {
        var schedules = await WithStepNamesAsync(cancellationToken);
        var ofSpecs = await triggers.ListAsync(cancellationToken);
        var ids = schedules
            .Select(schedule => schedule.LastRun)
            .Concat(ofSpecs.Select(trigger => trigger.State.LastSkipped ?? trigger.State.LastRun))
            .OfType<string>()
            .ToList();
        var runs = ids.Count == 0
            ? []
            : (await RunLine.ListAsync(instances, new() { Ids = ids, Take = ids.Count }, cancellationToken)).Items;
        var byId = runs.ToDictionary(run => run.Id, run => run.At(host), StringComparer.Ordinal);
        return
        [
            .. Named(schedules).Select(named => Describe(named.Id, named.Schedule, byId)),
            .. ofSpecs.Select(trigger => Describe(trigger, byId)),
        ];
    }

    public async Task<ScheduleLine> SetPausedAsync(string name, bool isPaused, CancellationToken cancellationToken)
    {
        var verb = isPaused ? "Pause" : "Resume";
        if (await FindTriggerAsync(name, cancellationToken) is { } trigger)
        {
            await triggers.SetPausedAsync(trigger, isPaused, cancellationToken);
            AuditTrail.Describe($"{verb} the trigger '{name}'");
            return (await ListAsync(cancellationToken)).First(line => line.Id == name);
        }

        var (id, schedule) = await FindAsync(name, cancellationToken);
        await control.SetPausedAsync(schedule, isPaused);
        AuditTrail.Describe($"{verb} the schedule {Title(id, schedule)}");
        return (await ListAsync(cancellationToken)).First(line => line.Id == id);
    }

    /// <summary>Starts the workflow as its schedule does, even if that is paused. Returns the run's id.</summary>
    public async Task<string> RunNowAsync(
        Requester requester, string name, Answer answer, Func<Task<PlanOutline>> readPlan, CancellationToken cancellationToken)
    {
        if (await FindTriggerAsync(name, cancellationToken) is { } trigger)
        {
            AuditTrail.Describe($"Run the trigger '{name}' now");
            var fired = await starting.OnceAsync(requester, async () =>
            {
                var consent = await answer.ConsentAsync(readPlan);
                return new([await triggers.RunNowAsync(trigger, consent, CancellationToken.None)]);
            });
            return fired.Run;
        }

        var (id, schedule) = await FindAsync(name, cancellationToken);
        AuditTrail.Describe($"Run the schedule {Title(id, schedule)} now");

        // The shipped schedules do only what the specs allow, so they need no plan unless one was shown.
        var needsPlan = answer.HasPlan || !RunLine.MayIdle.Contains(schedule.DefinitionId);
        var request = new RunRequest(StartOf(schedule)) { Answer = answer, ReadPlan = needsPlan ? readPlan : null };
        var started = await starting.StartAsync(requester, request, cancellationToken);
        return started.Run;
    }

    public static StartRequest StartOf(WorkflowSchedule schedule) => new(schedule.DefinitionId)
    {
        DefinitionVersionId = schedule.VersionId,
        TriggerActivityId = schedule.ActivityId,
    };

    /// <summary>
    /// The schedule at which a run must enter the workflow, or it would wait for the next time.
    /// Null if the workflow has none, or has a step Start that leads past it.
    /// </summary>
    public async Task<string?> EntryOfAsync(WorkflowDefinition workflow, CancellationToken cancellationToken)
    {
        var all = await control.ListAsync(cancellationToken);
        var own = all.Where(schedule => schedule.VersionId == workflow.Id).ToList();
        var steps = own.ConvertAll(schedule => schedule.ActivityId);
        if (AfterStart(workflow) is [_, ..] next)
            return next.Find(steps.Contains);
        if (steps is [var only])
            return only;

        var subject = $"The workflow '{workflow.Name ?? workflow.DefinitionId}'";
        if (steps.Count > 1)
        {
            var ids = string.Join(", ", own.Select(FullId));
            var problem = $"It begins with several schedules: {ids}. "
                + "Start one with `masterplan schedules run`, or add a step Start.";
            throw new ConfigurationException(subject, "", problem);
        }

        if (!BeginsWithCaller(workflow))
            return null;

        const string Waits = "A run would only wait for its request or event. "
            + "Add a step Start, and connect it to the step after the trigger.";
        throw new ConfigurationException(subject, "", Waits);
    }

    private static bool BeginsWithCaller(WorkflowDefinition workflow)
    {
        var root = workflow.Document["root"];
        if ($"{root?["type"]}" != "Elsa.Flowchart" || root?["start"] is not null)
            return false;

        return (root?["activities"] as JsonArray ?? [])
            .Where(step => $"{step?["type"]}" is HttpEndpoint.TypeName or "Elsa.Event")
            .OfType<JsonObject>()
            .Any(TriggerFlag.IsSet);
    }

    private static List<string> AfterStart(WorkflowDefinition workflow)
    {
        var root = workflow.Document["root"];
        var next =
            from step in root?["activities"] as JsonArray ?? []
            where $"{step?["type"]}" == "Elsa.Start"
            from connection in root?["connections"] as JsonArray ?? []
            where EndOf(connection?["source"]) == $"{step?["id"]}"
            select EndOf(connection?["target"]);
        return [.. next];

        static string EndOf(JsonNode? end) => end is JsonObject ? $"{end["activity"]}" : $"{end}";
    }

    private static IEnumerable<(string Id, WorkflowSchedule Schedule)> Named(IEnumerable<WorkflowSchedule> schedules) =>
        from ofWorkflow in schedules.GroupBy(schedule => schedule.DefinitionId, StringComparer.Ordinal)
        from schedule in ofWorkflow
        select (ofWorkflow.Count() == 1 ? schedule.DefinitionId : FullId(schedule), schedule);

    private static string FullId(WorkflowSchedule schedule) => $"{schedule.DefinitionId}:{schedule.ActivityId}";

    private static string?[] NamesOf(WorkflowSchedule schedule) =>
        [schedule.WorkflowName, $"{schedule.WorkflowName}: {schedule.ActivityId}", $"{schedule.WorkflowName}: {schedule.StepName}"];

    private static string Title(string id, WorkflowSchedule schedule) =>
        string.IsNullOrEmpty(schedule.WorkflowName) ? $"'{id}'" : $"'{schedule.WorkflowName}' ({id})";

    private ScheduleLine Describe(string id, WorkflowSchedule schedule, Dictionary<string, RunLine> runs) => new()
    {
        Id = id,
        Definition = schedule.DefinitionId,
        Name = string.IsNullOrEmpty(schedule.WorkflowName) ? schedule.DefinitionId : schedule.WorkflowName,
        Step = schedule.StepName,
        Rule = schedule.Rule,
        ServesAll = RunLine.ServesAll(schedule.DefinitionId),
        Last = schedule.LastRun is null ? null : runs.GetValueOrDefault(schedule.LastRun),
        NextAt = schedule.PausedAt is null ? schedule.DueAt : null,
        PausedAt = schedule.PausedAt,
        StartingDeadline = schedule.StartingDeadline,
        After = schedule.After,
        IsServed = host.FiresSchedules,
    };

    private ScheduleLine Describe(ClusterTrigger trigger, Dictionary<string, RunLine> runs)
    {
        var state = trigger.State;
        return new()
        {
            Id = trigger.Id,
            Definition = trigger.Spec.Workflow,
            Name = trigger.Spec.Workflow,
            Rule = state.Rule,
            Cluster = trigger.Plan.Name,
            Finding = trigger.Spec.Finding.Length > 0 ? trigger.Spec.Finding : null,
            Problem = state.Problem,
            Last = runs.GetValueOrDefault(state.LastSkipped ?? state.LastRun ?? ""),
            NextAt = state.PausedAt is null ? state.FindDue()?.At ?? state.NextAt : null,
            PausedAt = state.PausedAt,
            StartingDeadline = trigger.Spec.StartingDeadline(),
            After = time => trigger.Spec.NextAfter(time, trigger.Plan.Spec.Maintenance.TimeZone),
            IsServed = host.FiresSchedules,
        };
    }

    private async Task<List<WorkflowSchedule>> WithStepNamesAsync(CancellationToken cancellationToken)
    {
        var all = await control.ListAsync(cancellationToken);
        var byVersion = all.ToLookup(schedule => schedule.VersionId);
        var named = new List<WorkflowSchedule>();
        foreach (var schedule in all)
        {
            var isAlone = byVersion[schedule.VersionId].Count() == 1;
            var workflow = isAlone ? null : await definitions.FindByVersionIdAsync(schedule.VersionId, cancellationToken);
            var steps = workflow?.Document["root"]?["activities"] as JsonArray ?? [];
            var step = steps.OfType<JsonObject>().FirstOrDefault(one => $"{one["id"]}" == schedule.ActivityId);
            named.Add(step is null ? schedule : schedule with { StepName = StepNames.Of(step) });
        }

        return named;
    }

    public async Task<ClusterTrigger?> FindTriggerAsync(string id, CancellationToken cancellationToken) =>
        (await triggers.ListAsync(cancellationToken)).Find(trigger => trigger.Id == id);

    /// <summary>Takes an id, a title, or the name of a workflow that has one schedule.</summary>
    public async Task<(string Id, WorkflowSchedule Schedule)> FindAsync(string name, CancellationToken cancellationToken)
    {
        var all = Named(await WithStepNamesAsync(cancellationToken)).ToList();
        var found = all.FindAll(one => name == one.Schedule.DefinitionId || name == FullId(one.Schedule));
        if (found.Count == 0)
            found = all.FindAll(one => NamesOf(one.Schedule).Contains(name, StringComparer.OrdinalIgnoreCase));
        if (found.Count == 0)
            throw new ScheduleNotFoundException(name);
        if (found.Count == 1)
            return found[0];

        var ids = string.Join(", ", found.Select(one => one.Id));
        throw new ConfigurationException($"The schedule '{name}'", "", $"Several have this name. Choose one of {ids}.");
    }
}

/// <summary>The id is the workflow's. If that has several schedules, a colon and the activity's id follow.</summary>
internal sealed record ScheduleLine
{
    public required string Id { get; init; }

    public required string Definition { get; init; }

    /// <summary>The workflow's name.</summary>
    public required string Name { get; init; }

    /// <summary>A cron expression with its time zone, an interval or a time.</summary>
    public required string Rule { get; init; }

    /// <summary>The trigger's name, if the workflow has several schedules.</summary>
    public string? Step { get; init; }

    /// <summary>The workflow's name, and the trigger's if the workflow has several schedules.</summary>
    [JsonIgnore]
    public string Title => this switch
    {
        { Cluster: not null } => Id,
        _ when Id == Definition => Name,
        _ => $"{Name}: {Step ?? Id[(Definition.Length + 1)..]}",
    };

    /// <summary>The cluster whose spec has it as a trigger. Its id is then NAME@CLUSTER.</summary>
    public string? Cluster { get; init; }

    /// <summary>The finding that starts a trigger without times.</summary>
    public string? Finding { get; init; }

    /// <summary>Why a trigger has started no run when it was last due.</summary>
    public string? Problem { get; init; }

    /// <summary>The rule in words.</summary>
    [JsonIgnore]
    public string When => ScheduleWords.Of(Rule) ?? Rule;

    /// <summary>Whether its runs work on every cluster that is due.</summary>
    public bool ServesAll { get; init; }

    public RunLine? Last { get; init; }

    /// <summary>Null if it is paused or will not be due again.</summary>
    public DateTimeOffset? NextAt { get; init; }

    /// <summary>Gives the time that follows one of its times.</summary>
    [JsonIgnore]
    internal Func<DateTimeOffset, DateTimeOffset?> After { get; init; } = _ => null;

    /// <summary>How late a run may start. Null allows any delay.</summary>
    public TimeSpan? StartingDeadline { get; init; }

    public DateTimeOffset? PausedAt { get; init; }

    public bool IsPaused => PausedAt is not null;

    /// <summary>Whether the host that answered starts scheduled runs. Only <c>masterplan serve</c> does.</summary>
    public bool IsServed { get; init; }
}

internal sealed class ScheduleNotFoundException(string name)
    : MasterplanException($"No schedule is called '{name}'. `masterplan schedules` lists them.", isTransient: false)
{
    public override int ExitCode => ExitCodes.BadInput;
}
