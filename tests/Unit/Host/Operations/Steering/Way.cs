using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Operations.Access;
using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Steering;

/// <summary>A request that starts or continues a run. It names the routes that it stands for, and prepares its situation.</summary>
internal sealed record Way(string Name, string[] Routes, Func<Trial, Task<Call>> ArrangeAsync)
{
    private const string Definitions = "/elsa/api/workflow-definitions";

    /// <summary>It starts a run for the trial's cluster.</summary>
    public bool StartsForCluster { get; init; }

    /// <summary>The run gets to the last step of the trial's workflow.</summary>
    public bool Arrives { get; init; } = true;

    public static IReadOnlyList<Way> All { get; } = [.. Starts().Select(way => way with { StartsForCluster = true }), .. Others(), .. Actions(), .. Corrections(), .. Continuations()];

    public static Way Named(string name) => All.Single(way => way.Name == name);

    private static IEnumerable<Way> Starts()
    {
        yield return Own("own endpoint", "/workflows/{**path}", trial => new($"/workflows/{trial.Workflow}", Json(trial, "a"), Json(trial, "b")), hasEndpoint: true);
        yield return Own("run", "POST /api/clusters/{name}/runs", trial => new($"/api/clusters/{trial.Cluster}/runs", Run(trial, "a"), Run(trial, "b")));
        yield return Own("own form", "POST /clusters/{name}/workflows/{id}", trial => new($"/clusters/{trial.Cluster}/workflows/{trial.Workflow}", "start=yes&Note=a", "start=yes&Note=b"));
        foreach (var verb in new[] { "execute", "dispatch", "bulk-dispatch" })
            yield return Own(verb, $"POST {Definitions}/{{definitionId}}/{verb}", trial => new($"{Definitions}/{trial.Workflow}/{verb}", Elsa(trial, "a"), Elsa(trial, "b")));

        yield return Shipped("operation", [], WorkflowIds.Health, trial => new("/workflows/cluster-health", Json(trial), """{"cluster": "other"}"""));
        yield return Shipped("operation in Elsa's API", [], WorkflowIds.Health, trial => new($"{Definitions}/cluster-health/dispatch", Elsa(trial, "a"), Elsa(trial, "b")));
        yield return Shipped("operation's form", [.. Operation.All.Select(operation => $"POST /clusters/{{name}}/{operation.Page}")], WorkflowIds.Health,
            trial => new($"/clusters/{trial.Cluster}/health", "start=yes&reason=a", "start=yes&reason=b"));

        static string Json(Trial trial, string? note = null) => note is null ? $$"""{"cluster": "{{trial.Cluster}}"}""" : $$"""{"cluster": "{{trial.Cluster}}", "note": "{{note}}"}""";
        static string Run(Trial trial, string note) => $$"""{"workflow": "{{trial.Workflow}}", "inputs": {"Note": "{{note}}"} }""";
        static string Elsa(Trial trial, string note) => $$"""{"count": 2, "input": {"Cluster": "{{trial.Cluster}}", "Note": "{{note}}"} }""";
    }

    /// <summary>These starts name their cluster in another way, or none.</summary>
    private static IEnumerable<Way> Others()
    {
        yield return new("execute by GET", [$"GET {Definitions}/{{definitionId}}/execute"], async trial =>
        {
            await PublishAsync(trial, Activity("Elsa.WriteLine", "first", ("text", Literal("")), ("cluster", Literal(trial.Cluster))));
            return new($"{Definitions}/{trial.Workflow}/execute") { Method = HttpMethod.Get };
        });
        yield return Shipped("new cluster's form", ["POST /clusters/new"], WorkflowIds.Bootstrap, trial => new("/clusters/new", New(trial, 1), New(trial, 2)));
        yield return Shipped("self-test", ["POST /api/selftest"], WorkflowIds.Selftest, _ => new("/api/selftest", "{}", """{"zone": "de-fra-1"}"""));
        foreach (var (api, body) in new[] { ("/api", ""), ("", "start=yes") })
        {
            yield return new($"schedule{api}", [$"POST {api}/schedules/{{id}}/run"], async trial =>
            {
                await PublishAsync(trial, Trigger("Elsa.Cron", ("cronExpression", Literal("0 0 1 1 *"))));
                return new($"{api}/schedules/{trial.Workflow}/run", body);
            });
            yield return new($"trigger of a spec{api}", [], async trial =>
            {
                await PublishAsync(trial);
                var spec = $"triggers: [{{name: yearly, workflow: {trial.Workflow}, cron: '0 0 1 1 *'}}]";
                await trial.Fixture.Get<ClusterRegistry>().AcceptAsync(trial.Cluster, spec, default);
                return new($"{api}/schedules/yearly@{trial.Cluster}/run", body);
            })
            { StartsForCluster = true };
        }

        yield return new("event that starts", [], async trial =>
        {
            await PublishAsync(trial, Trigger("Elsa.Event", ("eventName", Literal(trial.Workflow))));
            return new($"/elsa/api/events/{trial.Workflow}/trigger", """{"input": 1}""", """{"input": 2}""");
        });

        static string New(Trial trial, int workers) =>
            $"start=yes&name={trial.Workflow}-c&spec={Uri.EscapeDataString($"{{masters: {{count: 1}}, workers: {{count: {workers}}}}}")}";
    }

