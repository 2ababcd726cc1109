namespace Masterplan.Host.Clusters.Operations;

/// <summary>Starts the operations that workflows ask for, with the rights of an operator.</summary>
internal sealed class WorkflowOperations(IServiceProvider services, IWorkflowInstances instances, AuditLog audit) : IOperations
{
    public static Operation Named(string id) => Operation.Find(id) ?? throw new ConfigurationException(
        "The step", "operation", $"'{id}' is no operation; use one of {string.Join(", ", Operation.Ids)}.");

    public async Task<OperationStart> StartAsync(OperationRequest request, CancellationToken cancellationToken)
    {
        if ((await instances.ListAsync(new() { IdempotencyKey = request.Key }, cancellationToken)).Items is [var known])
            return new(known.Id);
        var operation = Named(request.Operation);
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        var published = await definitions.FindAsync(operation.Id, VersionOptions.Published, cancellationToken)
            ?? throw new ConfigurationException("The step", "operation", $"No version of '{operation.Id}' is published.");
        var input = RunInputReader.Read(operation, published.Document["inputs"] as JsonArray, request.Inputs, request.Cluster);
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
        var isOver = (await instances.GetAsync(run, cancellationToken)).FinishedAt is not null;
        if (!isOver && !(await instances.OpenIncidentsAsync(cancellationToken)).Any(incident => incident.RootInstanceId == run))
            return new(IsOver: false, IsSuspended: false, "");

        var history = services.GetRequiredService<IRunHistory>();
        var detail = RunDetail.Of(await RunDetail.ReadTreeAsync(history, run, cancellationToken), changes: []);
        var incident = detail.Open.FirstOrDefault() ?? detail.Incidents.Reverse().FirstOrDefault();
        var failure = incident is null ? $"Run '{run}' has ended as {detail.Run.Status}."
            : $"Step '{incident.DisplayName}' failed: {incident.Message}";
        return new(isOver, !isOver, detail.Run.Status == "succeeded" ? "" : detail.Missed ?? failure);
    }

    private async Task<string> StartAsync(OperationRequest request, RunInput input, CancellationToken cancellationToken)
    {
        var runs = services.GetRequiredService<ClusterRuns>();
        await runs.CheckAsync(request.Operation, input, isAdmin: false, cancellationToken);
        var start = new StartRequest(request.Operation) { Input = input.Values, IdempotencyKey = request.Key };
        return await audit.AroundStartAsync(
            request.Caller, $"Start '{request.Operation}'", request.Cluster, () => runs.StartAsync(start, cancellationToken));
    }
}
