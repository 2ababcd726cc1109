using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

[Trait("Length", "long")]
public sealed class CalledWorkflowTests
{
    [Theory]
    [InlineData("Run")]
    [InlineData("Other")]
    public async Task Reboot_in_a_called_workflow_drains_the_node_of_the_turn_again(string input)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var reboot = Step("RebootNode", new { cluster = "demo", node = "demo-worker-1", force = true });
        await ImportAsync(stage, $$"""
            {"definitionId": "child", "inputs": [{"name": "{{input}}", "type": "String"}],
             "root": {"id": "All", "type": "Elsa.Sequence", "activities": [{{Step("Elsa.Delay", new { timeSpan = "00:05:00" })}}, {{reboot}}]} }
            """);
        var call = Step("Elsa.DispatchWorkflow", new { workflowDefinitionId = "child", waitForCompletion = true });
        await PublishAsync(stage, Step("ForEachNode", new { names = "demo-worker-1" }, call));

        using var run = stage.Start(Run);
        await run.NextAsync(line => line["activity"] == $"{call["id"]}");
        await stage.KubectlSucceedsAsync("uncordon demo-worker-1");
        await stage.KubectlSucceedsAsync("""run late --image web:1 --overrides {"spec":{"nodeName":"demo-worker-1"}}""");

        (await run.EndAsync()).ShouldSucceed();
        (await stage.KubectlAsync("get", "pods")).Output.ShouldNotContain("late");
        (await stage.KubectlAsync("get", "nodes")).Output.ShouldNotContain("SchedulingDisabled");
    }
}
