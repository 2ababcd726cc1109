using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.Elsa.Runs;

namespace Masterplan.Server.Api;

/// <summary>
/// Answers the requests to a user's workflow. Unless its author or its caller asks for a wait, a request ends when a step has to wait.
/// </summary>
internal sealed class RunAnswers(
    IHttpAnswers answers,
    IRunResults kept,
    FirstExecution first,
    WaitingCallers callers,
    RunResultReader results)
{
    public Task<IResult> StartAsync(HttpContext context, WebhookCall call, HttpStart trigger, Func<Task<Receipt>> start)
    {
        var caller = new Caller(call.Request.Id, call.IsOfKnownSender, trigger.ActivityId);
        return (PreferredWait.Of(context.Request) ?? trigger.Endpoint.RequestTimeout) is { } longest
            ? PatientlyAsync(context, caller, longest, start)
            : PromptlyAsync(context, caller, start, bookmark: null);
    }

    public Task<IResult> ResumeAsync(HttpContext context, WebhookCall call, HttpWait? wait, Func<Task<Receipt>> resume)
    {
        var caller = new Caller(call.Request.Id, call.IsOfKnownSender, Trigger: null);
        return (PreferredWait.Of(context.Request) ?? wait?.Endpoint.RequestTimeout) is { } longest
            ? PatientlyAsync(context, caller, longest, resume)
            : PromptlyAsync(context, caller, resume, wait?.BookmarkId);
    }

    /// <summary>A workflow's own response has no other place for the run's id.</summary>
    private static void NameRun(HttpResponse response, string run)
    {
        response.Headers["X-Workflow-Instance-ID"] = run;
        response.Headers.Link = $"<{RunLinks.Of(run).Result}>; rel=\"monitor\"";
    }

    private static IResult Written(HttpAnswer answer, HttpResponse response)
    {
        foreach (var (name, value) in answer.Headers)
            response.Headers[name] = value;
        return answer.Content.Length == 0 ? Results.StatusCode(answer.StatusCode)
            : Results.Text(answer.Content, answer.ContentType, statusCode: answer.StatusCode);
    }

    private static object StateOf(WorkflowInstance run, string? cluster) =>
        new { WorkflowInstanceId = run.Id, run.Status, run.SubStatus, Run = run.Id, Links = RunLinks.Of(run.Id, cluster) };

    /// <summary>After a 5xx, Alertmanager repeats the delivery and gets the same run, and GitLab disables the webhook.</summary>
    private static IResult Unanswered(WorkflowInstance run, Caller caller)
    {
        var status = run switch
        {
            { SubStatus: WorkflowSubStatus.Faulted } when !caller.IsKnownSender => StatusCodes.Status500InternalServerError,
            { Status: WorkflowStatus.Finished } => StatusCodes.Status200OK,
            _ => StatusCodes.Status202Accepted,
        };
        return ElsaJson.Json(StateOf(run, caller.Cluster), status);
    }

    /// <summary>A repeated request gets the first one's answer. A guessed key must not reveal the answer of another endpoint.</summary>
    private static HttpAnswer? AnswerIn(KeptResult result, Caller caller)
    {
        var isRepeat = caller.Trigger is not null && result.First?.RequestId != caller.Request;
        if (isRepeat && (caller.IsKnownSender || result.TriggerActivityId != caller.Trigger))
            return null;

        return caller.Awaited.In(result);
    }

    private async Task<IResult> PromptlyAsync(HttpContext context, Caller caller, Func<Task<Receipt>> move, string? bookmark)
    {
        using var expected = answers.Expect(caller.Request);
        var receipt = await first.AwaitAsync(move, bookmark, expected.Answer, context.RequestAborted);
        var isAnswered = expected.Answer.IsCompleted;
        var id = receipt.Run;
        caller = caller.With(receipt);
        context.Concerns(caller.Cluster, id);
        NameRun(context.Response, id);
        if (isAnswered)
            return Written(await expected.Answer, context.Response);

        var result = await kept.FindAsync(id, context.RequestAborted) ?? throw new RunNotFoundException(id);
        return AnswerIn(result, caller) is { } answer ? Written(answer, context.Response) : Unanswered(result.Run, caller);
    }

    private async Task<IResult> PatientlyAsync(HttpContext context, Caller caller, TimeSpan longest, Func<Task<Receipt>> move)
    {
        if (callers.Enter(context) is { } refusal)
            return refusal;

        var expected = answers.Expect(caller.Request);
        context.Response.RegisterForDispose(expected);
        var receipt = await move();
        var id = receipt.Run;
        caller = caller.With(receipt);
        context.Concerns(caller.Cluster, id);

        var wait = new CallerWait([id], longest) { Answer = caller.Awaited, Early = expected.Answer };
        return new LateResult(async http => await callers.WaitAsync(http, wait) ?? await AfterWaitAsync(http, caller, id, expected.Answer));
    }

    private async Task<IResult> AfterWaitAsync(HttpContext context, Caller caller, string run, Task<HttpAnswer> early)
    {
        NameRun(context.Response, run);
        if (early.IsCompleted)
            return Written(await early, context.Response);

        var (result, stored) = await results.ReadAsync(run, context.RequestAborted);
        if (AnswerIn(stored, caller) is { } answer)
            return Written(answer, context.Response);

        return caller.IsKnownSender
            ? Unanswered(stored.Run, caller)
            : WaitFilter.Joined(context, result, StateOf(stored.Run, caller.Cluster));
    }

    /// <summary>The trigger is the endpoint that starts the run, and null for a later request.</summary>
    private sealed record Caller(string Request, bool IsKnownSender, string? Trigger)
    {
        public string? Cluster { get; init; }

        public AwaitedAnswer Awaited { get; init; } = new();

        /// <summary>The replay of a later request waits for the answer to the first one.</summary>
        public Caller With(Receipt receipt) => this with
        {
            Cluster = receipt.Cluster,
            Awaited = Trigger is null ? new(receipt.RequestId ?? Request) : new(),
        };
    }
}
