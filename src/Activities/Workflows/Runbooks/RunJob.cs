using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Nodes.Commands;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Runbooks;

[Activity("Masterplan", "Actions", "Runs a container once as a Kubernetes Job, and waits for its end.",
    DisplayName = "Run Job")]
[FlowNode(ProgramResult.Succeeded, ProgramResult.Failed, StepVerdict.Done)]
[GeneralStep]
public sealed class RunJob : ClusterActivity, IPreviewed, IGivesVerdict, IMayFail
{
    private static readonly StepProperty<bool> AnnouncedKey = new("Announced");
    private static readonly StepProperty<bool> StartedKey = new("Started");

    [Required]
    [Input(DisplayName = "Image", Order = -9, Description = "The container's image.")]
    public Input<string> Image { get; set; } = default!;

    [Input(DisplayName = "Command", Order = -8, UIHint = InputUIHints.MultiText,
        Description = "The program and its arguments. Empty runs the image's own command.")]
    public Input<List<string>> Command { get; set; } = new(new List<string>());

    [Input(DisplayName = "Environment", Order = -7, UIHint = InputUIHints.MultiText,
        Description = "Variables, such as TOKEN=${secret:api-token}. They reach the pod in a Secret.")]
    public Input<List<string>> Environment { get; set; } = new(new List<string>());

    [Input(DisplayName = "Namespace", Order = -6, Description = "An existing namespace; empty is 'default'.")]
    public Input<string> Namespace { get; set; } = new("");

    [Input(DisplayName = "Service account", Order = -5, Description = "Empty gives the pod no API token.")]
    public Input<string> ServiceAccount { get; set; } = new("");

    [Input(DisplayName = "Run as user", Order = -4, DefaultValue = 65534,
        Description = "The user's number. Only 0 violates the Pod Security Standard restricted.")]
    public Input<int> RunAsUser { get; set; } = new(65534);

    [Input(DisplayName = "Timeout", Order = -3, DefaultValue = "00:10:00",
        Description = "The Job is deleted after this time, and the step fails.")]
    public Input<TimeSpan> Timeout { get; set; } = new(TimeSpan.FromMinutes(10));

    [Input(DisplayName = "Accept any exit code", Order = -2, DefaultValue = false,
        Description = "Otherwise, the step fails unless the container exits with 0.")]
    public Input<bool> AcceptAnyExitCode { get; set; } = new(false);

    [Output(DisplayName = "Exit code", Description = "The container's exit code.")]
    public Output<int> ExitCode { get; set; } = default!;

    [Output(DisplayName = "Output", Description = "The end of the container's log, up to 16 KiB.")]
    public Output<string> Output { get; set; } = default!;

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    StepVerdict IGivesVerdict.Verdict => ProgramResult.Verdict;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var context = scope.Context;
        var (spec, variables) = Read(scope);
        context.JournalData[Turn.ClusterKey.Name] = scope.Cluster;
        context.JournalData[StepJob.NamespaceKey] = spec.Namespace;

        var id = CommandUnit.IdOf(context.WorkflowExecutionContext.Id, context.Id);
        var job = new StepJob(await scope.AnyApiServerAsync(), spec.Namespace, id, scope.CancellationToken);
        var subject = $"Job {spec.Namespace}/{job.Name}";
        if (context.Get(StartedKey))
            return await WatchAsync(scope, job, subject);

        // The Job's name follows from the step's execution, which must be stored first.
        if (!context.Get(AnnouncedKey))
        {
            context.Set(AnnouncedKey, true);
            return Progress.NotYet($"{subject} is running", TimeSpan.Zero);
        }

        var live = await job.FindAsync() ?? await scope.ChangeAsync(ChangesOf(scope, spec), () => job.CreateAsync(spec));
        await job.SupplyAsync(live, variables);
        context.Set(StartedKey, true);
        return Progress.NotYet($"{subject} is running");
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        scope.Context.Set(ExitCode, 0);
        scope.Context.Set(Output, "");
        scope.Warn(ProgramResult.Assumption);
        var spec = Read(scope).Spec;
        NodeResult.NoteProgram(scope.Context, new(0, ""));
        await scope.ListAsync(ChangesOf(scope, spec));
        if (ReadingTurn.Surrounds(scope.Context))
            await scope.DescribeAsync($"Reads with a Job of the image {spec.Image}.");

