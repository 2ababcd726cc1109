using System.Text.Json.Nodes;
using Masterplan.Host.Access;
using Masterplan.Host.Tests.Web;

namespace Masterplan.Host.Tests.Elsa;

public sealed class EmbeddedWorkflowsTests(SharedServer shared) : IClassFixture<SharedServer>
{
    [Fact]
    public async Task Child_without_a_version_gets_the_published_one()
    {
        await PublishAsync("Twice", "Elsa.Start");
        await PublishAsync("Twice", "Elsa.End");
        var parent = await PublishAsync("Newcomer", "Twice");
        ((int)parent["root"]!["activities"]![0]!["version"]!).ShouldBe(2);
    }

    /// <summary>Publishes a flowchart 'chart' with one activity 'step' of this type.</summary>
    private async Task<JsonNode> PublishAsync(string name, string type) => (await SendAsync(HttpMethod.Post, "", $$"""
        {
          "publish": true,
          "model": {
            "definitionId": "{{name}}", "name": "{{name}}", "options": { "usableAsActivity": true },
            "root": { "id": "chart", "type": "Elsa.Flowchart", "activities": [{ "id": "step", "type": "{{type}}" }] }
          }
        }
        """))["workflowDefinition"]!;

    private async Task<JsonNode> SendAsync(HttpMethod method, string path, string? body = null)
    {
        var token = await shared.Server.TokenAsync(AccessRole.Admin);
        using var answer = await shared.Server.SendAsync(method, $"/elsa/api/workflow-definitions{path}", body, token);
        var text = await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        answer.IsSuccessStatusCode.ShouldBeTrue(text);
        return JsonNode.Parse(text)!;
    }
}
