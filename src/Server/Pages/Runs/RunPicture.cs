using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Pages.Parts;

namespace Masterplan.Server.Pages.Runs;

/// <summary>Joins the definitions of a run and its child runs with their executions. Child runs of one step are drawn as one.</summary>
internal sealed class RunPicture(RunTree tree, IWorkflowDefinitions definitions, IActivityRegistry activities, DateTimeOffset now,
    CancellationToken cancellationToken)
{
    /// <summary>The runtime gives every workflow this node id.</summary>
    private const string WorkflowNode = "Workflow1";

    /// <summary>A workflow may start itself.</summary>
    private const int DeepestWorkflow = 5;

    private static readonly Status Failed = Status.Bad("failed");
    private static readonly Status Retrying = Status.Warn("retrying");
    private static readonly Status Running = Status.Busy("running");
    private static readonly Status Done = Status.Good("done");
    private static readonly Status Skipped = Status.Idle("skipped");
    private static readonly Status Cancelled = Status.Idle("cancelled");
    private static readonly Status NothingToDo = Status.Idle("nothing to do");
    private static readonly Status PartlyDone = Status.Pending("partly done");
    private static readonly Status Pending = Status.Pending("pending");

    /// <summary>Of several executions, the one that comes first here decides the state of the step.</summary>
    private static readonly Status[] Urgency = [Failed, Retrying, Running, Cancelled, Done, Skipped];

    private readonly ILookup<string, ActivityExecutionRecord> _executions = tree.Executions.ToLookup(execution => execution.NodeId);
    private readonly ILookup<string, Incident> _incidents = tree.Incidents.ToLookup(incident => incident.ActivityInstanceId);

    public bool IsQueued { get; init; }

    public async Task<IReadOnlyList<PictureStep>> DrawAsync()
    {
        var run = tree.Instances[0];
        var definition = await definitions.FindByVersionIdAsync(run.DefinitionVersionId, cancellationToken);
        return await WorkflowAsync(definition, new("step", WorkflowNode, [run.Id], run.FinishedAt is not null, []) { IsBegun = !IsQueued });
    }

    private async Task<IReadOnlyList<PictureStep>> WorkflowAsync(WorkflowDefinition? definition, Place place)
    {
        if (definition?.Document["root"] is not JsonObject root || place.Workflows.Count >= DeepestWorkflow)
            return [];
        place = place with { Workflows = [.. place.Workflows, definition.DefinitionId] };
        return StepGraph.TypeOf(root) is "Elsa.Flowchart" or "Elsa.Sequence"
            ? await ContainerAsync(root, place.Inside(root))
            : [await StepAsync(root, place)];
    }

    private async Task<IReadOnlyList<PictureStep>> ContainerAsync(JsonObject container, Place place)
    {
        var graph = StepGraph.Of(container, (activity, isFirst) => IsRouting(activity, isFirst) && !HasFailed(activity, place));
        place = place with { Outlooks = OutlooksOf(container, place) };
        var steps = new List<PictureStep>();
        foreach (var activity in graph.Steps)
            steps.Add(await StepAsync(activity, place));
        return PictureStep.Arrange(steps, graph.Next);
    }

    private List<StepOutlook> OutlooksOf(JsonObject container, Place place)
    {
        var executions = StepGraph.Nested(container).SelectMany(step => ExecutionsOf(step, place)).ToLookup(one => one.InstanceId);
        return
        [
            .. from run in tree.Instances
               where place.Instances.Contains(run.Id) && run.SubStatus != WorkflowSubStatus.Finished
               let isRunning = (place.IsBegun || executions.Contains(run.Id)) && !run.IsPaused && !tree.Instances[0].IsPaused
               select StepOutlook.Of(run.Id, container, executions[run.Id], isRunning),
        ];
    }

    private async Task<PictureStep> StepAsync(JsonObject activity, Place outer)
    {
        var executions = ExecutionsOf(activity, outer);
        var coming = outer.Coming(activity).Except(executions.Select(execution => execution.InstanceId)).Count();
        var status = executions.Count == 0 ? StatusWithoutExecution(activity, outer) : StatusOf(executions, coming);
        var children = ChildrenOf(activity, executions, outer);
        var isOver = status.Tone is Tone.Good or Tone.Idle || outer.IsOver;
        var place = outer.Inside(activity) with { IsOver = isOver, IsBegun = status == Running };
        var step = new PictureStep(place.Key, NameOf(activity), status)
        {
            Kind = StepGraph.TypeOf(activity) is "Elsa.FlowDecision" or "Elsa.FlowSwitch" ? StepKind.Decision : StepKind.Work,
            Count = children.Count > 0 ? CountOf(children) : CountOf(executions, coming),
            Took = executions.Count == 0 ? null : executions.Max(one => one.CompletedAt ?? now) - executions.Min(one => one.StartedAt),
            Inner = await InnerAsync(activity, children, place),
        };

        return WithInner(step, activity, hasChildren: children.Count > 0);
    }

    private static PictureStep WithInner(PictureStep step, JsonObject activity, bool hasChildren)
    {
        // The store has a loop or another container only once it has ended.
        if (step.Took is null && step.Inner.Max(inner => inner.Took) is { } took)
        {
            var status = step.IsLeftOut ? step.Inner.MinBy(inner => inner.Status.Tone)!.Status : Running;
            step = step with { Status = status, Took = took };
        }

        if (step.IsLeftOut)
            return step with { Inner = [] };

        var isLoop = activity.ContainsKey("body");
        var isDispatch = !isLoop && activity.ContainsKey("items");
        var hadNoItems = isLoop && step.Inner.All(inner => inner.IsLeftOut) || isDispatch && !hasChildren;
        if (step.Status == Done && hadNoItems)
            return step with { Status = NothingToDo, Inner = [] };
        if (step.Status == Done && step.Inner.Count > 0 && step.Inner.All(inner => inner.Status == Skipped))
            step = step with { Status = Skipped };
        if (step.Status == Running && step.Inner.Any(inner => inner.Status == Failed))
            step = step with { Status = Failed };

        // A loop around one step says nothing that the step does not.
        return isLoop && step.Inner is [var body] ? step with { Count = body.Count, Inner = body.Inner } : step;
    }

    private async Task<IReadOnlyList<PictureStep>> InnerAsync(JsonObject activity, List<WorkflowInstance> children, Place place)
    {
        if (children is [var first, ..])
        {
            var isOver = place.IsOver && children.TrueForAll(child => child.FinishedAt is not null);
            var ofChildren = new Place(place.Key, WorkflowNode, [.. children.Select(child => child.Id)], isOver, place.Workflows);
            return await WorkflowAsync(await definitions.FindByVersionIdAsync(first.DefinitionVersionId, cancellationToken), ofChildren);
        }

        if (await definitions.FindEmbeddedAsync(activity, cancellationToken) is { } embedded)
            return await WorkflowAsync(embedded, place with { Node = $"{place.Node}:{WorkflowNode}" });
        if (StartedWorkflow(activity) is not { } workflow)
            return await ContainerAsync(activity, place);
        if (place.IsOver || place.Workflows.Contains(workflow))
            return [];
        var published = await definitions.FindAsync(workflow, VersionOptions.Published, cancellationToken);
        return await WorkflowAsync(published, place with { Instances = [] });
    }

    private List<ActivityExecutionRecord> ExecutionsOf(JsonObject activity, Place place) =>
        [.. _executions[place.Inside(activity).Node].Where(execution => place.Instances.Contains(execution.InstanceId))];

    /// <summary>A child run knows its step only if the step waits for it.</summary>
    private List<WorkflowInstance> ChildrenOf(JsonObject activity, List<ActivityExecutionRecord> executions, Place place)
    {
        if (executions.Count == 0)
            return [];
        var ids = executions.Select(execution => execution.Id).ToHashSet(StringComparer.Ordinal);
        var workflow = StartedWorkflow(activity);
        var children = tree.Instances.Where(child => child.ParentInstanceId is { } parent && place.Instances.Contains(parent));
        return [.. children.Where(child => child.ParentActivityInstanceId is { } id ? ids.Contains(id) : child.DefinitionId == workflow)];
    }

    private static Status StatusWithoutExecution(JsonObject activity, Place place)
    {
        var id = StepGraph.IdOf(activity);
        if (place is { Instances.Count: > 0, Outlooks: { } outlooks } && !outlooks.Exists(outlook => outlook.Ahead.Contains(id)))
            return Skipped;
        if (place.IsOver)
            return PictureStep.NotRun;
        return place.Outlooks?.Exists(outlook => outlook.Due.Contains(id)) == true ? Running : Pending;
    }

    /// <summary>A step that some child runs have passed is running until the others have.</summary>
    private Status StatusOf(List<ActivityExecutionRecord> executions, int coming)
    {
        // A bad outcome shows only if no other execution, such as a later round, says more.
        var states = executions.ConvertAll(StatusOf);
        var status = Urgency.FirstOrDefault(states.Contains) ?? states[^1];
        if (status != Done && status != Skipped || coming == 0)
            return status;
        return tree.Incidents.Any(incident => incident.ResolvedAt is null) ? PartlyDone : Running;
    }

    private Status StatusOf(ActivityExecutionRecord execution) => (execution.Status, _incidents[execution.Id].LastOrDefault()) switch
    {
        (_, { Resolution: "Skipped" }) => Skipped,
        (_, { ResolvedAt: null }) => Failed,
        (ActivityStatus.Completed or ActivityStatus.Canceled, _) when RunDetail.Noted(execution, StepVerdict.JournalKey) is { } outcome =>
            Status.Warn(outcome.ToLowerInvariant()),
        (ActivityStatus.Completed, _) => RunDetail.IsSkipped(execution) ? Skipped : Done,
        (ActivityStatus.Canceled, _) => Cancelled,
        (ActivityStatus.Faulted, { Resolution: "Retried" }) => Running,
        (ActivityStatus.Faulted, _) => Failed,
        _ => RunDetail.ErrorOf(execution) is null ? Running : Retrying,
    };

    private bool HasFailed(JsonObject activity, Place place) => ExecutionsOf(activity, place).Exists(one => StatusOf(one) == Failed);

    /// <summary>Studio shows the flowchart inside a step by the name of its port, such as Clean-up.</summary>
    private string NameOf(JsonObject activity)
    {
        if (StepGraph.TypeOf(activity) != "Elsa.Flowchart" || activity.Parent is not JsonObject owner)
            return StepNames.Of(activity, activities);

        var ports = activities.Find($"{owner["type"]}")?.Ports ?? [];
        var port = ports.FirstOrDefault(one => one.Name.Equals(activity.GetPropertyName(), StringComparison.OrdinalIgnoreCase));
        return port?.DisplayName ?? StepNames.Of(activity, activities);
    }

    /// <summary>The rail shows what these activities do.</summary>
    private static bool IsRouting(JsonObject activity, bool isFirst) => StepGraph.TypeOf(activity) switch
    {
        "Elsa.Start" or "Elsa.End" or "Elsa.FlowFork" or "Elsa.FlowJoin" => true,
        "Elsa.HttpEndpoint" or "Elsa.Cron" or "Elsa.Timer" or "Elsa.StartAt" => isFirst,
        _ => false,
    };

    private static string? StartedWorkflow(JsonObject activity) => StepGraph.Literal(activity, "workflowDefinitionId");

    private static string? CountOf(List<WorkflowInstance> children) =>
        CountOf(children.Count(child => child.SubStatus == WorkflowSubStatus.Finished), children.Count);

    private static string? CountOf(List<ActivityExecutionRecord> executions, int coming)
    {
        var expected = executions.Count == 0 ? 0 : executions.Count + coming;
        return CountOf(executions.Count(execution => execution.Status == ActivityStatus.Completed), expected);
    }

    private static string? CountOf(int done, int all)
    {
        if (all <= 1)
            return null;
        return done == all ? $"× {all}" : $"{done} of {all}";
    }

    /// <summary>A container as the instances execute it. Once it is over, steps without an execution will get none.</summary>
    private sealed record Place(string Key, string Node, HashSet<string> Instances, bool IsOver, IReadOnlyList<string> Workflows)
    {
        public bool IsBegun { get; init; } = true;

        /// <summary>Of the instances that have not succeeded. Null outside of a container.</summary>
        public List<StepOutlook>? Outlooks { get; init; }

        /// <summary>The instances that can still reach the step.</summary>
        public IEnumerable<string> Coming(JsonObject activity) =>
            from outlook in Outlooks ?? []
            where !IsOver && outlook.Ahead.Contains(StepGraph.IdOf(activity))
            select outlook.Instance;

        public Place Inside(JsonObject activity)
        {
            var id = StepGraph.IdOf(activity);
            return this with { Key = $"{Key}-{Uri.EscapeDataString(id)}", Node = $"{Node}:{id}", Outlooks = null };
        }
    }
}
