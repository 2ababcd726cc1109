using Masterplan.Activities.Steps;
using Masterplan.Host.Access;
using Masterplan.Host.Clusters.Claims;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Runs;
using Masterplan.Host.Clusters.Steering;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Api;

/// <summary>Checks input before the run starts, so that bad input starts none. A repeated request gets the same answer. With
/// <c>rejoin=true</c>, a run under way with the same input is the answer.</summary>
internal sealed class ClusterRequests(ClusterRuns runs, IWorkflowDefinitions definitions)
{
    public async Task<IResult> AnswerAsync(Operation workflow, StartRequest start, HttpRequestData request, HttpContext context)
    {
        var declared = (await definitions.FindByVersionIdAsync(start.DefinitionVersionId!,
            context.RequestAborted))?.Document["inputs"] as JsonArray ?? [];
        try
        {
            return await AnswerAsync(workflow, start, RunInputReader.Read(workflow, declared, request.Content), declared, context);
        }
        catch (Exception exception) when (Problems.Of(exception) is { } problem)
        {
            return problem;
        }
    }

    private async Task<IResult> AnswerAsync(Operation workflow, StartRequest start, RunInput input, JsonArray declared,
        HttpContext context)
    {
        var cluster = input.Cluster;
        context.Concerns(cluster);
        if (context.Request.Query[LossApprovals.ConsentKey] is [{ } accepted])
            start.Input[LossApprovals.ConsentKey] = accepted;
        try
        {
            var same = context.Request.Query["rejoin"] == "true"
                ? await runs.SameAsync(workflow.Id, input, context.RequestAborted) : null;
            var run = same ?? await StartAsync(start, input, context.User.IsAtLeast(AccessRole.Admin), context.RequestAborted);
            context.Concerns(cluster, run);
            return Accepted(workflow, cluster, run, same is not null);
        }
        catch (ConfigurationException exception)
        {
            return Problems.Of(exception, path => Place(path, declared));
        }
    }

    private async Task<string> StartAsync(StartRequest start, RunInput input, bool isAdmin, CancellationToken cancellationToken)
    {
        var repeated = start.IdempotencyKey is { } key ? await runs.RepeatedAsync(key, input, cancellationToken) : null;
        if (repeated is not null)
            return repeated;
        try
        {
            await runs.CheckAsync(start.DefinitionId, input, isAdmin, cancellationToken);
        }
        catch (AlreadyRunningException) when (start.IdempotencyKey is not null)
        {
            // The same request, sent twice, may have started the run under way.
            if (await runs.RepeatedAsync(start.IdempotencyKey, input, cancellationToken) is { } meanwhile)
                return meanwhile;
            throw;
        }

        var values = start.Input.Concat(input.Values).ToDictionary();
        return await runs.StartAsync(start with { Input = values }, isAdmin, cancellationToken);
    }

    private static IResult Accepted(Operation workflow, string cluster, string run, bool isRejoined)
    {
        var links = RunLinks.Of(run, cluster);
        return Results.Accepted(links.Run, new { run, definition = workflow.Id, cluster, rejoined = isRejoined, links });
    }

    /// <summary>Names the member of the request: a path that is no input belongs to the spec.</summary>
    private static string Place(string path, JsonArray declared)
    {
        var names = declared.Select(input => RunInputReader.Path((string?)input?["name"] ?? "")).ToList();
        if (path == "name")
            return RunInputReader.Path(RunInput.ClusterName);
        return names.Contains("spec") && !names.Contains(path.Split('.')[0]) ? $"spec.{path}" : path;
    }
}
