using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution.Triggers;

/// <summary>Finds what starts a definition. Inputs are evaluated with the initial values of variables.</summary>
internal sealed class TriggerIndexer(IServiceScopeFactory scopes, TimeProvider time)
{
    /// <summary>Throws <see cref="DefinitionException"/> if the inputs are invalid.</summary>
    public async Task<List<TriggerRow>> IndexAsync(DefinitionRow definition, WorkflowGraph graph, CancellationToken cancellationToken)
    {
        var starts = graph.OwnNodes.Where(node => node.Activity is ITrigger && node.Activity.CanStartWorkflow).ToList();
        if (starts.Count == 0)
            return [];
        await using var scope = scopes.CreateAsyncScope();
        var workflow = new WorkflowExecutionContext(scope.ServiceProvider, graph, Instance(definition), cancellationToken);
        var rows = new List<TriggerRow>();
        var faults = new List<DefinitionFault>();
        foreach (var node in starts)
            try
            {
                rows.AddRange(Rows(definition, workflow, node));
            }
            catch (Exception e) when (e is FormatException or RuntimeException or InvalidOperationException)
            {
                faults.Add(new DefinitionFault(ActivityPath.Of((JsonObject)JsonNode.Parse(definition.Json)!, node.Activity.Id), e.Message));
            }

        return faults.Count == 0 ? rows : throw new DefinitionException(definition.DefinitionId, faults);
    }

    private List<TriggerRow> Rows(DefinitionRow definition, WorkflowExecutionContext workflow, ActivityNode node)
    {
        var activity = Context(workflow, node);
        InputEvaluation.Evaluate(activity);
        var now = time.GetUtcNow();
        return ((ITrigger)node.Activity).GetTriggerPayloads(activity).Select((payload, index) => new TriggerRow(
            InstanceFactory.Hash($"{definition.Id}|{node.NodeId}|{index}"), definition.DefinitionId, definition.Id, definition.Version,
            node.Activity.Id, node.Activity.Type, Bookmark.HashOf(node.Activity.Type, payload), Values.JsonOf(payload),
            workflow.Graph.Workflow.Activation, (payload as ISchedule)?.First(now))).ToList();
    }

    private static ActivityExecutionContext Context(WorkflowExecutionContext workflow, ActivityNode node)
    {
        var parent = node.Parent is null ? null : Context(workflow, node.Parent);
        var context = workflow.AddContext(parent, node, new ContextState { Id = node.NodeId, NodeId = node.NodeId });
        InputEvaluation.DeclareVariables(context);
        return context;
    }

    private InstanceRow Instance(DefinitionRow definition) => new()
    {
        Id = definition.Id,
        DefinitionId = definition.DefinitionId,
        DefinitionVersionId = definition.Id,
        RootInstanceId = definition.Id,
        CreatedAt = time.GetUtcNow(),
    };
}

internal static class TriggerStatements
{
    private const string Insert = """
        INSERT INTO Triggers (Id, DefinitionId, DefinitionVersionId, Version, ActivityId, Name, Hash, Payload, Activation,
        DueAt) VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6, @p7, @p8, @p9)
        """;

    /// <summary>
    /// An unchanged schedule keeps its due time, so that a new version misses no run. <c>isDone</c> is false while definitions that embed
    /// this one still need an update.
    /// </summary>
    public static int Replace(WriteSession session, DefinitionRow definition, IReadOnlyList<TriggerRow> rows, bool isDone)
    {
        var dues = rows.Select(row => Due(session, row)).ToList();
        session.Execute("DELETE FROM Triggers WHERE DefinitionId=@p0", definition.DefinitionId);
        for (var i = 0; i < rows.Count; i++)
            session.Execute(
                Insert, rows[i].Id, rows[i].DefinitionId, rows[i].DefinitionVersionId, rows[i].Version, rows[i].ActivityId, rows[i].Name,
                rows[i].Hash, rows[i].Payload, rows[i].Activation, dues[i]);
        return SetDone(session, definition.Id, isDone);
    }

    public static int Remove(WriteSession session, DefinitionRow definition) =>
        session.Execute("DELETE FROM Triggers WHERE DefinitionVersionId=@p0", definition.Id);

    public static bool IsPublished(WriteSession session, DefinitionRow definition) =>
        session.Scalar("SELECT Id FROM Definitions WHERE Id=@p0 AND IsPublished", definition.Id) is not null;

