using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Aiming;

/// <summary>Leads a workflow along the way of one case of mocks, and checks what the case expects.</summary>
internal sealed class CannedTrial(ParsedFile file, CannedCase canned)
{
    private static readonly string[] FailurePorts = ["Failed", "Failed to connect", "Timeout", "Unmatched status code"];

    private readonly HashSet<string> _reached = [];
    private string? _run;

    /// <summary>The user's cases, and the failures for which the workflow has a path.</summary>
    public static IEnumerable<Hazard> HazardsOf(ParsedFile file) =>
        from canned in file.Canned.Cases.Concat(FailuresOf(file))
        let trial = new CannedTrial(file, canned)
        select new Hazard(trial.SetUpAsync) { EndAsync = trial.EndAsync };

    private static IEnumerable<CannedCase> FailuresOf(ParsedFile file) =>
        from step in file.Steps.Any(HandlesFailure) ? file.Steps.Where(ResultsReader.TakesResults) : []
        from failure in FailuresOf(step)
        select new CannedCase($"{DefinitionNodes.NameOf(step)}: {failure.Error ?? "failure"}", [failure, .. file.Canned.Usual]);

    private static CannedResult[] FailuresOf(JsonObject step)
    {
        var failure = new CannedResult($"{step["id"]}") { ExitCode = 1, Status = 503 };
        if (ResultsReader.GetsObjects(step))
            return [failure with { Error = CannedResult.Unreachable }];

        return ResultsReader.IsRequest(step)
            ? [failure, failure with { Error = CannedResult.Unreachable }, failure with { Error = CannedResult.Timeout }]
            : [failure];
    }

    private static bool HandlesFailure(JsonObject step)
    {
        var ports = (step["connections"] as JsonArray ?? []).OfType<JsonObject>()
            .Select(line => $"{(line["source"] as JsonObject)?["port"] ?? line["sourcePort"]}");
        return ports.Intersect(FailurePorts).Any()
            || $"{step["type"]}" == "Masterplan.Always"
            || (ResultsReader.IsRequest(step) && StepTree.Children(step).Count > 0)
            || DefinitionNodes.Literal(step["continuePastFailures"]) is "true" or "True";
    }

    private async Task SetUpAsync(Trial trial)
    {
        trial.Record("case", $"The steps of {file.Id} get the results of the case '{canned.Name}'.");
        trial.Inputs = canned.Inputs;
        trial.Scene.Runs.Happened += Notice;
        await HostHazards.Crashes.SetUpAsync(trial);
        await StoreAsync(trial.Scene, canned.Results);
    }

    private async Task EndAsync(Trial trial)
    {
        var scene = trial.Scene;
        scene.Runs.Happened -= Notice;
        await StoreAsync(scene, file.Canned.Usual);

        var status = await StatusAsync(scene);
        List<string> differences =
        [
            .. canned.Reaches.Where(step => !WasReached(step)).Select(step => $"it did not reach '{DefinitionNodes.NameOf(step)}'"),
            .. canned.Avoids.Where(WasReached).Select(step => $"it reached '{DefinitionNodes.NameOf(step)}'"),
        ];
        if (canned.Status is { } expected && status != expected)
            differences.Insert(0, $"its status is '{status}' instead of '{expected}'");
        if (differences.Count > 0)
            scene.Break(Promise.Drawing, $"The run of {file.Id} misses the case '{canned.Name}': {string.Join(", and ", differences)}.");
    }

    private void Notice(RunEvent happened)
    {
        var isOfOwnSchedule = happened.CorrelationId is null && happened.InstanceId == happened.RootInstanceId;
        if (isOfOwnSchedule || happened.DefinitionId != file.Id || happened.ActivityId is not { } step)
            return;
        _run ??= happened.InstanceId;
        _reached.Add(step);
    }

    private bool WasReached(JsonObject step) => _reached.Contains($"{step["id"]}");

    private async Task<string> StatusAsync(Scene scene)
    {
        if (_run is null)
            return "not started";

        var instances = scene.Host.Services.GetRequiredService<IWorkflowInstances>();
        return RunLine.StatusOf(await instances.GetAsync(_run), (await instances.IncidentsAsync(_run)).Count);
    }

    private Task StoreAsync(Scene scene, IReadOnlyList<CannedResult> results) =>
        CannedResults.StoreAsync(scene.Host.Services.GetRequiredService<ISharedStore>(), file.Id, results);
}
