using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Approvals;

/// <summary>Shows approvals, and records people's decisions.</summary>
internal sealed class ApprovalDesk(ApprovalBook book, IWorkflowInstances instances, SecondPerson secondPerson)
{
    private const int LongestReason = 500;

    /// <summary>Newest first. Without a cluster, those of all clusters.</summary>
    public async Task<IReadOnlyList<ApprovalLine>> ListAsync(
        string? cluster, bool isOpenOnly, CancellationToken cancellationToken)
    {
        var approvals = await book.ListAsync(cluster, cancellationToken);
        var lines = new List<ApprovalLine>();
        foreach (var approval in approvals.Where(one => !isOpenOnly || one.Decision is null))
            lines.Add(await DescribeAsync(approval, cancellationToken));

        return isOpenOnly ? lines.FindAll(line => line.IsOpen) : lines;
    }

    public async Task<IReadOnlyList<ApprovalLine>> OfRunAsync(RunTree run, CancellationToken cancellationToken)
    {
        var lines = new List<ApprovalLine>();
        foreach (var approval in await book.ListAsync(null, cancellationToken))
        {
            if (run.Instances.Any(instance => instance.Id == approval.Instance))
                lines.Add(await DescribeAsync(approval, cancellationToken));
        }

        return lines;
    }

    public async Task<ApprovalLine> ReadAsync(string id, CancellationToken cancellationToken)
    {
        var approval = await FindAsync(id, cancellationToken);
        return await DescribeAsync(approval, cancellationToken);
    }

    /// <summary>Throws if the approval is not open. <paramref name="wake"/> resumes a bookmark of the step that asks.</summary>
    public async Task DecideAsync(Approval approval, string decision, string? reason, ClaimsPrincipal user, Func<string, Task> wake)
    {
        var (id, token) = (approval.Id, CancellationToken.None);
        reason = CheckedReason(reason);

        var because = reason is null ? "" : $" Reason: {reason}";
        var verb = decision == Approval.Approved ? "Approve" : "Reject";
        var plan = approval.Plan.ReplaceLineEndings(" ").TrimEnd();
        AuditTrail.Describe($"{verb} {id}: {approval.Subject}. Plan: {plan}{because}");

        var person = user.Identity?.Name ?? "";
        var line = await DescribeAsync(approval, token);
        if (line.IsOpen && decision == Approval.Approved && !await secondPerson.CompletesAsync(approval, reason, user, token))
            return;

        if (line.IsOpen)
        {
            var decided = await book.DecideAsync(approval, decision, person, reason, token);
            line = await DescribeAsync(decided, token);
        }

        // The step also ends when it finds its approval void.
        foreach (var wait in await WaitsAsync(approval, token))
            await wake(wait.Id);
        if (line.DecidedBy != person || !line.Status.Equals(decision, StringComparison.OrdinalIgnoreCase))
            throw new RunStateException(approval.Run, $"The approval '{id}' is not open: it {line.Outcome()}");
    }

    private static string? CheckedReason(string? typed)
    {
        if (string.IsNullOrWhiteSpace(typed))
            return null;

        var reason = Printable.Line(typed.Trim());
        if (reason.Length <= LongestReason)
            return reason;

        var problem = $"It has {reason.Length} characters; {LongestReason} are possible.";
        throw new ConfigurationException("The decision", "reason", problem);
    }

    public async Task<Approval> FindAsync(string id, CancellationToken cancellationToken)
    {
        var approvals = await book.ListAsync(null, cancellationToken);
        return approvals.FirstOrDefault(one => one.Id == id) ?? throw new ApprovalNotFoundException(id);
    }

    private async Task<IEnumerable<Bookmark>> WaitsAsync(Approval approval, CancellationToken token) =>
        from bookmark in await instances.BookmarksAsync(approval.Instance, token)
        where bookmark.Id == Approval.BookmarkOf(approval.Id) || bookmark.ActivityId == approval.Step
        select bookmark;

