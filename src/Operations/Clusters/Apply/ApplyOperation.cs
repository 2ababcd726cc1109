using Masterplan.Activities.Clusters.Apply;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Apply;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Plans;

[assembly: Operation(typeof(ApplyOperation))]

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>Runs other operations as its children, which are called its parts.</summary>
internal sealed class ApplyOperation : Operation, IOwnPreview
{
    public static OperationInput Spec { get; } = BootstrapOperation.Spec with
    {
        Description = "The cluster's spec (YAML or JSON), or - for standard input.",
        Joining = Joining.Same,
    };

    public static OperationInput Plan { get; } =
        new("Plan", InputKind.Text, "Apply a saved plan, and refuse any change or loss beyond it.")
        {
            ValueName = "FILE",
            Joining = Joining.Any,
        };

    public override string Id => WorkflowIds.Apply;

    public override string Command => "apply";

    public override string Summary => "Make a cluster equal to a spec: build, change, shrink and upgrade it.";

    public override string Label => "Apply spec";

    public override int Rank => 5;

    public override IReadOnlyList<OperationInput> Inputs => [Spec, Plan, Answer.AcceptLosses];

    /// <summary>It keeps the turn between its parts. Each part has its own footprint.</summary>
    public override Footprint Footprint => Footprint.Routine with
    {
        Keeps = Parts.None,
        Duties = Duties.ApplySpec,
    };

    public override Consent Consent => Consent.Plan;

    public override TimeSpan? LongestCheck => TimeSpan.FromMinutes(5);

    /// <summary>The plan makes the checks, both for a dry run and for the admission.</summary>
    public override Task CheckAsync(OperationScope scope) => Task.CompletedTask;

    public override bool AsksForSame(OperationScope scope, RunInput active)
    {
        var completed = new RunInput(scope.Input.Values.ToDictionary());
        completed.Values[Spec.Name] = ApplyRequest.Of(scope).Spec;
        return base.AsksForSame(new(scope.Services, completed, scope.CancellationToken), active);
    }

    public override async Task<IReadOnlyList<string>> ReplacesAsync(OperationScope scope) =>
        (await SuspendedApply.FindAsync(scope))?.Runs ?? [];

    public override Task AdmitAsync(OperationScope scope) => Admission.GrantAsync(scope);

    public override Task<IReadOnlyList<string>> ChangesAsync(OperationScope scope) =>
        Task.FromResult(Admission.Of(scope.Input)!.Changes);

    private static async Task<string?> MissedAsync(OperationScope scope)
    {
        var runs = Admission.Of(scope.Input)?.Runs ?? [];
        var undone = await scope.Get<ApplyParts>().FirstUndoneAsync(scope.Run, runs, scope.CancellationToken);
        return undone is null ? null : $"'{undone.Workflow}' has not run";
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [new(MissedAsync), .. Of<BootstrapOperation>().GoalsOf(scope)];

    public override string? ClosingText(RunSummary summary)
    {
        if (summary.HasFailedPart)
            return $"{summary.Missed} Correct the cause, and repeat the command.";
        if (summary is { Incidents: [{ ActivityType: $"Masterplan.{nameof(ChooseNextOperation)}" }] })
            return "Remove the cause, or review a new plan. Then apply again, which replaces this run.";
        if (summary.Status != "cancelled")
            return null;

        return "The spec is not fully applied. "
            + $"See what is left with: {summary.Line("status", summary.Cluster)}";
    }

    public override async Task<IReadOnlyList<FormField>> FieldsAsync(OperationScope scope)
    {
        var fields = await Of<BootstrapOperation>().FieldsAsync(scope);
        return [.. fields.Where(field => field.Kind == FieldKind.Spec)];
    }

    public async Task<RunPreview> PreviewAsync(
        IServiceProvider services, RunInput input, CancellationToken cancellationToken)
    {
        // The checks of a start have judged the role for a spec in the input, but not for one in a saved
        // plan.
        var isChecked = input.Text(Spec).Length > 0;
        var scope = new OperationScope(services, input, cancellationToken) { IsAdmin = isChecked };
        var (spec, reviewed) = ApplyRequest.Of(scope);
        var plan = await new ApplyPlanner(scope, spec).PlanAsync();
        reviewed?.Check(plan);
        return plan.Plan with { Workflow = Id };
    }
}
