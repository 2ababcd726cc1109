using System.Text.Json.Nodes;
using Masterplan.Scenarios.Runbooks;
using Masterplan.Scenarios.Scheduling;

namespace Masterplan.Scenarios.Losses;

/// <summary>Sends a start with a yes to everything, with the token of a plan that was shown, or with neither.</summary>
internal delegate Task<Reply> Send(Starter starter, bool isYes, string plan);

/// <summary>One way to start a run. The ways of a user's workflow start 'mine', whose only work is the case's operation.</summary>
internal sealed record StartWay(string Name, Send SendAsync)
{
    /// <summary>The stage begins at noon.</summary>
    private const string AtFive = "0 17 * * *";

    private const string OwnPage = "clusters/demo/workflows/mine";

    public static IReadOnlyList<StartWay> All { get; } =
    [
        new("command", (starter, isYes, _) => starter.TypeAsync(starter.Command, isYes)) { Refusal = 2 },
        new("route", (starter, isYes, plan) =>
            starter.PostAsync($"workflows/{starter.Operation.Id}?acceptedLosses={plan}", With(starter.Inputs, "Cluster", isYes)))
        {
            Refusal = 400,
            ShowAsync = starter => TokenAsync(starter, $"api/clusters/demo/dry-run/{starter.Operation.Id}", starter.Inputs),
        },
        OfPage("form", starter => $"clusters/demo/{starter.Operation.Page}", starter => starter.Form),
        new("Elsa's API", (starter, isYes, _) => DispatchAsync(starter, starter.Operation.Id, starter.Inputs, isYes)) { Refusal = 400 },

        new("run", (starter, isYes, _) => starter.TypeAsync(Runbook.Run, isYes)) { Refusal = 2, IsOwn = true },
        new("own route", (starter, isYes, plan) =>
            starter.PostAsync($"api/clusters/demo/runs?acceptedLosses={plan}", With(new() { ["workflow"] = "mine" }, cluster: null, isYes)))
        {
            Refusal = 400,
            IsOwn = true,
            ShowAsync = starter => TokenAsync(starter, "api/clusters/demo/dry-run", new { workflow = "mine" }),
        },
        OfPage("own form", _ => OwnPage, _ => []) with { IsOwn = true },
        new("Studio", (starter, isYes, _) => DispatchAsync(starter, "mine", [], isYes)) { IsOwn = true },

        new("schedules run", (starter, isYes, _) => starter.TypeAsync(["schedules", "run", "mine"], isYes)) { Refusal = 2, Trigger = "Elsa.Cron" },
        OfScheduleRoute("schedule's route", "mine") with { Trigger = "Elsa.Cron" },
        OfScheduleRoute("trigger's route", "auto@demo") with { IsInSpec = true },
        OfPage("schedule's form", _ => "schedules/mine/run", _ => new() { ["name"] = "demo" }) with { Trigger = "Elsa.Cron" },

        new("schedule", (starter, _, _) => FireAsync(starter)) { IsUnattended = true, Trigger = "Elsa.Cron" },
        new("trigger", (starter, _, _) => FireAsync(starter)) { IsUnattended = true, IsInSpec = true },
        new("endpoint", (starter, _, _) => starter.PostAsync("workflows/alarm")) { IsUnattended = true, Trigger = "Elsa.HttpEndpoint" },
        new("event", (starter, _, _) => starter.PostAsync("elsa/api/events/alarm/trigger")) { IsUnattended = true, Trigger = "Elsa.Event" },
    ];

    /// <summary>The exit code or status of a start without consent. Null if the run starts, and asks for an approval.</summary>
    public int? Refusal { get; private init; }

    /// <summary>Shows the plan, and returns its token. Null if the way shows none.</summary>
    public Func<Starter, Task<string>>? ShowAsync { get; private init; }

    /// <summary>A page has no other yes than the one to its plan.</summary>
    public bool IsPage { get; private init; }

    public bool IsUnattended { get; private init; }

    /// <summary>The type of the step that starts the user's workflow.</summary>
    public string? Trigger { get; private init; }

    public bool IsOwn { get => field || Trigger is not null; private init; }

    /// <summary>A trigger of the spec starts the operation.</summary>
    public bool IsInSpec { get; private init; }

    /// <summary>The fields that the cluster's spec needs for this way.</summary>
    public string FieldsFor(LossCase loss)
    {
        var inputs = loss.Request().ToDictionary(input => input.Key, input => $"{input.Value}");
        var trigger = new { name = "auto", workflow = loss.OperationId, cron = AtFive, inputs };
        return IsInSpec ? $"triggers: [{System.Text.Json.JsonSerializer.Serialize(trigger)}]" : "";
    }

    public JsonObject[] StepsFor(LossCase loss)
    {
        var work = Flows.Step("RunOperation", new { cluster = "demo", operation = loss.OperationId, inputs = loss.Request().ToJsonString(), deadline = "06:00:00" });
        work["id"] = "work";
        if (Trigger is null)
            return [work];

        var trigger = Trigger switch
        {
            "Elsa.Cron" => Flows.Cron(AtFive),
            "Elsa.Event" => Flows.Step(Trigger, new { eventName = "alarm" }),
            _ => Flows.Step(Trigger, new { path = "alarm", authorize = true, supportedMethods = Runbook.Words("POST") }),
        };
        trigger["id"] = "trigger";
        trigger["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        return [trigger, work];
    }

    private static StartWay OfPage(string name, Func<Starter, string> path, Func<Starter, Dictionary<string, string>> fields) =>
        new(name, (starter, _, plan) => starter.SubmitAsync(path(starter), [.. fields(starter), new("start", "yes"), new("acceptedLosses", plan)]))
        {
            Refusal = 409,
            IsPage = true,
            ShowAsync = starter => starter.ShowAsync(path(starter), fields(starter)),
        };

    private static StartWay OfScheduleRoute(string name, string id) =>
        new(name, (starter, isYes, plan) => starter.PostAsync($"api/schedules/{id}/run?acceptLosses={isYes}&acceptedLosses={plan}"))
        {
            Refusal = 400,
            ShowAsync = starter => TokenAsync(starter, $"api/schedules/{id}/dry-run"),
        };

    private static async Task<string> TokenAsync(Starter starter, string path, object? body = null) =>
        $"{(await starter.PlanAsync(path, body))["acceptedLosses"]}";

    private static Task<Reply> DispatchAsync(Starter starter, string workflow, JsonObject inputs, bool isYes) =>
        starter.PostAsync($"elsa/api/workflow-definitions/{workflow}/dispatch", new { input = With(inputs, "Cluster", isYes) });

    private static JsonObject With(JsonObject inputs, string? cluster, bool isYes)
    {
        if (cluster is not null)
            inputs[cluster] = "demo";
        if (isYes)
            inputs["AcceptLosses"] = true;
        return inputs;
    }

    private static async Task<Reply> FireAsync(Starter starter)
    {
        await Task.Delay(TimeSpan.FromSeconds(30), starter.Stage.Clock, Flows.Token);
        starter.Stage.SkipTo(16, 59);
        await Task.Delay(TimeSpan.FromMinutes(2), starter.Stage.Clock, Flows.Token);
        return new(0, "");
    }
}
