using System.ComponentModel;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Schedules;
using Masterplan.Operations.Steering;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Api;

/// <summary>Finds out what a schedule would do if a person started it now.</summary>
internal sealed class SchedulePlans(
    IServiceProvider services, ScheduleBoard board, TriggerStarter starter, WorkflowNames names, IWorkflowDefinitions definitions)
{
    public async Task<SchedulePlan> ReadAsync(string name, CancellationToken cancellationToken)
    {
        var nameToType = await NameToTypeAsync(name, cancellationToken);
        if (await board.FindTriggerAsync(name, cancellationToken) is { } trigger)
            return new(name, name, await starter.PlanAsync(trigger, cancellationToken), nameToType);

        var (id, schedule) = await board.FindAsync(name, cancellationToken);
        var title = (await board.ListAsync(cancellationToken)).FirstOrDefault(line => line.Id == id)?.Title ?? id;

        // Resolved on use, because a host that only reads has no cloud.
        var general = await services.GetRequiredService<RunPreviews>().ReadAsync(ScheduleBoard.StartOf(schedule), cancellationToken);
        var hasNotes = general.Obstacles.Count + general.Unreached.Count + general.NotPreviewed.Count + general.Warnings.Count > 0;
        return new(id, title, hasNotes ? [general, .. general.OtherClusters] : general.OtherClusters, nameToType);
    }

    public Task<string> RunAsync(Requester requester, string name, Answer answer, CancellationToken cancellationToken)
    {
        return board.RunNowAsync(requester, name, answer, ReadOutlineAsync, cancellationToken);

        async Task<PlanOutline> ReadOutlineAsync()
        {
            var plan = await ReadAsync(name, cancellationToken);
            return RunPreview.OutlineOfAll(plan.Plans, plan.AcceptedLosses);
        }
    }

    /// <summary>Null unless the schedule can start an operation whose command asks for the cluster's name.</summary>
    public async Task<string?> NameToTypeAsync(string name, CancellationToken cancellationToken)
    {
        if (await board.FindTriggerAsync(name, cancellationToken) is { } trigger)
        {
            var started = await starter.WorkflowOfAsync(trigger.Spec, cancellationToken);
            return await AsksForNameAsync(started, cancellationToken) ? trigger.Plan.Name : null;
        }

        var (id, schedule) = await board.FindAsync(name, cancellationToken);
        if (!await AsksForNameAsync(schedule.DefinitionId, cancellationToken))
            return null;

        var workflow = (await names.AllAsync(cancellationToken)).GetValueOrDefault(schedule.DefinitionId);
        return workflow?.Cluster ?? workflow?.Name ?? id;
    }

    private async Task<bool> AsksForNameAsync(string workflow, CancellationToken cancellationToken)
    {
        var published = await definitions.ListAsync(VersionOptions.Published, cancellationToken);
        var calls = new WorkflowCalls(published.Select(one => one.Document));
        return Operation.All
            .Where(operation => operation.Consent == Consent.LossesByName)
            .Any(operation => operation.Id == workflow || calls.Reaches(workflow, operation.Id));
    }
}

internal sealed record SchedulePlan(
    string Schedule,
    string Title,
    [property: Description("One plan for each cluster. A plan without a cluster has the notes about the workflow itself.")]
    IReadOnlyList<RunPreview> Plans,
    [property: Description("The name that a person types to confirm, as for a teardown.")]
    string? NameToType)
{
    public const string Nothing = "The run would change no cluster.";

    [Description("Pass it to the start, which then accepts the losses of these plans, and is refused if they have changed.")]
    public string AcceptedLosses => PlanWork.DigestOf(Plans.Select(plan => plan.AcceptedLosses));

    [JsonIgnore]
    public bool HasLosses => Plans.Any(plan => plan.Losses.Count > 0);

    public static string HeadingOf(RunPreview plan) => plan.Cluster.Length == 0 ? "The workflow" : $"Cluster '{plan.Cluster}'";
}
