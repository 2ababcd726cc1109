using System.ComponentModel;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Hooks;

/// <summary>It reads no spec, because its cluster may be gone.</summary>
[Browsable(false)]
[Activity("Masterplan", "Nodes", "Runs the hooks of a turn that cannot wait for them.",
    DisplayName = "Run hooks")]
public sealed class RunDetachedHooks : DurableActivity, IUnplanned, ISafeguard
{
    internal const string Workflow = "node-hooks";

    protected override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        context.TryGetWorkflowInput<string>("Turn", out var turn);
        context.TryGetWorkflowInput<string>("Phase", out var phase);
        if (context.GetService<HookBook>()?.Find(turn ?? "") is not { IsAwaited: false } owed)
            return Progress.Skipped;

        RenewDeadline(context);
        await context.GetRequiredService<IUsersRuns>()
            .RecordClusterAsync(context.WorkflowExecutionContext.Id, owed.Cluster, cancellationToken);
        var runs = context.GetRequiredService<IHookRuns>();
        if (phase == HookPhase.After && await runs.IsWorkingAsync(owed, HookPhase.Before, cancellationToken))
            return Progress.NotYet("The hooks before the turn are still running");

        try
        {
            var runner = context.GetRequiredService<HookRunner>();
            return await runner.RunAsync([owed], phase ?? "", cancellationToken);
        }
        catch (HookException failure) when (phase == HookPhase.Before)
        {
            // The turn has continued, so a retry would come too late.
            context.AddExecutionLogEntry("Warning", failure.Message);
            return Progress.Done;
        }
    }
}
