using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Steering;

/// <summary>
/// Starts every run that is asked for outside the runtime: by a route, a command, a page, a trigger, a hook or a step.
/// It looks up the key, checks the rights and the cluster's records, starts the run, and records who asked.
/// </summary>
internal sealed class RunStarting(
    IWorkflowRuntime runtime,
    IWorkflowInstances instances,
    Receipts receipts,
    RunAccess access,
    StartChecks checks,
    AuditLog audit,
    HostSetup host)
    : IOwedRuns
{
    public Task<Receipt> StartAsync(Requester requester, RunRequest request, CancellationToken token) =>
        StartAsync(requester, () => Task.FromResult(request), token);

    /// <summary>A replay skips <paramref name="prepare"/>, because the first run may have changed what that checks.</summary>
    public async Task<Receipt> StartAsync(Requester requester, Func<Task<RunRequest>> prepare, CancellationToken token)
    {
        var receipt = await receipts.UntilDoneAsync(requester, () => FindOrStartAsync(requester, prepare, token));
        if (receipt.IsReplay)
            await access.RequireAsync(receipt.Run, token);
        return receipt;
    }

    /// <summary>For a request whose run another class chooses and starts here, such as a schedule or the self-test.</summary>
    public Task<Receipt> OnceAsync(Requester requester, Func<Task<Receipt>> start) => receipts.OnceAsync(requester, start);

    public Task<string> StartOwedAsync(StartRequest start, CancellationToken token) => runtime.StartAsync(start, token);

    private async Task<Receipt> FindOrStartAsync(Requester requester, Func<Task<RunRequest>> prepare, CancellationToken token)
    {
        if (await FindAsync(requester.Key, token) is { } earlier)
            return earlier;

        try
        {
            return await CheckAndStartAsync(requester, await prepare(), token);
        }
        catch (AlreadyRunningException)
        {
            // The same request, sent twice, may have started the run that is in the way.
            if (await FindAsync(requester.Key, token) is { } meanwhile)
                return meanwhile;
            throw;
        }
    }

    private async Task<Receipt> CheckAndStartAsync(Requester requester, RunRequest request, CancellationToken token)
    {
        if (requester is Requester.Sender { Endpoint.Authorize: false })
            request = request with { Start = OpenEndpoints.Mark(request.Start) };

        var clusters = await access.RequireStartAsync(requester, request.Start, token);
        if (request.Rejoins && await checks.FindSameAsync(request.Start, token) is { } same)
            return new([same], request.Cluster) { IsRejoined = true };

        var answer = requester is Requester.Sender ? AnswerOf(request) : null;
        var start = await checks.AdmitAsync(request.Start, clusters, requester.IsAdmin, answer, token);

        // A host without a cloud can neither plan nor destroy anything.
        if (answer is not null && request.ReadPlan is not null && host.Cloud is not null)
            new RunInput(start.Input).Consent = await answer.ConsentAsync(request.ReadPlan);

        if (request.Count > 1)
            return new(await StartManyAsync(start, request.Count, requester.Key, token), start.CorrelationId);

        start = start with { IdempotencyKey = requester.Key?.Name ?? start.IdempotencyKey };
        var run = await StartAndRecordAsync(requester, start, token);
        if (StartChecks.IsOperationOfCluster(start))
            await RunMarks.WriteAsync(host.Folder, await host.Cloud!.Endpoint, run, token);
        return new([run], request.Cluster);
    }

    /// <summary>Only the host writes a list of accepted losses, whatever a request has among its inputs.</summary>
    private static Answer AnswerOf(RunRequest request)
    {
        request.Start.Input.Remove(RunInput.AcceptedLossesName);
        return request.Answer ?? new(new RunInput(request.Start.Input).Flag(Answer.AcceptLosses), ShownPlan: null);
    }

    private async Task<IReadOnlyList<string>> StartManyAsync(StartRequest start, int count, RequestKey? key, CancellationToken token)
    {
        if (key is null)
            return await runtime.StartManyAsync(start, count, token);

        // Each run has its own key, so that a repetition after a crash starts only the missing ones.
        var runs = new List<string>();
        for (var index = 0; index < count; index++)
            runs.Add(await runtime.StartAsync(start with { IdempotencyKey = RequestKey.OfOneAmongMany(key.Name, index) }, token));
        return runs;
    }

    private async Task<string> StartAndRecordAsync(Requester requester, StartRequest start, CancellationToken token)
    {
        if (requester is not Requester.Automation { Who: { } who } automation)
            return await runtime.StartAsync(start, token);

        var cluster = start.CorrelationId!;
        if (start.IsSkipped || StartChecks.IsOperationOfCluster(start))
            return await audit.AroundStartAsync(who, automation.What, cluster, () => runtime.StartAsync(start, token), automation.Reason);

        // The runtime may refuse a user's workflow until another run ends. Only the accepted start is recorded.
        var entry = new AuditEntry { At = audit.Now, Who = who, What = automation.What, Cluster = cluster, Outcome = "done" };
        var run = await runtime.StartAsync(start, token);
        await audit.AddAsync(entry with { Run = run });
        return run;
    }

    /// <summary>Finds a run that has no receipt, because its host has crashed.</summary>
    private async Task<Receipt?> FindAsync(RequestKey? key, CancellationToken token)
    {
        if (key is null)
            return null;

        var found = await instances.ListAsync(new() { IdempotencyKey = key.Name }, token);
        var run = found.Items.Count == 0 ? null : await instances.FindAsync(found.Items[0].Id, token);
        return run is null ? null : ReplayOf(run);
    }

    private static Receipt ReplayOf(WorkflowInstance run) => new([run.Id], RunDetail.Input(run, RunInput.ClusterName)) { IsReplay = true };
}

/// <summary>The run that somebody asks for.</summary>
internal sealed record RunRequest(StartRequest Start)
{
    /// <summary>If an active run has the same input, it is the answer.</summary>
    public bool Rejoins { get; init; }

    public int Count { get; init; } = 1;

    /// <summary>Without it, the input acceptLosses is the sender's answer.</summary>
    public Answer? Answer { get; init; }

    /// <summary>For a user's workflow or a schedule. An operation makes its own plan, and other runs ask for approvals.</summary>
    public Func<Task<PlanOutline>>? ReadPlan { get; init; }

    public string? Cluster => new RunInput(Start.Input).Cluster is { Length: > 0 } cluster ? cluster : null;
}