    public static int SetDone(WriteSession session, string definitionVersionId, bool isDone) =>
        session.Execute("UPDATE Definitions SET IsIndexed=@p1 WHERE Id=@p0", definitionVersionId, isDone);

    private static long? Due(WriteSession session, TriggerRow row)
    {
        var known = session.Scalar(
            "SELECT COALESCE(DueAt, 0) FROM Triggers WHERE DefinitionId=@p0 AND ActivityId=@p1 AND Hash=@p2", row.DefinitionId,
            row.ActivityId, row.Hash);
        return known is long ticks ? (ticks == 0 ? null : ticks) : row.DueAt?.UtcTicks;
    }
}

/// <summary>The paths and methods of published definitions, except those that are being replaced.</summary>
internal sealed class HttpPaths
{
    private readonly Dictionary<HttpPath, (string Workflow, string Step)> _owners = [];

    public HttpPaths(WriteSession session, List<string> replaced)
    {
        var rows = session.Rows("SELECT Payload, DefinitionId, ActivityId FROM Triggers WHERE Name=@p0",
            row => (Payload: row.GetString(0), Workflow: row.GetString(1), Step: row.GetString(2)), HttpEndpoint.TypeName);
        foreach (var row in rows.Where(row => !replaced.Contains(row.Workflow)))
            _owners[new(EndpointOf(row.Payload))] = (row.Workflow, row.Step);
    }

    /// <summary>Returns a fault for each path and method whose requests other endpoints take.</summary>
    public List<DefinitionFault> Take(DefinitionRow definition, IEnumerable<TriggerRow> triggers)
    {
        var faults = new List<DefinitionFault>();
        foreach (var trigger in triggers.Where(trigger => trigger.Name == HttpEndpoint.TypeName))
        {
            var endpoint = EndpointOf(trigger.Payload!);
            var path = new HttpPath(endpoint);
            if (ObstacleOf(trigger, endpoint, path) is { } obstacle)
                faults.Add(new($"{ActivityPath.Of((JsonObject)JsonNode.Parse(definition.Json)!, trigger.ActivityId)}.path", obstacle));
            else
                _owners[path] = (trigger.DefinitionId, trigger.ActivityId);
        }

        return faults;
    }

    private static HttpEndpointStimulus EndpointOf(string payload) => RuntimeJson.Deserialize<HttpEndpointStimulus>(payload)!;

    private string? ObstacleOf(TriggerRow trigger, HttpEndpointStimulus endpoint, HttpPath path)
    {
        if (path.Constraints.Invalid is { } constraint)
            return $"'{constraint}' is no valid constraint. Use one of ASP.NET Core's, such as int, range(1,5) or regex(^v[0-9]+$).";
        if (endpoint.Path.Split('/').Any(part => part is "." or ".."))
            return $"No request has the path '{endpoint.Path}', because clients and servers resolve '.' and '..'. Remove that part.";
        if (path.HiddenBy(_owners.Keys) is not [var rival, ..])
            return null;

        var (workflow, step) = _owners[rival];
        var taken = $"The path '{endpoint.Path}' and the method '{endpoint.Method}' already start";
        return workflow == trigger.DefinitionId
            ? $"{taken} this workflow at the step '{step}'. Choose another path, or keep one endpoint and branch after it."
            : $"{taken} the workflow '{workflow}'. Choose another path, or retract that workflow.";
    }
}

internal sealed class TriggerNotifications(RunQueue queue, RunEventHub events, ILogger<TriggerNotifications> log)
{
    public void Notify(EventOutcome outcome)
    {
        foreach (var instance in outcome.Resumed.Concat(outcome.Early))
            queue.Signal(instance);
        foreach (var instance in outcome.Full)
            log.LogWarning("An event was not delivered, because run '{InstanceId}' has too many unused events.", instance);
        foreach (var run in outcome.Started)
            Started(run);
        foreach (var (definition, running) in outcome.Refused)
            log.LogWarning(
                "'{DefinitionId}' was not started by an event, because run '{Running}' is still under way.", definition, running);
    }

    public void Started(InstanceRow run)
    {
        events.Publish(RunEvent.OfInstance(run, "WorkflowStarted", run.CreatedAt));
        queue.Signal(run.Id);
    }
}
