using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Runs.Reservations;

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>
/// What an apply may do. The host adds it to the run's input, so both are stored in one transaction.
/// </summary>
/// <param name="IsAdmin">Whether the caller was an admin.</param>
/// <param name="Runs">The parts, in their order.</param>
/// <param name="Changes">The changes of the spec, for the audit log.</param>
/// <param name="Losses">The IDs of the accepted losses. Null accepts all.</param>
internal sealed record Admission(
    bool IsAdmin,
    IReadOnlyList<ApplyRun> Runs,
    IReadOnlyList<string> Changes,
    IReadOnlyList<string>? Losses)
{
    private const string InputName = "Admission";

    public static Admission? Of(RunInput input) =>
        input.Values.TryGetValue(InputName, out var json) ? JsonSerializer.Deserialize<Admission>($"{json}") : null;

    /// <summary>Refuses a plan with an obstacle or an unaccepted loss.</summary>
    public static async Task GrantAsync(OperationScope scope)
    {
        var request = ApplyRequest.Of(scope);
        var plan = scope.Get<RecentPlans>().Take(scope, request.Spec)
            ?? await new ApplyPlanner(scope, request.Spec).PlanAsync();
        request.Reviewed?.Check(plan);

        var acceptsAll = request.Reviewed is null && scope.Input.Flag(ApplyOperation.AcceptLosses);
        var losses = acceptsAll ? null : request.Reviewed?.Losses ?? [];
        var runs = plan.IsUnchanged ? [] : plan.Runs;
        var admission = new Admission(scope.IsAdmin, runs, [.. PlanFolding.Changes(plan.Plan)], losses);
        List<ConfigurationFault> faults =
        [
            .. plan.Plan.Obstacles.Select(obstacle => new ConfigurationFault("spec", obstacle)),
            .. admission.Unaccepted(plan),
        ];
        if (faults.Count > 0)
            throw new ConfigurationException($"The apply of cluster '{scope.Cluster}'", faults);

        if (await SuspendedApply.FindAsync(scope) is { } replaced && replaced.Run == plan.Replaces)
            await replaced.CancelAsync(scope);

        scope.Input.Values[ApplyOperation.Spec.Name] = request.Spec;
        scope.Input.Values[InputName] = JsonSerializer.Serialize(admission);
        if (losses is not null)
            scope.Input.Values[LossApprovals.ConsentKey] = $"{LossConsent.Of(losses)}";
    }

    public List<ConfigurationFault> Unaccepted(ApplyPlan plan) =>
    [
        .. from loss in Losses is null ? [] : plan.LossesBeyond(Losses)
           select new ConfigurationFault(ApplyOperation.AcceptLosses.Path, $"This loss was not accepted: {loss}"),
    ];
}
