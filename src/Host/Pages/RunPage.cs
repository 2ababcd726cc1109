namespace Masterplan.Host.Pages;

internal sealed class RunPage(IWorkflowInstances instances, IRunHistory history, ChangeLog changes, RunClouds clouds, TimeProvider clock)
{
    public async Task<LivePage?> FindAsync(string id, bool mayAct, CancellationToken cancellationToken) =>
        await instances.FindAsync(id, cancellationToken) is { } run
            ? new LivePage($"{run.DefinitionId} {RunLine.ClusterOf(run)}", token => RenderAsync(id, mayAct, token),
                happened => happened.RootInstanceId == run.RootInstanceId
                    || happened.DefinitionId == RunWebhooks.DefinitionId && happened.CorrelationId == run.Id)
            : null;

    public static bool MayAct(HttpContext context) => context.User.IsAtLeast(AccessRole.Operator);

    private async Task<IReadOnlyList<PageSection>> RenderAsync(string id, bool mayAct, CancellationToken cancellationToken)
    {
        var detail = await RunDetail.ReadAsync(history, changes, id, cancellationToken);
        var done = detail.Steps.Count(step => step.Status == "completed");
        return
        [
            PageSection.Announcement($"{detail.Run.Definition} {detail.Run.Status}, {Words.Count(done, "step", "steps")} "
                + $"done{(detail.Open.Any() ? $", {Words.Count(detail.Open.Count(), "open incident", "open incidents")}" : "")}"),
            new("head", Head(await clouds.CompleteAsync(detail.Run, cancellationToken), done, detail.Changes.Count)),
            new("blocked", Blocked(detail)),
            new("missed", detail.Missed is null ? Html.Empty : Html.Of($"<p class=\"error\">{detail.Missed}</p>")),
            new("warnings", Html.Each(detail.Warnings, warning => Html.Of($"<p class=\"notice\">{warning}</p>"))),
            new("actions", mayAct ? Html.Each(RunAction.All.Where(action => action.IsOffered(detail.Run)), action => Button(action, id))
                : Html.Empty),
            new("incidents", Incidents(detail)),
            new("webhook",
                Webhook((await instances.ListAsync(new() { DefinitionId = RunWebhooks.DefinitionId, CorrelationId = id, Ascending = true },
                    cancellationToken)).Items)),
            new("timeline", Html.Of($"<h2>Steps</h2>{RunTimeline.Draw(detail, clock.GetUtcNow())}")),
        ];
    }

    private static Html Blocked(RunDetail detail) => detail.Blocked is null ? Html.Empty : Html.Of($"""
        <p class="error">{detail.Blocked}</p>
        <p>Cancel the run, which releases its locks and cordons, and start it again.</p>
        """);

    private static Html Head(RunLine run, int done, int changed) => Html.Of($"""
        <h1>{run.Definition} {(run.Cluster is { } cluster ? Html.Of($"<span class=\"quiet\">of</span> {cluster}") : Html.Empty)}</h1>
        <p>{Words.RunState(run)} <span class="quiet">started
        {Words.Time(run.StartedAt)}{(run.FinishedAt is { } finished ? Html.Of($", took {Words.Took(finished - run.StartedAt)}")
            : Html.Empty)}; {Words.Count(done, "step", "steps")} done, {Words.Count(changed, "change", "changes")} made</span></p>
        <p class="quiet">Run <code>{run.Id}</code>{CloudName.Suffix(run.Cloud)} ·
        <a href="/studio/workflows/instances/{run.Id}/view">Follow it in Studio</a></p>
        """);

    /// <summary>Asks twice before an action that cannot be undone.</summary>
    public static Html Button(RunAction action, string id)
    {
        var form = Html.Of($"""
            <form method="post" action="/runs/{id}/{action.Name}">
            <button aria-describedby="about-{action.Name}-{id}">{action.Label}</button>
            <span id="about-{action.Name}-{id}" class="quiet">{action.Summary}</span></form>
            """);
        return action.Name is "skip" or "cancel"
            ? Html.Of($"<details id=\"ask-{action.Name}-{id}\" class=\"ask\"><summary>{action.Label} …</summary>{form}</details>") : form;
    }

    private static Html Webhook(IReadOnlyList<WorkflowInstance> notices) => notices.Count == 0 ? Html.Empty : Html.Of($"""
        <h2>Webhook</h2>
        <ul>{Html.Each(notices, one =>
            Html.Of($"<li><a href=\"/runs/{one.Id}\">{one.Name
                ?? "notifying"}</a> {Outcome(one)} <span class=\"quiet\">{Words.Time(one.CreatedAt)}</span></li>"))}</ul>
        """);

    private static Html Outcome(WorkflowInstance one) => one.SubStatus switch
    {
        WorkflowSubStatus.Finished => Words.State("good", "notified"),
        WorkflowSubStatus.Cancelled => Words.State("idle", "cancelled"),
        _ => one.IncidentCount > 0 ? Words.State("bad", "not notified") : Words.State("busy", "notifying"),
    };

    private static Html Remedy(RunDetail detail, Incident incident) => incident.ResolvedAt is null && detail.Blocked is null
        ? Html.Of($"<p>{IncidentRemedy.Of(incident, detail.Run.Cluster)}</p>")
        : Html.Empty;

    private static Html Incidents(RunDetail detail) => !detail.Incidents.Any() ? Html.Empty : Html.Of($"""
        <h2>Incidents</h2>
        <ul class="incidents">{Html.Each(detail.Incidents.Reverse(), incident => Html.Of($"""
        <li class="{(incident.ResolvedAt is null ? "open" : "")}"><strong>{incident.DisplayName}</strong>
        {(incident.ResolvedAt is null ? Words.State("bad", "open")
            : Words.State("idle", incident.Resolution?.ToLowerInvariant() ?? "resolved"))}
        <p>{incident.Message}</p>{Remedy(detail, incident)}<span class="quiet">{Words.Time(incident.Timestamp)}</span></li>
        """))}</ul>
        """);
}
