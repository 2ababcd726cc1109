using System.Net;
using System.Text.RegularExpressions;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Workflows;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Access;

/// <summary>Calls every route that may change something. A new route joins by itself, and is refused unless it is listed here.</summary>
public sealed class LimitedRoutesTests(TwoClusters fixture) : IClassFixture<TwoClusters>
{
    /// <summary>They take a body, but change no cluster and no run.</summary>
    private static readonly string[] Harmless =
    [
        "/login", "/logout", "/elsa/api/identity/", "/elsa/api/bookmarks/resume", "/elsa/hubs/", "/elsa/api/descriptors/",
        "/elsa/api/scripting/", "/elsa/api/activity-executions/report", "/elsa/api/bulk-actions/export/", "/api/workflows/export",
        "/elsa/api/workflow-definitions/{definitionId}/export", "/elsa/api/workflow-instances/{id}/journal",
        "/api/clusters/{name}/artifacts", "/metrics", "/account", "/api/users/{name}/own-password",
    ];

    private static readonly string[] Plans = ["/plan", "/apply-plan", "/dry-run"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("""{"role": "Operator", "clusters": ["staging"]}""")]
    [InlineData("""{"role": "Operator", "planOnly": true}""")]
    public async Task A_key_for_another_cluster_or_for_plans_changes_nothing(string request)
    {
        var (key, subject) = (await fixture.KeyAsync(request), await StageAsync());
        var runs = (await fixture.Runs.ListAsync(new(), Token)).TotalCount;
        var admitted = new List<string>();

        var calls = Calls(subject).Where(call => !request.Contains("planOnly") || !Plans.Any(call.Path.Contains)).ToList();
        foreach (var (method, path) in calls)
        {
            var reply = await CallAsync(method, path, subject, key);
            if (reply.Status != HttpStatusCode.Forbidden)
                admitted.Add($"{method} {path}: {reply.Status}");
        }

        string.Join('\n', admitted).ShouldBeEmpty();
        calls.Count.ShouldBeGreaterThan(200);
        (await fixture.Runs.ListAsync(new(), Token)).TotalCount.ShouldBe(runs);
        (await fixture.GetAsync($"/api/approvals/{subject.Approval}", key)).ShouldBe(HttpStatusCode.OK, "\"open\"");
    }

    [Fact]
    public async Task A_key_for_the_cluster_passes_the_same_routes()
    {
        var (key, subject) = (await fixture.KeyAsync("""{"role": "Operator", "clusters": ["prod"]}"""), await StageAsync());
        string[] paths =
        [
            $"/api/runs/{subject.Run}/pause", $"/runs/{subject.Run}/resume", "/api/schedules/nightly@prod/pause",
            "/api/clusters/prod/artifacts", $"/elsa/api/tasks/{subject.Task}/complete", "/elsa/api/events/go/trigger",
            $"/elsa/api/workflow-definitions/{subject.Workflow}/dispatch", $"/api/approvals/{subject.Approval}/reject",
            "/elsa/api/bulk-actions/cancel/workflow-instances",
        ];

        foreach (var path in paths)
            ((int)(await CallAsync(HttpMethod.Post, path, subject, key)).Status).ShouldBeLessThan(400, path);
    }

    private Task<Reply> CallAsync(HttpMethod method, string path, Subject subject, string key)
    {
        if (!path.StartsWith("/api") && !path.StartsWith("/elsa") && !path.StartsWith("/workflows"))
            return fixture.SendAsync(method, path, "name=prod&start=yes", key, "application/x-www-form-urlencoded");

        if (path.EndsWith("import-files"))
            return fixture.SendAsync(method, path, "", key, "multipart/form-data");

        var required = Operation.Find(path.Split('/')[^1])?.Inputs.Where(input => input.IsRequired) ?? [];
        var body = path.StartsWith("/workflows")
            ? $$"""{"cluster": "prod"{{string.Concat(required.Select(input => $", \"{input.Path}\": \"1\""))}} }"""
            : $$"""{"cluster": "prod", "input": {"Cluster": "prod"}, "count": 1, "ids": ["{{subject.Run}}"], "workflowInstanceId": "{{subject.Run}}"}""";
        return fixture.SendAsync(method, path, body, key);
    }

    private IEnumerable<(HttpMethod Method, string Path)> Calls(Subject subject) =>
        from route in fixture.Server.Endpoints.OfType<RouteEndpoint>()
        let pattern = "/" + route.RoutePattern.RawText!.Trim('/')
        from method in route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["POST"]
        where method is not ("GET" or "HEAD") && !Harmless.Any(pattern.StartsWith) && pattern != "/elsa/api/workflow-instances"
        from path in PathsOf(pattern, subject)
        select (new HttpMethod(method), path);

    private IEnumerable<string> PathsOf(string pattern, Subject subject)
    {
        var workflows = fixture.Server.Services.GetRequiredService<Release>().Workflows.Select(workflow => workflow.Id);
        IEnumerable<string> values = pattern switch
        {
            "/workflows/{**path}" => Operation.Ids,
            _ when pattern.EndsWith("{definitionId}/dispatch") => [subject.Workflow, .. workflows],
            _ when pattern.Contains("{definitionId}") => [subject.Workflow, "cluster-restore"],
            _ when pattern.Contains("/schedules/") => ["nightly@prod", "cluster-backup"],
            _ when pattern.Contains("/approvals/") => [subject.Approval],
            _ when pattern.Contains("/tasks/") => [subject.Task],
            _ when pattern.Contains("/clusters/") => ["prod"],
            _ => [subject.Run],
        };
        return values.Select(value => Regex.Replace(pattern, "{[^}]*}", part => part.Value.StartsWith("{version") ? "1" : value)).Distinct();
    }

    /// <summary>Two runs of 'prod': one waits for a task, the other for an approval.</summary>
    private async Task<Subject> StageAsync()
    {
        const string Input = """{"Cluster": "prod"}""";
        var admin = await fixture.Server.TokenAsync(AccessRole.Admin);
        var workflow = await fixture.PublishAsync(
            Activity("Elsa.RunTask", "task", ("taskName", Literal("task"))), Activity("Elsa.Event", "wait", ("eventName", Literal("never"))));
        var run = await fixture.StartAsync(workflow, admin, Input);
        var approval = await fixture.ApprovalOfAsync(await fixture.StartAsync(await fixture.PublishAsync(TwoClusters.Ask()), admin, Input));
        await TwoClusters.UntilAsync(async () => (await fixture.Runs.BookmarksAsync(run)).Count > 0);
        return new(workflow, run, (await fixture.Runs.BookmarksAsync(run))[0].Id, approval);
    }

    private sealed record Subject(string Workflow, string Run, string Task, string Approval);
}
