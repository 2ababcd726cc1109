using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Api;

/// <summary>Hands a request to the run that waits for it at an HTTP endpoint.</summary>
internal sealed class WaitingRuns(
    IHttpWaits waits, IWorkflowInstances instances, RunAnswers answers, RunSteering steering, Receipts receipts)
{
    /// <summary>Null if no run waits for the request, and it repeats no earlier one.</summary>
    public async Task<IResult?> AnswerAsync(HttpContext context, PathString path, string? instanceId, string? correlationId)
    {
        // Each run has its own keys at each address.
        var keyName = context.Request.KeyName($"{context.Request.Path} {instanceId} {correlationId}");
        if (receipts.IsUsed(keyName))
            return await DeliverAsync(context, keyName, wait: null, values: []);

        var found = (await waits.WaitsAsync(instanceId, correlationId, context.RequestAborted))
            .Select(wait => (Wait: wait, Route: new HttpRoute(wait.Endpoint)))
            .Select(item => (item.Wait, item.Route, Values: item.Route.Match(path, context.Request.Method)))
            .Where(item => item.Values is not null)
            .OrderBy(item => item.Route.FreeParts)
            .ToList();
        if (found.Count == 0)
            return null;

        var (wait, route, values) = found[0];
        var run = await instances.FindAsync(wait.InstanceId, context.RequestAborted);
        if (WorkflowRequests.Refusal(context.User, route.Role, run?.DefinitionId) is { } refusal)
            return refusal;
        if (found.TakeWhile(item => item.Route.FreeParts == route.FreeParts).Sum(item => item.Wait.Runs) > 1)
            throw new RequestRefusedException(RequestRefusedException.General,
                "More than one run waits for this request. Name the one that is meant: X-Workflow-Instance-ID, or X-Correlation-ID.");

        return await DeliverAsync(context, keyName, wait, values!);
    }

    private async Task<IResult> DeliverAsync(HttpContext context, string? keyName, HttpWait? wait, RouteValueDictionary values)
    {
        var request = await RequestReader.ReadAsync(context.Request, values, IdentityGenerator.GenerateId());
        var call = await WebhookCall.OfAsync(request, context);
        var sender = context.Sender(keyName is null ? null : EndpointKeys.OfLater(keyName, request, context.User));
        return await answers.ResumeAsync(context, call, wait, () => steering.DeliverAsync(sender, wait, request));
    }
}
