using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Runbooks;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Rules;

/// <summary>No way to delete or retract a workflow takes one that something still starts.</summary>
public sealed class WorkflowInUseTests
{
    private const string Other = """{"definitionId": "other", "name": "other", "root": {"id": "End", "type": "Elsa.End"}}""";

    [Theory]
    [Trait("Length", "long")]
    [InlineData("hooks: [{name: evening, before: mine}]", "hook 'evening'")]
    [InlineData("hooks: [{name: evening, after: mine}]", "hook 'evening'")]
    [InlineData("triggers: [{name: evening, workflow: mine, cron: '0 20 * * *'}]", "trigger 'evening'")]
    [InlineData("triggers: [{name: evening, workflow: mine, finding: pressure}]", "trigger 'evening'")]
    public async Task Each_deletion_names_the_user_in_the_spec(string field, string user)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await Runbook.PublishAsync(stage, Runbook.Step("Elsa.End"));
        (await stage.ApplyAsync(workers: 1, field)).ShouldSucceed();
        var folder = Directory.CreateDirectory($"{stage.Write("")}.folder").FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "other.json"), Other, Desk.Token);

        (await stage.RefuseAsync($"workflows apply {folder} --prune --overwrite")).ShouldContain(user);

        var remote = await stage.ServeAsync(Desk.Token, role: "admin");
        using var http = stage.Http(new($"{remote.Address.TrimEnd('/')}/elsa/api/"));
        http.DefaultRequestHeaders.Authorization = new("ApiKey", remote.Key);
        var version = $"{(await http.GetFromJsonAsync<JsonObject>("workflow-definitions/by-definition-id/mine", Desk.Token))!["id"]}";
        string[] names = ["mine"];
        (HttpMethod Method, string Path, object Body)[] deletions =
        [
            (HttpMethod.Delete, "workflow-definitions/mine", new { }),
            (HttpMethod.Delete, $"workflow-definition-versions/{version}", new { }),
            (HttpMethod.Delete, "workflow-definitions/mine/version/1", new { }),
            (HttpMethod.Post, "workflow-definitions/mine/retract", new { }),
            (HttpMethod.Post, "bulk-actions/retract/workflow-definitions/by-definition-ids", new { definitionIds = names }),
            (HttpMethod.Post, "bulk-actions/delete/workflow-definitions/by-definition-id", new { definitionIds = names }),
            (HttpMethod.Post, "bulk-actions/delete/workflow-definitions/by-id", new { ids = new[] { version } }),
        ];
        foreach (var (method, path, body) in deletions)
        {
            using var request = new HttpRequestMessage(method, path) { Content = JsonContent.Create(body) };
            using var answer = await http.SendAsync(request, Desk.Token);
            answer.StatusCode.ShouldBe(HttpStatusCode.Conflict, path);
            Regex.Unescape(await answer.Content.ReadAsStringAsync(Desk.Token)).ShouldContain(user);
        }
    }
}
