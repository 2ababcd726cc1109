using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Commands;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Runbooks;

[Activity("Masterplan", "Actions",
    "Runs a bash command as root on a node. It runs once, even if the host crashes or the connection breaks.",
    DisplayName = "Run command")]
[FlowNode(ProgramResult.Succeeded, ProgramResult.Failed, StepVerdict.Done)]
[GeneralStep]
public sealed class RunCommand : NodeActivity, IPreviewed, IGivesVerdict, IMayFail
{
    internal const string MustBeWritten = "The command must be plain text, not an expression. "
        + "Pass values in 'Arguments' or 'Environment', or as \"${input:NAME}\".";

    private static readonly StepProperty<string> MachineKey = new("Machine");
    private static readonly StepProperty<bool> StartedKey = new("Started");
    private const int LongestTitle = 80;

    [Required]
    [Input(DisplayName = "Command", Order = -20, UIHint = InputUIHints.MultiLine,
        Description = "One or more lines for bash -e. Put ${secret:NAME} and ${input:NAME} in double quotes.")]
    public Input<string> Command { get; set; } = default!;

    [Input(DisplayName = "Arguments", Order = -7, UIHint = InputUIHints.MultiText,
        Description = "The values of $1, $2 and so on.")]
    public Input<List<string>> Arguments { get; set; } = new(new List<string>());

    [Input(DisplayName = "Environment", Order = -6, UIHint = InputUIHints.MultiText,
        Description = "Variables, such as TOKEN=${secret:api-token}.")]
    public Input<List<string>> Environment { get; set; } = new(new List<string>());

    [Input(DisplayName = "Timeout", Order = -5, DefaultValue = "00:10:00",
        Description = "The node stops the command after this time, and the step fails.")]
    public Input<TimeSpan> Timeout { get; set; } = new(TimeSpan.FromMinutes(10));

    [Input(DisplayName = "Accept any exit code", Order = -4, DefaultValue = false,
        Description = "Otherwise, the step fails unless the command exits with 0.")]
    public Input<bool> AcceptAnyExitCode { get; set; } = new(false);

    [Output(DisplayName = "Exit code", Description = "The command's exit code.")]
    public Output<int> ExitCode { get; set; } = default!;

    [Output(DisplayName = "Output", Description = "The last 16 KiB of standard output and standard error.")]
    public Output<string> Output { get; set; } = default!;

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    StepVerdict IGivesVerdict.Verdict => ProgramResult.Verdict;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var context = scope.Context;
        context.JournalData[Turn.ClusterKey.Name] = scope.Cluster;
        context.JournalData[Turn.NodeKey.Name] = name;

        // A new machine knows nothing of the command, so its predecessor is stored before the start.
        var machine = (await scope.InstanceAsync(name)).ResourceId;
        if (context.Get(MachineKey) is not { } first)
        {
            context.Set(MachineKey, machine);
            return Progress.NotYet($"The command runs on '{name}'", TimeSpan.Zero);
        }

        // A reading does not wait for the connection that another run uses.
        var connecting = ReadingTurn.Surrounds(context) ? scope.Until(scope.CancellationToken) : scope;
        await using var node = await connecting.OpenAsync(name);
        var id = CommandUnit.IdOf(context.WorkflowExecutionContext.Id, context.Id);
        var unit = new CommandUnit(node, id, scope.CancellationToken);
        var state = await unit.ReadAsync();
        if (!context.Get(StartedKey))
        {
            if (state.Phase == CommandPhase.Absent && machine == first)
                await StartAsync(scope, name, unit);

            context.Set(StartedKey, true);
        }
        else if (state.Phase != CommandPhase.Running)
            return await FinishAsync(scope, name, unit, state);

