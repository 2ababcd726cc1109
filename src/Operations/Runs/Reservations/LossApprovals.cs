using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Operations.Runs.Reservations;

/// <summary>Asks a person before a run gives up data that nobody has accepted.</summary>
internal sealed class LossApprovals(
    IServiceProvider services, UsersRuns runs, ActiveRuns active, ApprovalBook book, SecondPerson secondPerson, TimeProvider clock)
    : ILossApprovals
{
    /// <summary>An input of the operations that a step starts. No start has checked the losses of their plans.</summary>
    public const string StartedByStepKey = "StartedByStep";

    private static readonly StepProperty<bool> WaitsProperty = new("WaitsForApproval");

    private static readonly TimeSpan Expiry = TimeSpan.FromDays(1);

    /// <summary>A decision wakes the step. Meanwhile, the need for the loss may end.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(5);

    public async Task<LossConsent> ConsentAsync(string instance, string cluster, CancellationToken cancellationToken)
    {
        if (await runs.IsUnattendedAsync(instance, cancellationToken))
            return LossConsent.None;

        var line = await runs.WithAncestorsAsync(instance, cancellationToken);
        var started = RunInput.Of(line[^1]).Consent;
        var approved = (await book.ListAsync(cluster: null, cancellationToken))
            .Where(approval => approval is { Step: null, Decision: Approval.Approved } && line.Exists(run => run.Id == approval.Run))
            .ToList();
        var isOverruled = await secondPerson.OverrulesAsync(line[0], cluster, cancellationToken);
        if (isOverruled)
            (started, approved) = (LossConsent.None, approved.FindAll(approval => approval.Cluster == cluster));

        var hasList = approved.Count > 0 || line[^1].Input.ContainsKey(RunInput.AcceptedLossesName);
        if (!hasList && !isOverruled)
            return started;

        var shown = approved.SelectMany(approval => approval.LossIds);
        return started.With(shown) with { ListedAt = line[^1].CreatedAt };
    }

    public async Task RequireAsync(ClusterScope scope, DataLoss loss)
    {
        var (context, token) = (scope.Context, scope.CancellationToken);
        var consent = await ConsentAsync(context.WorkflowExecutionContext.Id, scope.Cluster, token);
        var open = consent.Uncovered(loss.Items);
        if (open.Count > 0 && loss.MayBeUnattended)
            open = await NeedingPersonAsync(scope, open);
        if (open.Count == 0)
            return;

        var operation = await OperationOfAsync(context.WorkflowExecutionContext.Id, token);
        var asker = operation?.Id ?? AskerOutsideOperations(scope, open);
        var asked = (await book.ListAsync(scope.Cluster, token))
            .Where(approval => approval.Asker == asker || approval.Asker == scope.Run)
            .ToList();
        var granted = asked.FindAll(approval => approval.Decision == Approval.Approved);
        open = LossConsent.Of(granted.SelectMany(approval => approval.LossIds)).Uncovered(open);
        if (open.Count > 0)
            throw await WaitOrStopAsync(scope, await FindOrAskAsync(scope, loss with { Items = open }, asker, operation), operation);

        if (context.Get(WaitsProperty))
            await ContinueAsync(scope, DecisionOf(granted[0]));
    }

    /// <summary>The steps of a restore or a recovery ask for themselves, so that a recovery starts stopped masters at once.</summary>
    public async Task<bool> AsksForPlanAsync(string instance, string cluster, CancellationToken cancellationToken)
    {
        var line = await runs.WithAncestorsAsync(instance, cancellationToken);
        var operations = line.FindAll(run => Operation.Ids.Contains(run.DefinitionId) && !run.Does(Duties.ApplySpec));
        if (operations is not [var own] || own.Id != instance || own.Does(Duties.RestoreData))
            return false;

        var isApplied = line.Exists(run => run.Does(Duties.ApplySpec));
        if (await secondPerson.IsDemandedAsync(cluster, cancellationToken))
        {
            // The spec itself allows the work of its triggers, but nobody has seen a spec that such a run brings along.
            var bringsSpec = own.Does(Duties.ConfigureCluster) || isApplied;
            return await secondPerson.OverrulesAsync(own, cluster, cancellationToken)
                || (bringsSpec && await runs.IsUnattendedAsync(instance, cancellationToken));
        }

        // The start of an apply checks its plan, whoever asks for it.
        if (isApplied || Operation.Find(own.DefinitionId)!.Consent == Consent.None || RunInput.Of(own).Consent.CoversAll)
            return false;
        if (await runs.IsUnattendedAsync(instance, cancellationToken))
            return own.Does(Duties.ConfigureCluster);

        return own.ParentInstanceId is not null || own.Input.ContainsKey(StartedByStepKey);
    }

    public async Task RequirePlanAsync(ClusterScope scope)
    {
        var (instance, token) = (scope.Context.WorkflowExecutionContext.Id, scope.CancellationToken);
        if ((await ConsentAsync(instance, scope.Cluster, token)).CoversAll)
            return;

        var run = (await runs.WithAncestorsAsync(instance, token))[0];
        var needsSecondPerson = await secondPerson.IsDemandedAsync(scope.Cluster, token);
        var losses = (await PlanOfAsync(run, token)).Where(loss => needsSecondPerson ? loss.NeedsSecondPerson : !loss.IsOrdinary);
        var subject = $"{Operation.Find(run.DefinitionId)!.Label}: accept the losses of cluster '{scope.Cluster}'";
        await new DataLoss(subject, [.. losses]).ConfirmAsync(scope);
    }

    public Task ExpireOutdatedAsync(string cluster, CancellationToken cancellationToken) =>
        book.ExpireOutdatedAsync(cluster, cancellationToken);

    /// <summary>A restore or recovery has its own consent, and rebuilds whatever it must.</summary>
    private async Task<List<Loss>> NeedingPersonAsync(ClusterScope scope, List<Loss> losses)
    {
        var (instance, token) = (scope.Context.WorkflowExecutionContext.Id, scope.CancellationToken);
        if (await runs.IsUnattendedAsync(instance, token) || (await scope.FootprintAsync()).Reach == Reach.Alone)
            return [];

        // Kubernetes cuts its times to whole seconds.
        var root = (await runs.WithAncestorsAsync(instance, token))[^1];
        var began = DateTimeOffset.FromUnixTimeSeconds(root.CreatedAt.ToUnixTimeSeconds());
        return losses.FindAll(loss => loss.CreatedAt is null || loss.CreatedAt < began);
    }

    /// <summary>A loop can restore the same backup twice, and loses other changes each time.</summary>
    private static string AskerOutsideOperations(ClusterScope scope, List<Loss> losses) =>
        losses.Exists(loss => loss.IsStoredData) ? scope.Run : scope.Execution;

    private static string DecisionOf(Approval approval)
    {
        var person = approval.DecidedBy is null ? "" : $" by {approval.DecidedBy}";
        return $"{approval.Decision}{person}. {approval.Reason}".TrimEnd();
    }

    /// <summary>The outermost one, whose parts share its answers.</summary>
    private async Task<WorkflowInstance?> OperationOfAsync(string instance, CancellationToken token) =>
        (await runs.WithAncestorsAsync(instance, token)).FindLast(run => Operation.Ids.Contains(run.DefinitionId));

    private async Task<Exception> WaitOrStopAsync(ClusterScope scope, Approval approval, WorkflowInstance? operation)
    {
        var token = scope.CancellationToken;
        if (approval.Decision is null && await book.WhyVoidAsync(approval, token) is { } why)
            approval = await book.VoidAsync(approval, why, token);

        if (approval.Decision == Approval.Approved)
            return Wait(scope.Context, Progress.NotYet(DecisionOf(approval), TimeSpan.Zero));
        if (approval.Decision is not null)
            return await StopAsync(scope, operation, approval.Decision, DecisionOf(approval));

        await WaitForApproval.AnnounceAsync(scope.Context, approval, token);
        var question = $"{approval.Subject}: {WaitForApproval.Advice(approval)}";
        return Wait(scope.Context, Progress.UntilCommand(question, scope.Tempo.ToCloud(Pause)));
    }

    private static NotYetException Wait(ActivityExecutionContext context, Progress progress)
    {
        context.Set(WaitsProperty, true);
        DurableActivity.RenewDeadline(context);
        return NotYetException.Of(progress with { IsUnlimited = true });
    }

    /// <summary>A failed child would only suspend its operation, which would keep its reservations.</summary>
    private async Task<Exception> StopAsync(
        ClusterScope scope, WorkflowInstance? operation, string outcome, string decision)
    {
        if (operation is null || operation.Id == scope.Context.WorkflowExecutionContext.Id)
        {
            scope.Context.MakeFaultFinal();
            return new UnhandledOutcomeException(outcome, decision);
        }

        await active.CancelAsync(operation.Id, scope.CancellationToken);
        return Wait(scope.Context, Progress.NotYet(decision));
    }

    /// <summary>Other runs may have started while the question was open.</summary>
    private async Task ContinueAsync(ClusterScope scope, string decision)
    {
        var work = await active.ReadAsync(scope.Cluster, scope.CancellationToken);
        if (work.Situation.Find(scope.Run) is { Footprint.Reach: Reach.Alone or Reach.Final } own
            && work.Without([own.Id]).Ask(own.Workflow).Refusal is { } refusal)
            throw Wait(scope.Context, Progress.NotYet(refusal));

        scope.Context.Set(WaitsProperty, false);
        scope.Context.AddExecutionLogEntry("Decided", decision);
        DurableActivity.RenewDeadline(scope.Context);
    }

    /// <summary>Each approval covers the items that it has shown, and the next one asks for the rest.</summary>
    private async Task<Approval> FindOrAskAsync(ClusterScope scope, DataLoss loss, string asker, WorkflowInstance? operation)
    {
        for (var key = asker + loss.Subject; ; key += "+")
        {
            var id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))[..8];
            if (await book.FindAsync(scope.Cluster, id, scope.CancellationToken) is not { } known)
                return await AskAsync(scope, id, loss, asker, operation);

            // It may have been approved a moment ago.
            if (known.Decision != Approval.Approved || LossConsent.Of(known.LossIds).Uncovered(loss.Items).Count == 0)
                return known;
        }
    }

    private async Task<Approval> AskAsync(ClusterScope scope, string id, DataLoss loss, string asker, WorkflowInstance? operation)
    {
        var (instance, token) = (scope.Context.WorkflowExecutionContext.Id, scope.CancellationToken);
        var consequences = operation is null ? [] : await PlanOfAsync(operation, token);
        var approval = new Approval
        {
            Id = id,
            Cluster = scope.Cluster,
            Run = scope.Run,
            Instance = instance,
            Step = scope.Step,
            Asker = asker,
            Subject = loss.Subject,
            Plan = string.Join(' ', loss.Items),
            Consequences = [.. consequences.Select(one => one.Text).Except(loss.Items.Select(one => one.Text))],
            LossIds = [.. loss.Items.Concat(consequences).Select(one => one.Id).Distinct()],
            OnRejection = "A rejection stops the run.",
            ClusterState = await book.StateOfAsync(scope.Cluster, token),
            AskedAt = clock.GetUtcNow(),
            ExpiresAt = clock.GetUtcNow() + Expiry,
        };
        return await book.AddAsync(approval, token);
    }

    /// <summary>The operation's command shows the same losses.</summary>
    private async Task<IReadOnlyList<Loss>> PlanOfAsync(WorkflowInstance run, CancellationToken token)
    {
        try
        {
            var plans = services.GetRequiredService<IOperationPlans>();
            return (await plans.OutlineAsync(Operation.Find(run.DefinitionId)!, RunInput.Of(run), token)).Losses;
        }
        catch (Exception fault) when (ClusterFaults.IsOfOneCluster(fault, token))
        {
            return [Loss.Unknown($"Further losses are not known: {fault.Message}")];
        }
    }
}
