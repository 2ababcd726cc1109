using System.Text.Encodings.Web;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs.Webhooks;

/// <summary>Notifies a webhook through a run of its own, which is stored in the same transaction.</summary>
internal sealed class RunWebhooks(IWorkflowInstances instances) : IRunAnnouncer
{
    private const string EventName = "Masterplan.Webhook";

    public async Task<IReadOnlyList<RunAnnouncement>> AnnounceAsync(WorkflowInstance instance, IReadOnlyList<Incident> incidents)
    {
        var isRoot = instance.IsRoot;
        if (instance.Status == WorkflowStatus.Finished && !isRoot)
            return [];
        var run = isRoot ? instance : await instances.GetAsync(instance.RootInstanceId);
        var url = RunInput.Of(run).Webhook;
        if (Operation.Find(run.DefinitionId) is null || url.Length == 0)
            return [];
        return instance.Status == WorkflowStatus.Finished
            ? [Announcement(url, "end", WebhookNotice.OfEnd(run, incidents is [.., var cause] ? cause : null))]
            : [.. incidents.Select(incident => Announcement(url, incident.Id, WebhookNotice.OfIncident(run, instance, incident)))];
    }

    private static RunAnnouncement Announcement(string url, string which, WebhookNotice notice) => new(
        EventName,
        new
        {
            Url = url, Key = $"webhook:{notice.Run}:{which}",
            Name = string.Join(' ', new[] { notice.Workflow, notice.Cluster, notice.Event }.OfType<string>()), Body = notice.ToJson(),
        },
        notice.Run);
}

internal sealed class WebhookRuns(IWorkflowInstances instances, IRunEvents events, TimeProvider clock)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>Waits for the first attempt, but not long. Null if the run has no webhook.</summary>
    public async Task<WebhookState?> SettleAsync(string run, CancellationToken cancellationToken)
    {
        await using var signal = new RunSignal(events,
            happened => happened.DefinitionId == WorkflowIds.Webhook && happened.ActivityId is null, clock);
        var began = clock.GetTimestamp();
        while (true)
        {
            var notices = (await instances.ListAsync(
                new() { DefinitionId = WorkflowIds.Webhook, CorrelationId = run }, cancellationToken)).Items;
            if (notices.All(one => one.Status == WorkflowStatus.Finished))
                return notices.Any(one => one.SubStatus == WorkflowSubStatus.Finished) ? WebhookState.Notified : null;
            var left = Patience - clock.GetElapsedTime(began);
            if (left <= TimeSpan.Zero || notices.All(HasSettled))
                return WebhookState.Waiting;
            await signal.WaitAsync(left, cancellationToken);
        }
    }

    private static bool HasSettled(WorkflowInstance one) =>
        one.Status == WorkflowStatus.Finished || one.SubStatus == WorkflowSubStatus.Suspended;
}

internal sealed record WebhookNotice(string Event, string Run, string Workflow, string? Cluster, string Status, WebhookIncident? Incident,
    DateTimeOffset At, RunLinks Links)
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public string? HandledFailure { get; init; }

    public static WebhookNotice OfEnd(WorkflowInstance run, Incident? cause)
    {
        var status = RunLine.StatusOf(run);
        var notice = Of(run, status, cause is null ? null
            : new(cause.DisplayName, null, cause.Message, $"See what happened with: masterplan runs show {run.Id}"),
            run.FinishedAt!.Value);
        return notice with { HandledFailure = RunLine.HandledFailureOf(run) };
    }

    public static WebhookNotice OfIncident(WorkflowInstance run, WorkflowInstance instance, Incident incident) => Of(
        run,
        RunLine.Suspended,
        new(incident.DisplayName, RunDetail.Input(instance, "Node"), incident.Message, RemedyOf(run, incident)),
        incident.Timestamp);

    private static string RemedyOf(WorkflowInstance run, Incident incident)
    {
        var advice = RunRemedies.Of([incident], run.CorrelationId);
        var alternatives = IncidentRemedy.MaySkip(incident) ? "   (or skip, or cancel)" : "   (or cancel)";
        var others = IncidentRemedy.NeedsCancel([incident]) ? "" : alternatives;
        return $"{advice} {IncidentRemedy.Closing([incident], run.Id, hint => hint.Line)}{others}";
    }

    public string ToJson() => JsonSerializer.Serialize(this, Options);

    private static WebhookNotice Of(WorkflowInstance run, string happened, WebhookIncident? incident, DateTimeOffset at) =>
        new(happened, run.Id, run.DefinitionId, run.CorrelationId, happened, incident, at, RunLinks.Of(run.Id, run.CorrelationId));
}

internal sealed record WebhookIncident(string Step, string? Node, string Message, string Remedy);
