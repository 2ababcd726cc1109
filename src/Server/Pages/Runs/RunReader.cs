using Masterplan.Activities.Records;
using Masterplan.Host.Api;
using Masterplan.Host.Clusters.Approvals;
using Masterplan.Host.Clusters.Claims;
using Masterplan.Host.Clusters.Runbooks;
using Masterplan.Host.Clusters.Runs;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Pages.Runs;

internal sealed record RunView(NamedRun Run, RunDetail Detail, RunTree Tree, DateTimeOffset Now)
{
    /// <summary>The host adds these to a run's inputs. A request's headers may also contain secrets.</summary>
    private static readonly string[] NotGiven =
    [
        HttpRequestData.InputKey, ScheduleFiring.InputKey, CannedResults.InputKey,
        UsersRuns.UnconfirmedKey, LossApprovals.ConsentKey, RunStarter.InputKey, "Run",
    ];

    public required RunOrigin Origin { get; init; }

    public required IReadOnlyList<RunVerdict> Verdicts { get; init; }

    /// <summary>Those of the run and its child runs, open or not.</summary>
    public required IReadOnlyList<ApprovalLine> Approvals { get; init; }

    /// <summary>False if the cluster has been torn down, or is not stored yet.</summary>
    public required bool HasCluster { get; init; }

    public required IReadOnlyList<PictureStep> Picture { get; init; }

    public required IReadOnlyList<WorkflowInstance> Webhooks { get; init; }

    public WorkflowInstance Instance => Tree.Instances[0];

    public int StepsDone => StepsDoneIn(Detail);

    public static int StepsDoneIn(RunDetail run) =>
        run.Steps.Count(step => step is { Status: "completed", IsSkipped: false });

    public IReadOnlyList<(string Name, string Value)> Inputs =>
    [
        .. from name in Instance.Input.Keys.Except(NotGiven)
           let text = Text(Instance.Input[name])
           where !string.IsNullOrWhiteSpace(text)
           select (name, text),
    ];

    /// <summary>The incidents that have stopped the run. A parent's incident only repeats its child's, so it comes last.</summary>
    public IReadOnlyList<Incident> Failures
    {
        get
        {
            var stopping = Detail.Incidents.Where(incident => incident.Resolution is not ("Retried" or "Skipped"));
            var failures = Detail.Run.Status == "failed" ? stopping : Detail.Open;
            return [.. failures.OrderBy(incident => incident.ExceptionType == typeof(ChildFailedException).FullName)];
        }
    }

    public string StudioPath =>
        Failures is [var first, ..] ? StudioPages.Viewer(first.InstanceId, first.ActivityId) : StudioPages.Viewer(Run.Id);

    /// <summary>Null for a step that concerns no single node.</summary>
    public string? NodeOf(Incident incident) => InputOf(incident, "Node");

    public string? InputOf(Incident incident, string name) =>
        RunDetail.Input(Tree.Instances.First(instance => instance.Id == incident.InstanceId), name);

    private static string Text(object? value) => value switch
    {
        null => "",
        string text => text,
        _ => RuntimeJson.Serialize(value),
    };
}

internal sealed class RunReader(IWorkflowInstances instances, IWorkflowDefinitions definitions, IActivityRegistry activities,
    IRunHistory history, RunDetails details, ClusterRegistry registry, RunClouds clouds, NamedRuns names, RunStarters starters,
    RunVerdicts verdicts, ApprovalDesk approvals, TimeProvider clock)
{
    public async Task<LivePage?> FindAsync(string id, CancellationToken cancellationToken)
    {
        if (await instances.FindAsync(id, cancellationToken) is not { } run)
            return null;
        return new(token => ReadAsync(id, token), happened => Concerns(run, happened));
    }

    private static bool Concerns(WorkflowInstance run, RunEvent happened) =>
        happened.RootInstanceId == run.RootInstanceId
            || happened.DefinitionId == WorkflowIds.Webhook && happened.CorrelationId == run.Id;

    private async Task<View?> ReadAsync(string id, CancellationToken cancellationToken)
    {
        if (await FindTreeAsync(id, cancellationToken) is not { } tree)
            return null;
        var now = clock.GetUtcNow();
        var detail = await details.OfAsync(tree, cancellationToken);
        var run = await names.NameAsync(await clouds.CompleteAsync(detail.Run, cancellationToken), cancellationToken);
        if (run.Cluster is null && detail.Root is not null)
            run = run with { Cluster = RunDetail.Input(tree.Instances[0], "Cluster") };
        var webhooks = new InstanceFilter
        {
            DefinitionId = WorkflowIds.Webhook,
            CorrelationId = id,
            Ascending = true,
        };
        return View.Of<RunPage>(new RunView(run, detail, tree, now)
        {
            Origin = await starters.FindAsync(tree.Instances[0], cancellationToken),
            Verdicts = await verdicts.ListAsync(tree, cancellationToken),
            Approvals = await approvals.OfRunAsync(tree, cancellationToken),
            HasCluster = run.Cluster is not null && await registry.FindAsync(run.Cluster, cancellationToken) is not null,
            Picture = await new RunPicture(tree, definitions, activities, now, cancellationToken)
            {
                IsQueued = detail is { Queued.Count: > 0 } && tree.Instances.Count == 1,
            }.DrawAsync(),
            Webhooks = (await instances.ListAsync(webhooks, cancellationToken)).Items,
        });
    }

    private async Task<RunTree?> FindTreeAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            return await RunDetail.ReadTreeAsync(history, id, cancellationToken);
        }
        catch (RunNotFoundException)
        {
            return null;
        }
    }
}
