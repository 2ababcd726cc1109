using Masterplan.Activities.Backups;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Safeguards.Approvals;

[Activity("Masterplan", "Approvals",
    "Asks the operators to approve a plan, and waits for the decision. A no ends the run, unless you connect its port.",
    DisplayName = "Wait for approval")]
[FlowNode(Approval.Approved, Approval.Rejected, Approval.Expired, StepVerdict.Done)]
public sealed class WaitForApproval : NamedClusterActivity, ISucceedsInPreview, IGivesVerdict
{
    private static readonly StepProperty<string> IdProperty = new("Approval");
    private static readonly TimeSpan Longest = TimeSpan.FromDays(365);

    /// <summary>A decision wakes the step. It also looks by itself, in case the host died between storing and waking.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromHours(1);

    [Required]
    [Input(DisplayName = "Subject", Description = "One line that says what is to be approved.", Order = -9)]
    public Input<string> Subject { get; set; } = default!;

    [Input(DisplayName = "Plan", UIHint = InputUIHints.MultiLine, Order = -8,
        Description = "The text that the person sees. The approval is void if it changes, or the cluster's version or spec.")]
    public Input<string> Plan { get; set; } = new("");

    [Input(DisplayName = "Expires", Order = -7, DefaultValue = "1.00:00:00",
        Description = "How long people have to decide, as in 04:00:00 or 3.00:00:00 for three days.")]
    public Input<TimeSpan> Expires { get; set; } = new(TimeSpan.FromDays(1));

    [Output(DisplayName = "Decision", Description = "Approved, Rejected or Expired. A void approval is Expired.")]
    public Output<string> Decision { get; set; } = default!;

    [Output(DisplayName = "Decided by", Description = "The person or API key. Empty if it has expired.")]
    public Output<string> DecidedBy { get; set; } = default!;

    [Output(DisplayName = "Reason", Description = "The person's reason, or why it has expired.")]
    public Output<string> Reason { get; set; } = default!;

    StepVerdict IGivesVerdict.Verdict => new(Approval.Approved, Approval.Rejected, Approval.Expired)
    {
        Outputs = [nameof(Decision)],
        IsFinal = true,
    };

    private protected override bool HasDeadline => false;

    protected override async Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        if (context.Get(IdProperty) is not { } id)
            return await ListenAsync(context, cancellationToken);

        var approval = await context.GetRequiredService<ApprovalBook>().FindAsync(ClusterOf(context), id, cancellationToken)
            ?? await AskAsync(context, id, cancellationToken);
        approval = await VoidIfOutdatedAsync(context, approval, cancellationToken);
        if (approval.Decision is not null)
            return End(context, approval);

