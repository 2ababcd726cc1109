using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Commands;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Clusters.Runbooks;

/// <summary>Stops the commands and Jobs of a cancelled run or body, before its nodes take pods again.</summary>
internal sealed class ProgramCleanup(IServiceProvider services, ClusterRegistry registry)
    : IWorkflowCancellationHandler, IAbandonedBodyHandler
{
    public async Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        var steps = await services.GetRequiredService<IWorkflowInstances>()
            .ExecutionsAsync(instance.Id, isCompleted: false, cancellationToken: cancellationToken);
        await Task.WhenAll(steps.Select(step => StopAsync(step, cancellationToken)));
    }

    public Task StopAsync(IReadOnlyList<string> executions) => Task.WhenAll(executions.Select(StopAsync));

    /// <summary>A clean-up must not run beside an operation that continues, so that is cancelled too.</summary>
    private async Task StopAsync(string execution)
    {
        var step = (await services.GetRequiredService<IRunHistory>().FindExecutionAsync(execution))!;
        if (await StartedOperations.FindAsync(services.GetRequiredService<IWorkflowInstances>(), step) is { } operation)
            await services.GetRequiredService<IWorkflowRuntime>().CancelAsync(operation.Id);

        await StopAsync(step, CancellationToken.None);
    }

    private async Task StopAsync(ActivityExecutionRecord step, CancellationToken cancellationToken)
    {
        if (RunDetail.Noted(step, Turn.ClusterKey.Name) is not { } cluster)
            return;

        var plan = await registry.PlanAsync(cluster, cancellationToken);
        var instance = await services.GetRequiredService<IWorkflowInstances>().GetAsync(step.InstanceId, cancellationToken);
        var run = $"{instance.Input.GetValueOrDefault("Run")}" is [_, ..] parent ? parent : instance.Id;
        var scope = new ClusterScope(services, run, plan, cancellationToken);
        var id = CommandUnit.IdOf(step.InstanceId, step.Id);
        if (RunDetail.Noted(step, StepJob.NamespaceKey) is { } space)
        {
            await new StepJob(await scope.AnyApiServerAsync(), space, id, cancellationToken).DeleteAsync();
            return;
        }

        var name = RunDetail.Noted(step, Turn.NodeKey.Name)!;
        try
        {
            await using var node = await scope.OpenAsync(name);
            await new CommandUnit(node, id, cancellationToken).StopAsync();
        }
        catch (NodeException)
        {
            await UnseenCommand.NoteAsync(scope, id, name, isCancelled: true);
            throw;
        }
    }
}
