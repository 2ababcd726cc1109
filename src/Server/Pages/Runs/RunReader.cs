using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Apply;
using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Steering;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Api;
using Masterplan.Server.Pages.Forms;

namespace Masterplan.Server.Pages.Runs;

internal sealed record RunView(NamedRun Run, RunDetail Detail, RunTree Tree, DateTimeOffset Now)
{
    /// <summary>The host adds these to a run's inputs. A request's headers may also contain secrets.</summary>
    private static readonly string[] NotGiven =
    [
        HttpRequestData.InputKey, ScheduleFiring.InputKey, CannedResults.InputKey,
        UsersRuns.UnattendedKey, LossApprovals.StartedByStepKey, RunInput.AcceptedLossesName, RunStarter.InputKey, "Run",
        Admission.InputName, Answer.AcceptLosses.Name,
    ];

    public required RunOrigin Origin { get; init; }

    public required IReadOnlyList<RunVerdict> Verdicts { get; init; }

    /// <summary>Those of the run and its child runs, open or not.</summary>
    public required IReadOnlyList<ApprovalLine> Approvals { get; init; }

    /// <summary>False if the cluster has been torn down, or is not stored yet.</summary>
    public required bool HasCluster { get; init; }

    public required IReadOnlyList<PictureStep> Picture { get; init; }

    public required IReadOnlyList<WorkflowInstance> Webhooks { get; init; }

    /// <summary>The fields with which a person corrects the run's inputs. Empty if it takes no correction.</summary>
    public required IReadOnlyList<FormField> Correction { get; init; }

    /// <summary>For an ended run: the form of its workflow, filled in.</summary>
    public required string? AgainPath { get; init; }

    /// <summary>With the inputs as the page's reader may see them.</summary>
    public required WorkflowInstance Instance { get; init; }

    public int StepsDone => StepsDoneIn(Detail);

    public static int StepsDoneIn(RunDetail run) =>
        run.Steps.Count(step => step is { Status: "completed", IsSkipped: false });

    public IReadOnlyList<(string Name, string Value)> Inputs =>
    [
        .. from name in Instance.Input.Keys.Except(NotGiven)
           let text = OwnInputs.TextOf(Instance.Input[name])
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
            return [.. failures.OrderBy(incident => incident.IsOf<ChildFailedException>())];
        }
    }

    public string StudioPath =>
        Failures is [var first, ..] ? StudioPages.Viewer(first.InstanceId, first.ActivityId) : StudioPages.Viewer(Run.Id);

    /// <summary>Null for a step that concerns no single node.</summary>
    public string? NodeOf(Incident incident) => InputOf(incident, "Node");

    public string? InputOf(Incident incident, string name) =>
        RunDetail.Input(Tree.Instances.First(instance => instance.Id == incident.InstanceId), name);
}

internal sealed class RunReader(IWorkflowInstances instances, IWorkflowDefinitions definitions, IActivityRegistry activities,
    IRunHistory history, RunDetails details, ClusterRegistry registry, RunClouds clouds, NamedRuns names, RunOrigins starters,
    RunVerdicts verdicts, ApprovalDesk approvals, InputCorrections corrections, OwnWorkflows own, TimeProvider clock)
{
    public async Task<LivePage?> FindAsync(string id, ClaimsPrincipal reader, CancellationToken cancellationToken)
    {
        if (await instances.FindAsync(id, cancellationToken) is not { } run)
            return null;
        return new(token => ReadAsync(id, reader, token), happened => Concerns(run, happened));
    }

    /// <summary>Null unless a step of the run itself has failed, and its workflow is a user's own.</summary>
    public async Task<OwnWorkflow?> FindCorrectionAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        if (run.FinishedAt is not null || run.IncidentCount == 0)
            return null;

        var workflow = await corrections.FindWorkflowAsync(run, cancellationToken);
        if (workflow is null)
            return null;

        return await own.WithChoicesAsync(workflow, RunInput.Of(run).Cluster, cancellationToken);
    }

    private static bool Concerns(WorkflowInstance run, RunEvent happened) =>
        happened.RootInstanceId == run.RootInstanceId
            || happened.DefinitionId == WorkflowIds.Webhook && happened.CorrelationId == run.Id;

    private async Task<View?> ReadAsync(string id, ClaimsPrincipal reader, CancellationToken cancellationToken)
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
        var instance = reader.Shown(tree.Instances[0]);
        var hasCluster = run.Cluster is not null && await registry.FindAsync(run.Cluster, cancellationToken) is not null;
        var mayRunAgain = hasCluster && instance.IsRoot && instance.FinishedAt is not null;
        return View.Of<RunPage>(new RunView(run, detail, tree, now)
        {
            Instance = instance,
            Correction = [.. (await FindCorrectionAsync(instance, cancellationToken))?.FieldsOf(instance) ?? []],
            AgainPath = mayRunAgain ? await RunAgain.PathAsync(instance, run.Cluster!, own, cancellationToken) : null,
            Origin = await starters.FindAsync(instance, cancellationToken),
            Verdicts = await verdicts.ListAsync(tree, cancellationToken),
            Approvals = await approvals.OfRunAsync(tree, cancellationToken),
            HasCluster = hasCluster,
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