    private static IEnumerable<Way> Actions() =>
        from action in RunAction.All
        where action.Verb is not ("pause" or "cancel" or "dismiss")
        from api in new[] { "/api", "" }
        select new Way($"{action.Name}{api}", [$"POST {api}/runs/{{id}}/{action.Name}"], async trial =>
            new($"{api}/runs/{await StopAsync(trial, action)}/{action.Name}"));

    private static IEnumerable<Way> Corrections()
    {
        yield return new("correction/api", [], async trial =>
            new($"/api/runs/{await StopAsync(trial, RunAction.Retry)}/retry", """{"inputs": {"Note": "a"}}""", """{"inputs": {"Note": "b"}}"""));
        yield return new("correction", ["POST /runs/{id}/correct"], async trial =>
            new($"/runs/{await StopAsync(trial, RunAction.Retry)}/correct", "Note=a", "Note=b"));
    }

    private static IEnumerable<Way> Continuations()
    {
        yield return Waiting("event", "POST /elsa/api/events/{name}/trigger", trial => Activity("Elsa.Event", "wait", ("eventName", Literal(trial.Workflow))),
            (trial, run, _) => new($"/elsa/api/events/{trial.Workflow}/trigger", $$"""{"workflowInstanceId": "{{run}}"}""", $$"""{"workflowInstanceId": "{{run}}", "input": 2}"""));
        yield return Waiting("task", "POST /elsa/api/tasks/{taskId}/complete", _ => Activity("Elsa.RunTask", "wait", ("taskName", Literal("task"))),
            (_, _, bookmark) => new($"/elsa/api/tasks/{bookmark}/complete", """{"result": 1}""", """{"result": 2}"""));
        yield return Waiting("waiting endpoint", "/workflows/{**path}", trial => Endpoint("wait", trial.Workflow, inputs: ("authorize", Literal(true))),
            (trial, run, _) => new($"/workflows/{trial.Workflow}?workflowInstanceId={run}", """{"a": 1}""", """{"a": 2}"""));

        foreach (var (api, body, other) in new[] { ("/api", """{"reason": "a"}""", """{"reason": "b"}"""), ("", "reason=a", "reason=b") })
            foreach (var decision in new[] { "approve", "reject" })
            {
                yield return new($"{decision}{api}", [$"POST {api}/approvals/{{id}}/{decision}"], async trial =>
                {
                    await PublishAsync(trial, TwoClusters.Ask());
                    await trial.StartAsync();
                    await TwoClusters.UntilAsync(async () => (await trial.Fixture.Get<ApprovalDesk>().ListAsync(trial.Cluster, isOpenOnly: true, default)).Count > 0);
                    return new($"{api}/approvals/{(await trial.ApprovalsAsync(trial.Cluster))[0].Id}/{decision}", body, other);
                })
                { Arrives = decision == "approve" };
            }
    }

    /// <summary>Returns a run that the action moves on to the last step.</summary>
    private static async Task<string> StopAsync(Trial trial, RunAction action)
    {
        if (action.Name == "resume")
            return await PauseAsync(trial);

        // The last step fails as long as its cluster is unknown.
        JsonObject[] failing = action.Name == "skip" ? [Activity("Elsa.RunJavaScript", "fail", ("script", Literal("throw 'no'")))] : [];
        await trial.PublishAsync(failing);
        var run = await trial.StartAsync();
        await trial.CreateElsewhereAsync();
        if (action == RunAction.RetryLatest)
            await trial.PublishAsync();
        return run;
    }

    private static async Task<string> PauseAsync(Trial trial)
    {
        await PublishAsync(trial, Activity("Elsa.Event", "wait", ("eventName", Literal(trial.Workflow))));
        var (run, admin) = (await trial.StartAsync(), await trial.KeyAsync(AccessRole.Admin));
        await trial.SendAsync(new($"/api/runs/{run}/pause"), admin);
        await TwoClusters.UntilAsync(async () => (await trial.Fixture.Runs.GetAsync(run)).IsPaused);
        await trial.SendAsync(new($"/elsa/api/events/{trial.Workflow}/trigger", $$"""{"workflowInstanceId": "{{run}}"}"""), admin);
        return run;
    }

    private static Way Own(string name, string route, Func<Trial, Call> call, bool hasEndpoint = false) => new(name, [route], async trial =>
    {
        await PublishAsync(trial, hasEndpoint ? [Endpoint("hook", trial.Workflow, starts: true, ("authorize", Literal(true)))] : []);
        return call(trial);
    });

    private static Way Shipped(string name, string[] routes, string workflow, Func<Trial, Call> call) =>
        new(name, routes, trial => Task.FromResult(call(trial) with { Starts = workflow })) { Arrives = false };

    private static Way Waiting(string name, string route, Func<Trial, JsonObject> wait, Func<Trial, string, string, Call> call) => new(name, [route], async trial =>
    {
        await PublishAsync(trial, wait(trial));
        var run = await trial.StartAsync();
        return call(trial, run, (await trial.Fixture.Runs.BookmarksAsync(run))[0].Id);
    });

    private static async Task PublishAsync(Trial trial, params JsonObject[] steps)
    {
        await trial.CreateElsewhereAsync();
        await trial.PublishAsync(steps);
    }

    private static JsonObject Trigger(string type, (string, JsonNode?) input) =>
        Activity(type, "trigger", input, ("customProperties", new JsonObject { ["canStartWorkflow"] = true }));
}
