using System.Diagnostics;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;

namespace Masterplan.Operations.Steering;

/// <summary>
/// Continues every run that is steered from outside the runtime: by a retry, a skip, a resume, an approval, an event, a task or a request
/// to a waiting endpoint. It looks up the key, checks the rights, and limits the run to the clusters of whoever asked.
/// </summary>
internal sealed class RunSteering(
    IWorkflowRuntime runtime,
    IWorkflowInstances instances,
    IEntryPoints entries,
    Receipts receipts,
    RunAccess access,
    WorkflowAccess workflows,
    SteeringChecks checks,
    InputCorrections corrections,
    SteeringLimits limits,
    UsersRuns usersRuns,
    ApprovalDesk approvals,
    DismissedRuns dismissed,
    AuditLog audit)
    : IRunRights, IRunRetries
{
    /// <summary>A caller who hangs up must not leave it open whether the request took effect.</summary>
    private static CancellationToken Token => CancellationToken.None;

    public Task<Receipt> ActAsync(Requester requester, RunAction action, string id) => receipts.OnceAsync(requester, async () =>
    {
        var run = await RequireOfferedAsync(action, id);
        if (action == RunAction.Dismiss)
            dismissed.Add(run.Cluster!, id);
        else if (action.Verb is "pause" or "cancel")
            await SendAsync(action, id);
        else
            await ContinueAsync(requester, action, id);
        return new([id], run.Cluster);
    });

    public async Task RetryByItselfAsync(string id, string reason)
    {
        var incidents = await instances.IncidentsAsync(id, cancellationToken: Token);
        var run = RunLine.Of(await instances.GetAsync(id, Token), incidents.Count);
        var retry = RunAction.All.Single(action => action.Name == "retry");
        if (run.IsPaused || !retry.IsOffered(run))
            return;

        await checks.RefuseConflictsAsync(id, Token);
        await SendAsync(retry, id);
        await audit.AddAsync(new()
        {
            At = audit.Now,
            Who = "Masterplan",
            What = $"Retry a run. {reason}",
            Cluster = run.Cluster,
            Run = id,
            Outcome = "done",
        });
    }

    /// <summary>A retry in which these inputs replace those of the run. They are texts, as for a start.</summary>
    public Task<Receipt> CorrectAsync(Requester requester, string id, IReadOnlyDictionary<string, string> inputs) =>
        receipts.OnceAsync(requester, async () =>
        {
            var run = await RequireOfferedAsync(RunAction.Retry, id);
            await checks.CheckAsync(RunAction.Retry, id, requester, Token);
            var changed = await corrections.CheckAsync(requester, id, inputs, Token);
            await AsCallerAsync([id], () => runtime.RetryWithInputAsync(id, changed, Token));
            return new([id], run.Cluster);
        });

    public async Task<ApprovalLine> DecideAsync(Requester.Sender sender, string id, string decision, string? reason)
    {
        await receipts.OnceAsync(sender, async () =>
        {
            var approval = await approvals.FindAsync(id, Token);
            Caller.Require(approval.Cluster);
            if (decision == Approval.Approved && !sender.IsAdmin)
                await checks.RefuseAdminsOperationAsync(approval.Instance, Token);

            await AsCallerAsync([approval.Instance], () => approvals.DecideAsync(approval, decision, reason, sender.User, WakeAsync));
            return new([approval.Run], approval.Cluster);
        });
        return await approvals.ReadAsync(id, Token);

        Task WakeAsync(string bookmark) => runtime.TriggerBookmarkAsync(bookmark, cancellationToken: Token);
    }

    /// <summary>An event that names no run may reach the runs of any cluster.</summary>
    public Task<Receipt> PublishEventAsync(
        Requester requester, string name, object? payload = null, string? correlationId = null, string? run = null) =>
        receipts.OnceAsync(requester, async () =>
        {
            if (run is null)
                Caller.Require("");
            else
                await access.RequireAsync(run, Token);

            var recipients = run is null ? await RecipientsAsync(Caller.Current, name, correlationId) : [run];
            await AsCallerAsync(recipients, () => runtime.PublishEventAsync(name, payload, correlationId, run, Token));
            return new(run is null ? [] : [run]);
        });

    /// <summary>As in Elsa, an unknown task is no fault.</summary>
    public Task<Receipt> CompleteTaskAsync(Requester.Sender sender, string task, object? result) => receipts.OnceAsync(sender, async () =>
    {
        await workflows.CheckTaskAsync(sender.User, task, Token);
        if (await entries.BookmarkRunAsync(task, Token) is not { } run)
            return new([]);

        await access.RequireAsync(run, Token);
        var input = new Dictionary<string, object?> { [RunTask.ResultKey] = result };
        await AsCallerAsync([run], () => runtime.TriggerBookmarkAsync(task, input, Token));
        return new([run]);
    });

    /// <summary>Hands a request to the endpoint at which a run waits. Without a wait, only a replay can be answered.</summary>
    public Task<Receipt> DeliverAsync(Requester sender, HttpWait? wait, HttpRequestData request) => receipts.OnceAsync(sender, async () =>
    {
        if (wait is null)
            throw new RunStateException("", "No run waits for this request.");

        // With a lower policy, the workflow's author lets callers continue the run who may change no cluster.
        var needsClusters = WorkflowAccess.RoleOf(wait.Endpoint) >= AccessRole.Operator;
        if (needsClusters)
            await access.RequireAsync(wait.InstanceId, Token);

        await AsCallerAsync(needsClusters ? [wait.InstanceId] : [], async () =>
        {
            if (!await runtime.TriggerBookmarkAsync(wait.BookmarkId, request.ToInput(), Token))
                throw new RunStateException(wait.InstanceId, $"Run '{wait.InstanceId}' has just received another request for this step.");
        });
        return new([wait.InstanceId]);
    });

    string? IRunRights.StarterOf(WorkflowExecutionContext run) => usersRuns.RightsOf(run)?.ToJson();

    void IRunRights.AdmitStep(ActivityExecutionContext step) => OpenEndpoints.Admit(step);

    /// <summary>A run's event continues only the runs that its starter could continue with a request.</summary>
    async Task<EventAudience> IRunRights.AdmitEventAsync(WorkflowExecutionContext run, string eventName, string? correlationId)
    {
        var publisher = usersRuns.RightsOf(run);
        var admitted = new List<string>();
        var refusals = new List<string>();
        foreach (var recipient in await RecipientsAsync(publisher, eventName, correlationId))
        {
            var root = await FindUsersRootAsync(recipient);
            var isOwn = root == run.RootInstanceId;
            if (!isOwn && await access.RefusalAsync(publisher, recipient, Token) is { } refusal)
            {
                refusals.Add($"The event '{eventName}' was not delivered to run '{recipient}'. {refusal}");
                continue;
            }

            admitted.Add(recipient);
            if (!isOwn && root is not null)
                limits.Set(root, publisher);
        }

        return publisher?.Clusters is null ? EventAudience.Everybody : new(admitted, refusals);
    }

    private async Task<RunLine> RequireOfferedAsync(RunAction action, string id)
    {
        await access.RequireAsync(id, Token);
        var incidents = await instances.IncidentsAsync(id, cancellationToken: Token);
        var run = RunLine.Of(await instances.GetAsync(id, Token), incidents.Count);
        if (!action.IsOffered(run))
            throw new RunStateException(id, $"Run '{id}' cannot be asked to {action.Verb}: it {DescribeState(run)}.");
        return run;
    }

    private async Task ContinueAsync(Requester requester, RunAction action, string id)
    {
        var runs = action.IncludesAlike ? await AlikeAsync(requester, id) : [id];
        foreach (var run in runs)
            await checks.CheckAsync(action, run, requester, Token);
        foreach (var run in runs)
            await AsCallerAsync([run], () => SendAsync(action, run));
    }

    private Task SendAsync(RunAction action, string run) => action.Name switch
    {
        "retry" or "retry-alike" => runtime.RetryAsync(run, cancellationToken: Token),
        "retry-latest" => runtime.RetryLatestAsync(run, Token),
        "skip" => runtime.SkipAsync(run, cancellationToken: Token),
        "resume" => runtime.ResumeAsync(run, Token),
        "pause" => runtime.PauseAsync(run, Token),
        "cancel" => runtime.CancelAsync(run, Token),
        "force-cancel" => runtime.ForceCancelAsync(run, Token),
        _ => throw new UnreachableException($"The runtime has no part in the action '{action.Name}'."),
    };

    /// <summary>The runs get the caller's limit first, because their next steps may begin before <paramref name="move"/> returns.</summary>
    private async Task AsCallerAsync(IEnumerable<string> runs, Func<Task> move)
    {
        var before = new Dictionary<string, Caller?>();
        foreach (var run in runs)
        {
            var root = await FindUsersRootAsync(run);
            if (root is null)
                continue;

            before.TryAdd(root, limits.Find(root));
            limits.Set(root, Caller.Current);
        }

        try
        {
            await move();
        }
        catch (Exception refusal) when (refusal is not StoreException)
        {
            foreach (var (root, steerer) in before)
                limits.Set(root, steerer);
            throw;
        }
    }

    /// <summary>Leaves out the other runs that the requester may not continue.</summary>
    private async Task<List<string>> AlikeAsync(Requester requester, string id)
    {
        var alike = new List<string>();
        foreach (var run in AlikeIncidents.RunsLike(id, await instances.OpenIncidentsAsync(Token)))
        {
            var hasClusters = await access.RefusalAsync(Caller.Current, run, Token) is null;
            var hasRole = requester.IsAdmin || !await checks.NeedsAdminAsync(run, Token);
            if (run == id || (hasClusters && hasRole))
                alike.Add(run);
        }

        return alike;
    }

    /// <summary>Empty if neither the sender nor any run is limited, because the recipients do not matter then.</summary>
    private async Task<IReadOnlyList<string>> RecipientsAsync(Caller? sender, string eventName, string? correlationId)
    {
        if (sender?.Clusters is null && !await limits.HasAnyAsync(Token))
            return [];
        return await entries.RecipientsAsync(eventName, correlationId, Token);
    }

    /// <summary>Null below a shipped workflow. Each of its runs has one cluster, but a schedule's root has the runs of all.</summary>
    private async Task<string?> FindUsersRootAsync(string id)
    {
        var run = await instances.FindAsync(id, Token);
        var root = run is null || run.IsRoot ? run : await instances.FindAsync(run.RootInstanceId, Token);
        return root is not null && UsersRuns.Includes(root) ? root.Id : null;
    }

    private static string DescribeState(RunLine run)
    {
        if (run.FinishedAt is { } finished)
        {
            var outcome = run.Status == "cancelled" ? "been cancelled" : run.Status;
            return $"has {outcome} at {finished:u}";
        }

        if (run.IsPaused)
            return "is paused";
        return run.Incidents == 0 ? "is under way and has no open incident" : "is under way";
    }
}