    /// <summary>A step that asks before a loss has no bookmark during its attempts.</summary>
    private async Task<bool> IsAwaitedAsync(Approval approval, CancellationToken token)
    {
        if (approval.Step is null)
            return (await WaitsAsync(approval, token)).Any();

        var steps = await instances.ExecutionsAsync(approval.Instance, null, isCompleted: false, token);
        return steps.Any(step => step.ActivityId == approval.Step);
    }

    private async Task<ApprovalLine> DescribeAsync(Approval approval, CancellationToken cancellationToken)
    {
        var line = ApprovalLine.Of(approval);
        if (!line.IsOpen)
            return line;

        if (!await IsAwaitedAsync(approval, cancellationToken))
            return line with { Status = ApprovalLine.Withdrawn, Reason = "Its run no longer waits for it." };

        if (await book.WhyVoidAsync(approval, cancellationToken) is { } why)
            return ApprovalLine.Of(await book.VoidAsync(approval, why, cancellationToken));

        var run = await instances.FindAsync(approval.Run, cancellationToken);
        return line with
        {
            StartedBy = run is null ? null : Caller.Of(run)?.Name,
            NeedsOtherPersonThan = await secondPerson.FirstPersonAsync(approval, cancellationToken),
        };
    }
}

/// <summary>
/// The status is <c>open</c>, <c>approved</c>, <c>rejected</c>, <c>expired</c> (also if it is void) or <c>withdrawn</c>.
/// </summary>
internal sealed record ApprovalLine(
    string Id,
    string Cluster,
    string Run,
    string Subject,
    string Plan,
    string Status,
    DateTimeOffset AskedAt,
    DateTimeOffset ExpiresAt)
{
    public const string Open = "open";
    public const string Withdrawn = "withdrawn";

    /// <summary>While it is open: the user or API key that has started the run.</summary>
    public string? StartedBy { get; init; }

    /// <summary>While it is open: the person who may not approve, because the spec demands a second one.</summary>
    public string? NeedsOtherPersonThan { get; init; }

    public string? DecidedBy { get; init; }

    /// <summary>The first of two persons who must approve, because no person has started the run.</summary>
    public string? FirstApprover { get; init; }

    public DateTimeOffset? DecidedAt { get; init; }

    public string? Reason { get; init; }

    /// <summary>What the rest of the run would destroy or interrupt, at the time of the question.</summary>
    public IReadOnlyList<string> Consequences { get; init; } = [];

    /// <summary>A sentence that says what a rejection will do.</summary>
    public string OnRejection { get; init; } = "";

    [JsonIgnore]
    public bool IsOpen => Status == Open;

    public static ApprovalLine Of(Approval approval) => new(
        approval.Id,
        approval.Cluster,
        approval.Run,
        approval.Subject,
        approval.Plan,
        Status: approval.Decision?.ToLowerInvariant() ?? Open,
        approval.AskedAt,
        approval.ExpiresAt)
    {
        Consequences = approval.Consequences,
        OnRejection = approval.OnRejection,
        DecidedBy = approval.DecidedBy,
        FirstApprover = approval.FirstApprover,
        DecidedAt = approval.DecidedAt,
        Reason = approval.Reason,
    };

    /// <summary>The end of a sentence, as in "was approved by ada."</summary>
    public string Outcome() => this switch
    {
        { IsOpen: true, FirstApprover: not null } => $"was approved by {FirstApprover}, and waits for a second person.",
        { IsOpen: true } => $"is open until {ExpiresAt.UtcDateTime:yyyy-MM-dd HH:mm} UTC.",
        { DecidedBy: { } person } => $"was {Status} by {person}. {Reason}".TrimEnd(),
        { Status: Withdrawn } => $"was withdrawn. {Reason}",
        _ => $"has expired. {Reason}",
    };
}

internal sealed class ApprovalNotFoundException(string id)
    : MasterplanException($"No approval has the id '{id}'. `masterplan approvals` lists the open ones.", isTransient: false)
{
    public override int ExitCode => ExitCodes.BadInput;
}
