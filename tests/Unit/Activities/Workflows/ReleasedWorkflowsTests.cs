using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Tests.Workflows;

/// <summary>Users keep edited copies of these workflows, and runs stay pinned to them.</summary>
public sealed class ReleasedWorkflowsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static TheoryData<string> Folders =>
    [
        .. Directory.GetDirectories(Repository.PathOf("tests", "Released", "Workflows"))
            .Select(folder => Path.GetRelativePath(Repository.Root, folder)),
        "workflows",
    ];

    [Theory]
    [MemberData(nameof(Folders))]
    public async Task Every_workflow_is_published_and_none_of_its_inputs_and_outputs_is_ignored(string folder)
    {
        await using var host = await TestHost.StartAsync();
        var definitions = host.Services.GetRequiredService<IWorkflowDefinitions>();
        var registry = host.Services.GetRequiredService<IActivityRegistry>();
        var files = Directory.GetFiles(Repository.PathOf(folder), "*.json", SearchOption.AllDirectories);
        files.Length.ShouldBeGreaterThanOrEqualTo(18);
        foreach (var file in files)
        {
            var published = await definitions.ImportAsync(await File.ReadAllTextAsync(file, Token), Token);
            definitions.Warnings(published.Document).ShouldBeEmpty(file);
            definitions.Verdicts(published.Document).SelectMany(step => step.Stopping).ShouldBeEmpty(file);
            foreach (var (type, output) in BoundOutputs(published.Document))
                registry.Find(type)!.Outputs.Select(known => known.JsonName).ShouldContain(output, file);
        }
    }

    [Fact]
    public async Task Retired_activities_and_inputs_are_hidden()
    {
        await using var host = await TestHost.StartAsync();
        var ours = host.Services.GetRequiredService<IActivityRegistry>().Descriptors.Where(one => one.Namespace == "Masterplan").ToList();
        var inputs = ours.SelectMany(one => one.Inputs.Where(input => !input.IsBrowsable).Select(input => $"{one.Name}.{input.Name}"));

        string[] ofLoop = ["OperationFrame", "ConfirmLosses", "NodeTurn", "BeginNodeTurn", "WaitForNodeReturn", "WaitForWorkloads"];
        string[] ofHooks = ["RunHooksBefore", "RunHooksAfter", "RunJoinHooks", "RunDetachedHooks"];
        ours.Where(one => !one.IsBrowsable).Select(one => one.Name).ShouldBe(["PrepareNode", "StopControlPlane", .. ofLoop, .. ofHooks], ignoreOrder: true);
        inputs.ShouldBe(["LowerWorkers.Workers", "RestartAgents.Node", "RestoreEtcd.Node", "StageEtcdRestore.Node"], ignoreOrder: true);
    }

    [Fact]
    public async Task A_retired_total_of_workers_lowers_the_spec_and_twice_is_once()
    {
        await using var host = await TestHost.StartAsync();
        await host.Registry.AcceptAsync("demo", "workers: {count: 4}\n", Token);
        for (var time = 0; time < 2; time++)
        {
            var run = await host.RunAsync("Masterplan.LowerWorkers", ("cluster", "demo"), ("workers", "1"));
            (await host.EndAsync(run)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
            (await host.Registry.PlanAsync("demo", Token)).Workers.Count.ShouldBe(1);
        }
    }

    [Theory]
    [InlineData("Masterplan.RestoreEtcd")]
    [InlineData("Masterplan.RestartAgents")]
    public async Task An_empty_retired_node_does_not_mean_all_nodes(string type)
    {
        await using var host = await TestHost.StartAsync();
        await host.LaunchMastersAsync();
        var run = await host.RunAsync(type, ("cluster", "demo"), ("node", ""));
        await host.EndAsync(run);
        (await host.Instances.IncidentsAsync(run, cancellationToken: Token)).ShouldHaveSingleItem().Message.ShouldContain("Node ''");
    }

    private static IEnumerable<(string Type, string Output)> BoundOutputs(JsonNode? node) => node switch
    {
        JsonArray items => items.SelectMany(BoundOutputs),
        JsonObject json => json.SelectMany(member => member.Value is JsonObject value && value.ContainsKey("memoryReference")
            ? [($"{json["type"]}", member.Key)]
            : BoundOutputs(member.Value)),
        _ => [],
    };
}
