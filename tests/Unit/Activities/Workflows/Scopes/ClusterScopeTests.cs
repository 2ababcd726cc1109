using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Tests.Workflows.Scopes;

public sealed class ClusterScopeTests
{
    private const string Lock = """
        { "id": "Plan", "type": "Masterplan.PlanCluster",
          "spec": { "expression": { "type": "Literal", "value": "{}" } } },
        { "id": "Lock", "type": "Masterplan.AcquireDisruptionLock", "purpose": { "expression": { "type": "Literal", "value": "a test" } } }
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("({})", "demo", true)]
    [InlineData("({ Cluster: 'demo' })", "demo", false)]
    [InlineData("({ Cluster: 'other' })", "other", false)]
    public async Task A_grandchild_locks_for_the_first_run_unless_a_step_names_its_cluster(string input, string cluster, bool isPart)
    {
        await using var host = await TestHost.StartAsync();
        await ImportAsync(host, "grandchild", Lock);
        await ImportAsync(host, "child", Execute("grandchild", "({})"));

        var run = await RunAsync(host, Execute("child", input));

        var holding = await host.Services.GetRequiredService<DisruptionLock>().FindAsync(cluster, Token);
        (holding.ShouldNotBeNull().Owner == run).ShouldBe(isPart);
    }

    [Fact]
    public async Task A_child_without_the_input_Run_inherits_nothing()
    {
        await using var host = await TestHost.StartAsync();
        await ImportAsync(host, "child", Lock, input: "Node");

        await RunAsync(host, Execute("child", "({})"));

        (await host.Registry.ListAsync(Token)).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("Literal", "", 1)]
    [InlineData("JavaScript", "''", 0)]
    public async Task Only_a_blank_field_means_the_cluster_of_the_workflow(string type, string value, int clusters)
    {
        await using var host = await TestHost.StartAsync();

        await RunAsync(host, $$"""
            { "id": "Plan", "type": "Masterplan.PlanCluster",
              "spec": { "expression": { "type": "Literal", "value": "{}" } },
              "cluster": { "expression": { "type": "{{type}}", "value": "{{value}}" } } }
            """);

        (await host.Registry.ListAsync(Token)).Count.ShouldBe(clusters);
    }

    private static string Execute(string child, string input) => $$"""
        {
          "id": "Execute", "type": "Elsa.ExecuteWorkflow",
          "workflowDefinitionId": { "expression": { "type": "Literal", "value": "{{child}}" } },
          "waitForCompletion": { "expression": { "type": "Literal", "value": true } },
          "input": { "expression": { "type": "JavaScript", "value": "{{input}}" } }
        }
        """;

    private static async Task ImportAsync(TestHost host, string id, string steps, string input = "Run") =>
        await host.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync($$"""
            {
              "id": "{{id}}-1", "definitionId": "{{id}}", "name": "{{id}}",
              "inputs": [{ "name": "Cluster", "type": "String" }, { "name": "{{input}}", "type": "String" }],
              "root": { "id": "Steps", "type": "Elsa.Sequence", "activities": [{{steps}}] }
            }
            """, Token);

    private static async Task<string> RunAsync(TestHost host, string steps)
    {
        await ImportAsync(host, "parent", steps);
        var request = new StartRequest("parent") { Input = new Dictionary<string, object?> { ["Cluster"] = "demo" } };
        return (await host.EndAsync(await host.Runtime.StartAsync(request, Token))).Id;
    }
}
