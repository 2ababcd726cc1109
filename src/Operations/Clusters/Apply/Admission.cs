using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>
/// What an apply may do. The host adds it to the run's input, so both are stored in one transaction.
/// </summary>
/// <param name="IsAdmin">Whether the caller was an admin, at least of this cluster.</param>
/// <param name="Runs">The parts, in their order.</param>
/// <param name="Changes">The changes of the spec, for the audit log.</param>
/// <param name="Losses">The IDs of the accepted losses. Null accepts all.</param>
internal sealed record Admission(
    bool IsAdmin,
    IReadOnlyList<ApplyRun> Runs,
    IReadOnlyList<string> Changes,
    IReadOnlyList<string>? Losses)
{
    public const string InputName = "Admission";

    public static Admission? Of(RunInput input) =>
        input.Values.TryGetValue(InputName, out var json) ? JsonSerializer.Deserialize<Admission>($"{json}") : null;

    /// <summary>Refuses a plan with an obstacle or an unaccepted loss.</summary>
    public static async Task GrantAsync(OperationScope scope)
    {
        var request = ApplyRequest.Of(scope);
        var plan = await scope.Get<RecentPlans>().TakeAsync(scope, request.Spec)
            ?? await new ApplyPlanner(scope, request.Spec).PlanAsync();
        request.Reviewed?.Check(plan);

        var obstacles = plan.Plan.Obstacles.Select(obstacle => new ConfigurationFault("spec", obstacle)).ToList();
        if (obstacles.Count > 0)
            throw new ConfigurationException($"The apply of cluster '{scope.Cluster}'", obstacles);

        var losses = request.Reviewed?.Losses ?? await AcceptedLossesAsync(scope, plan.Plan);
        if (await SuspendedApply.FindAsync(scope) is { } replaced && replaced.Run == plan.Replaces)
            await replaced.CancelAsync(scope);

        var runs = plan.IsUnchanged ? [] : plan.Runs;
        var isAdmin = scope.IsAdmin || Caller.Current?.Administers(scope.Cluster) == true;
        var admission = new Admission(isAdmin, runs, [.. PlanFolding.Changes(plan.Plan)], losses);
        scope.Input.Values[ApplyOperation.Spec.Name] = request.Spec;
        scope.Input.Values[InputName] = JsonSerializer.Serialize(admission);
        if (losses is not null)
            scope.Input.Consent = LossConsent.Of(losses);
    }

    /// <summary>Null accepts all. Without a person's answer, the apply has the consent of the step or trigger that starts it.</summary>
    private static async Task<IReadOnlyList<string>?> AcceptedLossesAsync(OperationScope scope, RunPreview plan)
    {
        var consent = scope.Input.Flag(Answer.AcceptLosses) ? LossConsent.All : scope.Input.Consent;
        if (scope.Answer is { } answer)
            consent = await answer.ConsentAsync(() => Task.FromResult(plan.Outline()));
        if (consent.CoversAll)
            return null;

        var unaccepted = consent.Uncovered(plan.LossItems);
        return unaccepted.Count == 0 ? plan.LossIds : throw Answer.Refusal(unaccepted);
    }

    public List<ConfigurationFault> Unaccepted(ApplyPlan plan) =>
    [
        .. from loss in Losses is null ? [] : plan.LossesBeyond(Losses)
           select new ConfigurationFault(Answer.AcceptLosses.Path, $"This loss was not accepted: {loss}"),
    ];
}
