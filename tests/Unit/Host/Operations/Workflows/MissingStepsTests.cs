using System.Text.Json.Nodes;
using Masterplan.Activities.Safeguards.Prerequisites;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Operations.Workflows;

public sealed class MissingStepsTests
{
    /// <summary>Steps follow each other. Those after a slash are the body of a loop over new nodes.</summary>
    [Theory]
    [InlineData("RestoreEtcd", "Stage etcd restore")]
    [InlineData("RestoreEtcd StageEtcdRestore", "Stage etcd restore")]
    [InlineData("StageEtcdRestore BackupEtcd RestoreEtcd", "")]
    [InlineData("Call RestoreEtcd", "")]
    [InlineData("PushManifest,node=w5,manifest=kube-proxy", "")]
    [InlineData("LaunchCoreOsNode,node=w5 IssueCertificate,node=w5 PushManifest,node=w5,manifest=kube-proxy", "Configure node")]
    [InlineData("LaunchCoreOsNode,node=w5 DrainAndUpgradeNode,node=w5", "Configure node")]
    [InlineData("LaunchCoreOsNode,node=w5 DrainAndUpgradeNode,node=w1", "")]
    [InlineData("LaunchCoreOsNode,node=w5 ConfigureNode,node=w5 PushManifest,node=w5,manifest=kube-proxy", "")]
    [InlineData("PlanCluster / ConfigureNode", "Launch node")]
    [InlineData("PlanCluster / IssueCertificate LaunchCoreOsNode", "Launch node")]
    [InlineData("PlanCluster / LaunchCoreOsNode PushManifest,manifest=kube-proxy", "Configure node")]
    [InlineData("PlanCluster / LaunchCoreOsNode PushManifest,manifest=coredns", "")]
    [InlineData("PlanCluster / LaunchCoreOsNode ConfigureNode", "")]
    public void Publishing_names_the_step_that_the_drawing_lacks(string drawing, string missing)
    {
        var parts = drawing.Split(" / ");
        var root = Sequence("Steps", parts[0]);
        if (parts is [_, var body])
        {
            var loop = Step("ForEachNode,newNodes=true", "Loop");
            loop["body"] = Sequence("Body", body);
            root["activities"]!.AsArray().Add(loop);
        }

        var advice = MissingSteps.Faults(new(new() { ["root"] = root })).Select(fault => fault.Reason.Split(". ")[^1]);

        advice.ShouldBe(missing.Length == 0 ? [] : [$"Put '{missing}' before this step."]);
    }

    [Theory]
    [InlineData("workflows")]
    [InlineData("runbooks")]
    [InlineData("tests/Released/Workflows")]
    public void No_shipped_or_released_workflow_lacks_a_step(string folder)
    {
        var files = Directory.GetFiles(Repository.PathOf(folder), "*.json", SearchOption.AllDirectories);

        var drawings = files.Select(file => new WorkflowDrawing(JsonNode.Parse(File.ReadAllText(file))!.AsObject())).ToList();

        drawings.SelectMany(MissingSteps.Faults).ShouldBeEmpty();
        drawings.SelectMany(MissingSteps.Warnings).ShouldBeEmpty();
    }

    [Fact]
    public void Each_need_is_either_required_or_provided() =>
        Prerequisites.Required.Keys.Concat(Prerequisites.Provided.Keys).ShouldBe(Enum.GetValues<Need>(), ignoreOrder: true);

    private static JsonObject Sequence(string id, string steps) => new()
    {
        ["id"] = id,
        ["type"] = "Elsa.Sequence",
        ["activities"] = new JsonArray([.. steps.Split(' ').Select((step, number) => Step(step, $"{id}{number}"))]),
    };

    private static JsonObject Step(string text, string id)
    {
        if (text == "Call")
            return new() { ["id"] = id, ["type"] = "Elsa.ExecuteWorkflow", ["workflowDefinitionId"] = Literal("other") };

        var words = text.Split(',');
        var step = new JsonObject { ["id"] = id, ["type"] = $"Masterplan.{words[0]}" };
        foreach (var input in words[1..].Select(word => word.Split('=')))
            step[input[0]] = Literal(input[1]);
        return step;
    }

    private static JsonObject Literal(string value) => new() { ["expression"] = new JsonObject { ["type"] = "Literal", ["value"] = value } };
}
