using Masterplan.Activities.Approvals;
using Masterplan.Activities.Claims;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;
using Masterplan.Host.Clusters.Approvals;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Host.Clusters.Claims;

/// <summary>Asks a person before a run gives up data that nobody has accepted.</summary>
internal sealed class LossApprovals(
    IServiceProvider services, UsersRuns runs, ActiveRuns active, ApprovalBook book, SecondPerson secondPerson, TimeProvider clock)
    : ILossApprovals
{
    /// <summary>The input of a run whose starter has seen a list of losses, and the parameter that sends it.</summary>
    public const string ConsentKey = "AcceptedLosses";

    private const string WaitsProperty = "WaitsForApproval";

    private static readonly TimeSpan Expiry = TimeSpan.FromDays(1);

    /// <summary>A decision wakes the step. Meanwhile, the need for the loss may end.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(5);

    public async Task<LossConsent> ConsentAsync(string instance, string cluster, CancellationToken cancellationToken)
    {
        if (await runs.IsUnconfirmedAsync(instance, cancellationToken))
            return LossConsent.None;

        var line = await runs.WithAncestorsAsync(instance, cancellationToken);
        var started = line[^1].Input.GetValueOrDefault(ConsentKey) is { } listed ? LossConsent.Parse($"{listed}") : LossConsent.All;
        var approved = (await book.ListAsync(cluster: null, cancellationToken))
            .Where(approval => approval is { Step: null, Decision: Approval.Approved } && line.Exists(run => run.Id == approval.Run))
            .ToList();
        if (await secondPerson.OverrulesAsync(line[0], cluster, cancellationToken))
            (started, approved) = (LossConsent.None, approved.FindAll(approval => approval.Cluster == cluster));
        if (approved.Count == 0 && started.CoversAll)
            return started;

        var shown = LossConsent.Of(approved.SelectMany(approval => approval.Consequences));
        return new([.. started.Digests ?? [], .. shown.Digests!]) { ListedAt = line[^1].CreatedAt };
    }

    public async Task RequireAsync(ClusterScope scope, DataLoss loss)
    {
        var (context, token) = (scope.Context, scope.CancellationToken);
        if (await UnacceptedAsync(context.WorkflowExecutionContext.Id, scope.Cluster, loss, token) is not { } open)
            return;

        var line = await runs.WithAncestorsAsync(context.WorkflowExecutionContext.Id, token);
        var operation = line.FindLast(run => Operation.Ids.Contains(run.DefinitionId));
        var approval = await FindOrAskAsync(scope, open, operation);
        if (approval.Decision is null && await book.WhyVoidAsync(approval, token) is { } why)
            approval = await book.VoidAsync(approval, why, token);

        if (approval.Decision is null)
        {
            await WaitForApproval.AnnounceAsync(context, approval, token);
            var question = $"{approval.Subject}: {WaitForApproval.Advice(approval)}";
            throw Wait(context, Progress.UntilCommand(question, scope.Tempo.ToCloud(Pause)));
        }

        var person = approval.DecidedBy is null ? "" : $" by {approval.DecidedBy}";
        var decision = $"{approval.Decision}{person}. {approval.Reason}".TrimEnd();
        if (approval.Decision != Approval.Approved)
            throw await StopAsync(scope, operation, approval.Decision, decision);

        if (context.GetProperty<bool>(WaitsProperty))
            await ContinueAsync(scope, decision);
    }

    /// <summary>A loss without items is the purpose of its operation, so whoever has started that has accepted it.</summary>
    private async Task<DataLoss?> UnacceptedAsync(string instance, string cluster, DataLoss loss, CancellationToken token)
    {
        if (loss.Items.Count == 0)
        {
            var run = (await runs.WithAncestorsAsync(instance, token))[0];
            var asks = await runs.IsUnconfirmedAsync(instance, token) || await secondPerson.OverrulesAsync(run, cluster, token);
            return asks ? loss : null;
        }

        var consent = await ConsentAsync(instance, cluster, token);
        return consent.Uncovered(loss.Items) is [_, ..] items ? DataLoss.Of(loss.Subject, items) : null;
    }

    private static NotYetException Wait(ActivityExecutionContext context, Progress progress)
    {
        context.SetProperty(WaitsProperty, true);
        DurableActivity.RenewDeadline(context);
        return new(progress.Waiting) { Progress = progress with { IsUnlimited = true } };
    }

    /// <summary>A failed child would only suspend its operation, which would keep its claims.</summary>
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

        scope.Context.SetProperty(WaitsProperty, false);
        scope.Context.AddExecutionLogEntry("Decided", decision);
        DurableActivity.RenewDeadline(scope.Context);
    }

    /// <summary>
    /// Each approval covers the items that it lists, and the next one asks for the rest.
    /// Outside an operation, each execution of a step asks for a loss without items.
    /// </summary>
    private async Task<Approval> FindOrAskAsync(ClusterScope scope, DataLoss loss, WorkflowInstance? operation)
    {
        var asker = operation?.Id ?? (loss.Items.Count == 0 ? scope.Execution : scope.Run);
        for (var key = asker + loss.Subject; ; key += "+")
        {
            var id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))[..8];
            if (await book.FindAsync(scope.Cluster, id, scope.CancellationToken) is not { } known)
                return await AskAsync(scope, id, loss, operation);

            var unlisted = loss.Items.Where(item => !known.Plan.Contains(item, StringComparison.Ordinal)).ToList();
            if (known.Decision != Approval.Approved || unlisted.Count == 0)
                return known;
            loss = DataLoss.Of(loss.Subject, unlisted);
        }
    }

    private async Task<Approval> AskAsync(ClusterScope scope, string id, DataLoss loss, WorkflowInstance? operation)
    {
        var (instance, token) = (scope.Context.WorkflowExecutionContext.Id, scope.CancellationToken);

        var approval = new Approval
        {
            Id = id,
            Cluster = scope.Cluster,
            Run = scope.Run,
            Instance = instance,
            Step = scope.Step,
            Subject = loss.Subject,
            Plan = loss.Text,
            Consequences = operation is null ? [] : await LossesAsync(operation, token),
            OnRejection = "A rejection stops the run.",
            ClusterState = await book.StateOfAsync(scope.Cluster, token),
            AskedAt = clock.GetUtcNow(),
            ExpiresAt = clock.GetUtcNow() + Expiry,
        };
        return await book.AddAsync(approval, token);
    }

    /// <summary>The operation's command shows the same sentences.</summary>
    private async Task<IReadOnlyList<string>> LossesAsync(WorkflowInstance run, CancellationToken token)
    {
        try
        {
            return await Operation.Find(run.DefinitionId)!
                .LossesAsync(new(services, RunInput.Of(run), token));
        }
        catch (Exception fault) when (ClusterFaults.IsOfOneCluster(fault, token))
        {
            return [$"Further losses are not known: {fault.Message}"];
        }
    }
}