        var job = JobChecks.Manifest(spec, "masterplan-step", []);
        var objects = new Kubernetes.Applications.ClusterObjects(scope, await scope.AnyApiServerAsync());
        if (await objects.FindAsync(job, spec.Namespace) is { } found)
        {
            await objects.Checks.CheckAsync(job, found, ApplyObjects.Owner);
            await objects.Checks.CheckPodsAsync(found.Key, ApplyObjects.Owner, isAwaited: true);
        }

        // With an API token, it may change any object.
        if (spec.ServiceAccount.Length > 0)
            FutureCluster.Of(scope)!.NoteUnknown();
    }

    private static Change[] ChangesOf(ClusterScope scope, JobCheckSpec spec) =>
        ReadingTurn.Surrounds(scope.Context) ? [] : [Change.Of(Verbs.Run, Subjects.Job, spec.Image, detail: spec.Namespace)];

    private async Task<Progress> WatchAsync(ClusterScope scope, StepJob job, string subject)
    {
        var context = scope.Context;
        var live = await job.FindAsync()
            ?? throw new RunbookException($"{subject} was deleted, so its outcome is unknown.");
        var pod = await job.FindPodAsync(live);
        var exitCode = StepJob.ExitCodeOf(pod);
        if (JobChecks.Has(live, "Complete"))
            exitCode = 0;

        string? interruption = null;
        if (exitCode is null && JobChecks.Has(live, "Failed"))
            interruption = "has lost its pod, so its outcome is unknown";
        else if (exitCode is null)
        {
            var obstacle = await job.ObstacleAsync(pod);
            var state = obstacle.Length == 0 ? "is running" : $"has not started: {obstacle}";
            if (Spent(context) < context.Get(Timeout))
            {
                RenewDeadline(context);
                await scope.KeepLockAsync();
                return Progress.NotYet(new Cause.PodsNotReady(), $"{subject} {state}");
            }

            interruption = $"was deleted at its timeout of {context.Get(Timeout)}. {obstacle}".TrimEnd(' ', '.');
        }

        if (scope.Service<IClouds>().IsRehearsal)
            scope.Warn("This is a rehearsal, so no Job was executed. Only sleep, exit and false are simulated.");

        var output = new StepValues(context, scope.Cluster).Tail(await job.ReadLogAsync(pod));
        var result = new ProgramResult(exitCode ?? -1, output) { Interruption = interruption };
        return await FinishAsync(context, job, subject, await result.OrCannedAsync(scope));
    }

    private async Task<Progress> FinishAsync(
        ActivityExecutionContext context, StepJob job, string subject, ProgramResult result)
    {
        context.Set(ExitCode, result.ExitCode);
        context.Set(Output, result.Output);
        context.JournalData[ProgramResult.OutputKey] = result.Output;
        NodeResult.NoteProgram(context, result);
        var end = result.Judge(subject, context.Get(AcceptAnyExitCode));
        if (result.Interruption is not null || end.BadOutcome?.Stops(context) == true)
            await job.DeleteAsync();
        else
            await job.DeleteSecretAsync();

        return end;
    }

    private (JobCheckSpec Spec, Dictionary<string, string> Variables) Read(ClusterScope scope)
    {
        var context = scope.Context;
        ProgramResult.CheckTimeout(context.Get(Timeout));
        var values = new StepValues(context, scope.Cluster);
        var variables = values.GetEnvironment(Environment);
        var space = values.GetName(Namespace, "Namespace");
        var spec = new JobCheckSpec
        {
            Image = values.GetName(Image, "Image"),
            Namespace = space.Length > 0 ? space : "default",
            ServiceAccount = values.GetName(ServiceAccount, "Service account"),
            RunAsUser = context.Get(RunAsUser),
            TimeoutSeconds = (int)context.Get(Timeout).TotalSeconds,
            Command = CommandOf(context, values, variables),
        };
        return (spec, variables);
    }

    private List<string> CommandOf(ActivityExecutionContext context, StepValues values, Dictionary<string, string> variables)
    {
        var words = (context.Get(Command) ?? []).ConvertAll(word => word ?? "");
        var command = new ContainerCommand(values.TextOf, Paste)
        {
            Export = value => StepValues.Export(variables, value),
            Environment = Environment.IsWritten() ? context.Get(Environment) ?? [] : [],
        };
        return Command.IsWritten() ? command.Expand(words) : words.ConvertAll(Paste);

        // The kubelet replaces $(NAME) once, so the Job has no secret, and a value cannot refer to one.
        string Paste(string value) => $"$({StepValues.Export(variables, value)})";
    }
}
