using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Server.Api;

/// <summary>Answers a request for an operation. With <c>rejoin=true</c>, an active run with the same input is the answer.</summary>
internal sealed class ClusterRequests(RunStarting starting, IWorkflowDefinitions definitions)
{
    public async Task<IResult> AnswerAsync(
        Requester sender, Operation operation, StartRequest start, HttpRequestData request, HttpContext context)
    {
        var definition = await definitions.FindByVersionIdAsync(start.DefinitionVersionId!, context.RequestAborted);
        var declared = definition?.Document["inputs"] as JsonArray ?? [];
        var isRead = false;
        try
        {
            var started = await starting.StartAsync(sender, () => Task.FromResult(Read()), context.RequestAborted);
            context.Concerns(started.Cluster, started.Run);
            return Accepted(operation, started);
        }
        catch (ConfigurationException exception) when (isRead)
        {
            return Problems.Of(exception, path => Place(path, declared));
        }
        catch (Exception exception) when (Problems.Of(exception) is { } problem)
        {
            return problem;
        }

        RunRequest Read()
        {
            var input = RunInputReader.Read(operation, declared, request.Content);
            isRead = true;
            context.Concerns(input.Cluster);

            var values = start.Input.Concat(input.Values).ToDictionary();
            return new(start with { Input = values })
            {
                Rejoins = context.Request.Query["rejoin"] == "true",
                Answer = new(input.Flag(Answer.AcceptLosses), context.Request.Query[Answer.PlanParameter]),
            };
        }
    }

    private static IResult Accepted(Operation operation, Receipt started)
    {
        var (run, cluster) = (started.Run, started.Cluster);
        var links = RunLinks.Of(run, cluster);
        return Results.Accepted(links.Run, new { run, definition = operation.Id, cluster, rejoined = started.IsRejoined, links });
    }

    /// <summary>Names the member of the request: a path that is no input belongs to the spec.</summary>
    private static string Place(string path, JsonArray declared)
    {
        var names = declared.Select(input => RunInputReader.Path((string?)input?["name"] ?? "")).ToList();
        if (Answer.IsAbout(path))
            return path;
        if (path == "name")
            return RunInputReader.Path(RunInput.ClusterName);
        return names.Contains("spec") && !names.Contains(path.Split('.')[0]) ? $"spec.{path}" : path;
    }
}
