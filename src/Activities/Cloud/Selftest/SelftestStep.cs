using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>
/// A step of the self-test. A fault fails its stage instead of suspending the run, because the machines of a
/// suspended run would cost money. The later tests are then skipped.
/// </summary>
public abstract class SelftestStep : NamedClusterActivity, IUnplanned
{
    private protected abstract string StageOf(ActivityExecutionContext context);

    private protected abstract Task<Progress> TestAsync(SelftestScope test);

    protected sealed override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var test = await OpenAsync(context, cancellationToken);
        if (!test.Record.IsDue(test.Step.Stage))
            return Progress.Skipped;

        // In the wrong cloud, a teardown would find nothing, and call that a success.
        if (test.Record.IsRehearsal != context.GetRequiredService<IClouds>().IsRehearsal)
        {
            RenewDeadline(context);
            return Progress.NotYet("The self-test began in another cloud than that of this host");
        }

        try
        {
            await test.BeginAsync();
            var progress = await TestAsync(test);
            if (progress.IsDone)
                await test.PassAsync();
            return progress;
        }
        catch (Exception fault) when (IsLasting(fault, cancellationToken))
        {
            await test.FailAsync(fault.Message);
            return Progress.Done;
        }
    }

    protected sealed override async Task<Progress> ExpireAsync(
        ActivityExecutionContext context,
        string last,
        TimeSpan deadline,
        Exception? cause,
        CancellationToken cancellationToken)
    {
        var test = await OpenAsync(context, cancellationToken);
        var why = $"Not done after {Tempo.Of(context).Limit(deadline)}: {last.TrimEnd('.')}.";
        if (context.Get(MayFail))
        {
            await test.NoteAsync(why);
            await test.PassAsync();
        }
        else
        {
            await test.FailAsync(why);
        }

        return Progress.Done;
    }

    private protected static bool IsLasting(Exception fault, CancellationToken cancellationToken) =>
        fault is not NotYetException && !Transience.IsTransient(fault) && ClusterFaults.IsOfOneCluster(fault, cancellationToken);

    private Task<SelftestScope> OpenAsync(ActivityExecutionContext context, CancellationToken token) =>
        SelftestScope.OpenAsync(context, ClusterOf(context), StageOf(context), token);
}

/// <summary>A step that several stages use.</summary>
public abstract class StagedStep : SelftestStep
{
    [Required]
    [Input(DisplayName = "Stage", Order = -9, UIHint = InputUIHints.DropDown,
        Description = "The line of the report that gets the step's result.",
        Options = new[]
        {
            Stages.Build, Stages.Ingress, Stages.WorkerAdd, Stages.Volume, Stages.Upgrade, Stages.Reboot,
            Stages.ThreeMasters, Stages.MasterReplace, Stages.Restore,
        })]
    public Input<string> Stage { get; set; } = default!;

    private protected override string StageOf(ActivityExecutionContext context) => context.Get(Stage) ?? "";
}

/// <summary>A stage has failed. The message is the cause.</summary>
internal sealed class SelftestException(string message)
    : MasterplanException(message, isTransient: false, exitCode: 15);
