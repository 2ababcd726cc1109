using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;

namespace Masterplan.Host.Tests.Server.Elsa;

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

    [Fact]
    public async Task Subgraph_contains_the_version_of_the_child_that_runs()
    {
        await PublishAsync("Child", "Elsa.Start");
        var parent = await PublishAsync("Parent", "Child");
        await PublishAsync("Child", "Elsa.End");
        parent["root"]!["activities"]![0]!["root"].ShouldBeNull();

        var subgraph = await SendAsync(HttpMethod.Get, $"/subgraph/{parent["id"]}?parentNodeId=Workflow1:chart:step");
        var step = subgraph["activity"]!["root"]!["root"]!["activities"]![0]!;
        ((string?)step["type"], (string?)step["nodeId"]).ShouldBe(("Elsa.Start", "Workflow1:chart:step:Workflow1:chart:step"));
    }

    [Fact]
    public async Task Path_to_a_step_of_a_grandchild_has_one_segment_for_each_embedded_workflow()
    {
        const string Step = "Workflow1:chart:step";
        await PublishAsync("Leaf", "Elsa.Start");
        await PublishAsync("Branch", "Leaf");
        var tree = await PublishAsync("Tree", "Branch");

        var path = await SendAsync(HttpMethod.Get, $"/subgraph/segments/{tree["id"]}?childNodeId={Step}:{Step}:{Step}");
        path["pathSegments"]!.AsArray().Select(segment => $"{segment!["activityType"]}.{segment["portName"]}")
            .ShouldBe(["Branch.Root", "Leaf.Root"]);
        ((string?)path["container"]!["nodeId"]).ShouldBe($"{Step}:{Step}");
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
