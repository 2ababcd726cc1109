using Masterplan.Activities.Clusters.Apply;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>Hands the parts of an apply to its workflow.</summary>
internal sealed class ApplyCourse(
    IServiceProvider services,
    IWorkflowInstances instances,
    ActiveRuns active,
    ApplyParts parts,
    ReservationBook reservations,
    TimeProvider clock)
    : IApplyCourse
{
    private const string Subject = "The apply";

    /// <summary>A first part that starts within this time relies on the checks of the admission.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(10);

    public async Task<NextOperation?> NextAsync(string run, int index, CancellationToken cancellationToken)
    {
        var apply = await instances.GetAsync(run, cancellationToken);
        var admission = AdmissionOf(apply);
        var scope = new OperationScope(services, RunInput.Of(apply), cancellationToken)
        {
            IsAdmin = admission.IsAdmin,
            Began = apply.CreatedAt,
        };

        if (await parts.FirstUndoneAsync(run, [.. admission.Runs.Take(index)], cancellationToken) is { } undone)
            throw new ConfigurationException(Subject, "", $"Its workflow has not run '{undone.Workflow}'.");

        var left = admission.Runs.Skip(index).ToList();
        if (left is not [var next, ..])
        {
            UnappliedSpec.Forget(reservations, scope.Cluster);
            return null;
        }

        new UnappliedSpec(run, left.ConvertAll(part => part.Title)).Save(reservations, scope.Cluster);
        var operation = WorkflowOperations.Named(next.Workflow);
        var input = await InputOfAsync(operation, next, scope);
        await WaitUntilAllowedAsync(run, operation, input, cancellationToken);
        if (index > 0 || clock.GetUtcNow() - apply.CreatedAt > Fresh)
        {
            await scope.Get<StartChecks>().CheckAloneAsync(operation, input, scope.IsAdmin, cancellationToken);
            await CheckLossesAsync(admission, scope);
        }

        return new(operation.Id, input.Values);
    }

    public async Task<NextOperation?> PreviewNextAsync(
        Preview preview, string spec, CancellationToken cancellationToken)
    {
        var walk = preview.Part<ApplyWalk>();
        var scope = new OperationScope(services, RunInput.Of(preview.Plan.Name), cancellationToken);
        walk.Left ??= new(await new ApplyPlanner(scope, spec).StepsAsync());
        if (preview.NextSpec is { } reached)
            preview.Accept(reached);

        if (!walk.Left.TryDequeue(out var step))
        {
            (walk.Left, preview.NextSpec) = (null, null);
            return null;
        }

        var own = new OperationScope(services, step.Input, cancellationToken);
        walk.Removed.AddRange(await step.Operation.LostMachinesAsync(own));
        foreach (var loss in await step.Operation.LossesAsync(own))
            preview.Losses.Enqueue(loss);

        preview.NextSpec = step.After;
        return new(step.Operation.Id, step.Input.Values);
    }

    /// <summary>The input of any other run is not the host's, and could claim any role.</summary>
    private static Admission AdmissionOf(WorkflowInstance run)
    {
        var isChecked = run is { ParentInstanceId: null } && run.Does(Duties.ApplySpec);
        if (isChecked && Admission.Of(RunInput.Of(run)) is { } admission)
            return admission;

        throw new ConfigurationException(Subject, "", "It has no checked plan. Start it with 'Run operation'.");
    }

    private static async Task<RunInput> InputOfAsync(Operation operation, ApplyRun part, OperationScope scope)
    {
        var declared = await scope.Get<WorkflowWalk>().InputsOfAsync(operation, scope.CancellationToken);
        return RunInputReader.Read(operation, declared, JsonSerializer.SerializeToNode(part.Inputs));
    }

    private async Task WaitUntilAllowedAsync(string run, Operation operation, RunInput input, CancellationToken token)
    {
        var work = await active.ReadAsync(input.Cluster, token);
        var nodes = await operation.NodesAsync(new(services, input, token));
        if (work.Without([run]).Ask(operation.Id, nodes).Refusal is { } refusal)
            throw new NotYetException(new Cause.RunInTheWay(), refusal);
    }

    /// <summary>People continue to use the cluster while the earlier parts run.</summary>
    private static async Task CheckLossesAsync(Admission admission, OperationScope scope)
    {
        if (admission.Losses is null)
            return;

        var rest = await new ApplyPlanner(scope, scope.Input.Text(ApplyOperation.Spec)).PlanAsync();

        // The earlier parts may have put new replicas on nodes that leave.
        var losses = rest.Plan.LossItems.Where(loss => !(loss.ScratchSince?.ToUniversalTime() >= scope.Began.UtcDateTime));
        rest = rest with { Plan = rest.Plan with { LossItems = [.. losses] } };
        if (admission.Unaccepted(rest) is not [_, ..] faults)
            return;
        if (rest.Plan.Unreached is [var silent, ..])
            throw new NotYetException(new Cause.ClusterUnhealthy(), $"The losses cannot be checked. {silent}");

        throw new ConfigurationException("The rest of the apply", faults);
    }
}

/// <summary>The state of an apply during a preview.</summary>
internal sealed class ApplyWalk
{
    public Queue<ApplyStep>? Left { get; set; }

    /// <summary>The machines whose loss the operations have described.</summary>
    public List<string> Removed { get; } = [];
}
