using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Steering;

/// <summary>Starts the operations that workflows ask for.</summary>
internal sealed class WorkflowOperations(
    IWorkflowDefinitions definitions,
    IWorkflowInstances instances,
    IRunHistory history,
    RunStarting starting,
    UsersRuns usersRuns,
    ILossApprovals losses)
    : IOperations
{
    public static Operation Named(string id)
    {
        if (Operation.Find(id) is { } operation)
            return operation;

        var ids = string.Join(", ", Operation.Ids);
        throw new ConfigurationException(
            "The step", "operation", $"'{id}' is no operation; use one of {ids}.");
    }

    public async Task<OperationStart> StartAsync(
        OperationRequest request, CancellationToken cancellationToken)
    {
        if (request.Step is var (instance, execution))
        {
            var key = await StartedOperations.CurrentKeyAsync(instances, instance, execution, cancellationToken);
            var isUnattended = await usersRuns.IsUnattendedAsync(instance, cancellationToken);
            var consent = await losses.ConsentAsync(instance, request.Cluster, cancellationToken);
            request = consent.GiveTo(request) with { Key = key, IsUnattended = isUnattended };
        }

        var earlier = await instances.ListAsync(new() { IdempotencyKey = request.Key }, cancellationToken);
        if (earlier.Items is [var known])
            return new(known.Id);

        var operation = Named(request.Operation);
        var published = await definitions.FindAsync(operation.Id, VersionOptions.Published, cancellationToken)
            ?? throw new ConfigurationException(
                "The step", "operation", $"No version of '{operation.Id}' is published.");

        var declared = published.Document["inputs"] as JsonArray;
        var input = RunInputReader.Read(operation, declared, request.Inputs, request.Cluster);
        try
        {
            return new(await StartAsync(request, input, cancellationToken));
        }
        catch (AlreadyRunningException busy)
        {
            return new(null, busy.Message);
        }
    }

    public async Task<OperationResult> ReadAsync(string run, CancellationToken cancellationToken)
    {
        var instance = await instances.GetAsync(run, cancellationToken);
        var isOver = instance.FinishedAt is not null;
        if (!isOver && !await HasOpenIncidentAsync(run, cancellationToken))
            return new(IsOver: false, IsSuspended: false, "");

        var tree = await RunDetail.ReadTreeAsync(history, run, cancellationToken);
        var detail = RunDetail.Of(tree, changes: []);
        return new(isOver, IsSuspended: !isOver, detail.Problem ?? "");
    }

    public bool Disrupts(string operation) => Named(operation).Disrupts;

    private async Task<bool> HasOpenIncidentAsync(string run, CancellationToken cancellationToken)
    {
        var incidents = await instances.OpenIncidentsAsync(cancellationToken);
        return incidents.Any(incident => incident.RootInstanceId == run);
    }

    private async Task<string> StartAsync(
        OperationRequest request, RunInput input, CancellationToken cancellationToken)
    {
        if (request.IsUnattended)
            input.Values[UsersRuns.UnattendedKey] = true;
        if (request.Step is not null)
            input.Values[LossApprovals.StartedByStepKey] = true;
        if (request.AcceptsAllLosses)
            input.Consent = LossConsent.All;
        if (request.AcceptedLosses is { } accepted)
            input.Consent = LossConsent.Parse(accepted);
        if (request.Firing is { } firing)
            input.Values[ScheduleFiring.InputKey] = firing;

        var start = new StartRequest(request.Operation)
        {
            Input = input.Values,
            IdempotencyKey = request.Key,
            Starter = request.Step is var (caller, _) ? await usersRuns.StarterOfAsync(caller, cancellationToken) : null,
        };
        var asker = new Requester.Automation(request.Caller, $"Start '{request.Operation}'") { IsAdmin = request.IsAdmin };
        var started = await starting.StartAsync(asker, new RunRequest(start), cancellationToken);
        return started.Run;
    }
}