        await AnnounceAsync(context, approval, cancellationToken);
        var left = approval.ExpiresAt - context.GetRequiredService<TimeProvider>().GetUtcNow();
        // People are no faster in a rehearsal.
        var pause = Tempo.Of(context).ToCloud(TimeSpan.FromTicks(Math.Clamp(left.Ticks, 0, Pause.Ticks)));
        return Progress.UntilCommand($"{approval.Subject}: {Advice(approval)}", pause);
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        ((ISucceedsInPreview)this).Succeed(scope.Context);
        Consequences.NoteQuestion(scope);
        return scope.DescribeAsync($"The run waits for an approval: {scope.Context.GetKnownText(Subject)}.");
    }

    void ISucceedsInPreview.Succeed(ActivityExecutionContext context) => context.Set(Decision, Approval.Approved);

    internal static string Advice(Approval approval) =>
        $"`masterplan approvals approve {approval.Id}` or `masterplan approvals reject {approval.Id}` decides, "
        + $"until {approval.ExpiresAt.UtcDateTime:yyyy-MM-dd HH:mm} UTC.";

    internal static async Task AnnounceAsync(
        ActivityExecutionContext context, Approval approval, CancellationToken cancellationToken)
    {
        var announced = new StepProperty<string>("Announced");
        if (context.Get(announced) == approval.Id)
            return;
        var message = $"{Advice(approval)} The web console has it under Approvals. {approval.OnRejection}"
            + $"\n{approval.Plan}".TrimEnd()
            + string.Concat(approval.Consequences.Select(consequence => $"\n- {consequence}"));
        var notice = new Notice($"Approval needed: {approval.Subject}", message)
        {
            Id = Approval.BookmarkOf(approval.Id), Cluster = approval.Cluster, Run = approval.Run,
        };
        await context.GetRequiredService<Notifier>().AnnounceAsync(notice, cancellationToken);
        await SendNotifications.SendAsync(context, cancellationToken);
        context.Set(announced, approval.Id);
    }

    /// <summary>The bookmark is stored before the question, so that no decision can come too early.</summary>
    private async Task<Progress> ListenAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        await EnterAsync(context, cancellationToken);
        List<ConfigurationFault> faults = [];
        if (string.IsNullOrWhiteSpace(context.GetText(Subject)))
            faults.Add(new("subject", "Say what is to be approved."));
        if (context.Get(Expires) < TimeSpan.Zero || context.Get(Expires) > Longest)
            faults.Add(new("expires", $"'{context.Get(Expires)}' is not possible; use a time of up to {Longest.TotalDays} days."));
        if (faults.Count > 0)
            throw new ConfigurationException("The approval", faults);

        var id = Surroundings.Current.Random.GetHexString(8, lowercase: true);
        context.Set(IdProperty, id);
        context.CreateBookmark(new CreateBookmarkArgs
        {
            BookmarkId = Approval.BookmarkOf(id), Callback = OnDecidedAsync, AutoBurn = false, IncludeActivityInstanceId = true,
        });
        return Progress.NotYet("Asking for approval", TimeSpan.Zero);
    }

    private async Task<Approval> AskAsync(ActivityExecutionContext context, string id, CancellationToken cancellationToken)
    {
        var (book, now) = (context.GetRequiredService<ApprovalBook>(), context.GetRequiredService<TimeProvider>().GetUtcNow());
        var consequences = await Consequences.OfRunAsync(context, ClusterOf(context), cancellationToken);
        foreach (var loss in consequences)
        {
            if (EtcdLosses.BackupOf(loss) is var (cluster, backup))
                BackupUses.Reserve(context.GetRequiredService<IServiceProvider>(), cluster, new(CallingRun.Of(context), backup));
        }

        var approval = new Approval
        {
            Id = id,
            Cluster = ClusterOf(context),
            Run = CallingRun.Of(context),
            Instance = context.WorkflowExecutionContext.Id,
            Subject = context.GetText(Subject),
            Plan = context.GetText(Plan),
            Consequences = [.. consequences.Select(loss => loss.Text)],
            LossIds = [.. consequences.Select(loss => loss.Id).Distinct()],
            OnRejection = DescribeRejection(context.GetVerdictHandling()),
            ClusterState = await book.StateOfAsync(ClusterOf(context), cancellationToken),
            AskedAt = now,
            ExpiresAt = now + context.Get(Expires),
        };
        return await book.AddAsync(approval, cancellationToken);
    }

    private static string DescribeRejection(VerdictHandling handling)
    {
        if (handling.OutcomesAfter(Approval.Rejected) is not { } ports)
            return handling.HasCleanUp ? "A rejection stops the run, after its clean-up." : "A rejection stops the run.";

        var steps = string.Join(" and ", ports.SelectMany(handling.StepsAfter).Select(step => $"'{step}'"));
        return steps.Length == 0
            ? "After a rejection, the run continues, and a later step reads the decision."
            : $"After a rejection, the run continues with {steps}.";
    }

    private async ValueTask OnDecidedAsync(ActivityExecutionContext context)
    {
        var (id, token) = (context.Get(IdProperty)!, context.CancellationToken);
        var approval = await context.GetRequiredService<ApprovalBook>().FindAsync(ClusterOf(context), id, token);
        if (approval is null)
            return;

        approval = await VoidIfOutdatedAsync(context, approval, token);
        if (approval.Decision is not null)
            await EndWithAsync(context, End(context, approval));
    }

    private async Task<Approval> VoidIfOutdatedAsync(ActivityExecutionContext context, Approval approval, CancellationToken token)
    {
        if (approval.Decision is not (null or Approval.Approved))
            return approval;

        var book = context.GetRequiredService<ApprovalBook>();
        var isSamePlan = approval.Plan == context.GetText(Plan) && approval.Subject == context.GetText(Subject);
        var whyVoid = isSamePlan ? await book.WhyVoidAsync(approval, token) : "The plan has changed.";
        return whyVoid is null ? approval : await book.VoidAsync(approval, whyVoid, token);
    }

    private Progress End(ActivityExecutionContext context, Approval approval)
    {
        var decision = approval.Decision!;
        context.Set(Decision, decision);
        context.Set(DecidedBy, approval.DecidedBy ?? "");
        context.Set(Reason, approval.Reason ?? "");
        var person = approval.DecidedBy is null ? "" : $" by {approval.DecidedBy}";
        var text = $"{decision}{person}. {approval.Reason}".TrimEnd();
        context.AddExecutionLogEntry("Decided", text);
        return decision == Approval.Approved ? Progress.Done : Progress.No(new(decision, text));
    }
}