        RenewDeadline(context);
        await scope.KeepLockAsync();
        return Progress.NotYet($"The command runs on '{name}'");
    }

    protected override async Task<Progress> ExpireAsync(
        ActivityExecutionContext context, string last, TimeSpan deadline, Exception? cause, CancellationToken cancellationToken)
    {
        var scope = await EnterAsync(context, cancellationToken);
        var id = CommandUnit.IdOf(context.WorkflowExecutionContext.Id, context.Id);
        await UnseenCommand.NoteAsync(scope, id, NodeOf(scope), isCancelled: false);
        return await base.ExpireAsync(context, last, deadline, cause, cancellationToken);
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        _ = ScriptOf(scope, NodeOf(scope));
        scope.Context.Set(ExitCode, 0);
        scope.Context.Set(Output, "");
        scope.Warn(ProgramResult.Assumption);
        WarnOfGaps(scope, NodeOf(scope));
        NodeResult.NoteProgram(scope.Context, new(0, ""));
        if (ReadingTurn.Surrounds(scope.Context))
            return scope.DescribeAsync($"Reads '{NodeOf(scope)}' with `{TitleOf(scope)}`.");

        FutureCluster.Of(scope)!.NoteUnknown();
        return scope.ListAsync(ChangeOf(scope, NodeOf(scope)));
    }

    private Task StartAsync(ClusterScope scope, string name, CommandUnit unit)
    {
        var script = ScriptOf(scope, name);
        return scope.ChangeAsync(
            ReadingTurn.Surrounds(scope.Context) ? [] : [ChangeOf(scope, name)],
            () => unit.StartAsync(script, scope.Context.Get(Timeout)));
    }

    private async Task<Progress> FinishAsync(ClusterScope scope, string name, CommandUnit unit, CommandState state)
    {
        var context = scope.Context;
        var result = new ProgramResult(state.ExitCode, new StepValues(context, scope.Cluster).Tail(state.Output))
        {
            Interruption = state.Phase switch
            {
                CommandPhase.Ended => null,
                CommandPhase.Timeout => $"was stopped at its timeout of {context.Get(Timeout)}",
                _ => "has an unknown outcome. The node was rebooted or replaced, or its disk is full",
            },
        };

        result = await result.OrCannedAsync(scope, name);
        context.Set(ExitCode, result.ExitCode);
        context.Set(Output, result.Output);
        context.JournalData[ProgramResult.OutputKey] = result.Output;
        NodeResult.NoteProgram(context, result);
        if (state.IsRehearsed)
        {
            scope.Warn("This is a rehearsal, so no command was executed. A few are simulated.");
            WarnOfGaps(scope, name);
        }

        var end = result.Judge($"The command on '{name}'", context.Get(AcceptAnyExitCode));
        if (end.BadOutcome?.Stops(context) == true)
            await unit.StopAsync();

        return end;
    }

    private void WarnOfGaps(ClusterScope scope, string name)
    {
        var files = scope.Plan.FindNode(name)?.Pool.Files.Select(file => file.Path) ?? [];
        foreach (var warning in FlatcarGaps.WarningsFor(scope.Context.Get(Command)!, files))
            scope.Warn(warning);
    }

    private string ScriptOf(ClusterScope scope, string name)
    {
        if (!Command.IsWritten())
            throw new StepInputException(MustBeWritten);

        ProgramResult.CheckTimeout(scope.Context.Get(Timeout));
        var values = new StepValues(scope.Context, scope.Cluster);
        var variables = values.GetEnvironment(Environment);
        variables["MASTERPLAN_NODE"] = name;

        var written = scope.Context.Get(Command)!.ReplaceLineEndings("\n");
        var command = ShellScript.Expand(written, values.TextOf, value => StepValues.Export(variables, value), value => value);
        return CommandUnit.ScriptOf(command, values.Get(Arguments), variables);
    }

    private Change ChangeOf(ClusterScope scope, string name) => Change.Of(Verbs.Run, Subjects.Command, TitleOf(scope), name);

    private string TitleOf(ClusterScope scope)
    {
        var line = scope.Context.Get(Command)!.Trim().ReplaceLineEndings("; ");
        var title = string.Concat(line.EnumerateRunes().Take(LongestTitle));
        var rest = title == line ? "" : "…";
        return title + rest;
    }
}
