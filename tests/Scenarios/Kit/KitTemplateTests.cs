using System.Text.Json;
using Masterplan.Operations.Plans;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;
using Masterplan.Simulator.Checks;

namespace Masterplan.Scenarios.Kit;

/// <summary>The three templates that are drawn with the six activities.</summary>
public sealed class KitTemplateTests
{
    private const string Bare = "addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}";
    private static readonly string[] Templates = ["build-small-cluster", "add-one-worker", "upgrade-node-by-node"];
    private static readonly string[] Grow = ["run", "Add one worker", "demo"];

    [Fact]
    public async Task They_build_grow_and_upgrade_an_ordinary_cluster()
    {
        await using var stage = new Stage();
        await PublishAsync(stage);

        await RunAsPlannedAsync(stage, Build($"{{masters: {{count: 1}}, workers: {{count: 1}}, {Bare}}}"));
        await RunAsPlannedAsync(stage, Grow);
        await RunAsPlannedAsync(stage, Upgrade("v1.37.1"));

        await ShouldBeOrdinaryAsync(stage, "v1.37.1", nodes: 3);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("")]
    [InlineData("{workers: {count: 2}, network: {plugin: cilium, encryption: none}}")]
    [InlineData("{masters: {count: 1}, workers: {count: 8, labels: {team: shop}}, addOns: {ingress: traefik, ingressElasticIp: true, volumes: true}}")]
    public async Task The_shipped_operations_accept_their_cluster(string spec)
    {
        await using var stage = new Stage();
        await PublishAsync(stage);

        await RunAsPlannedAsync(stage, Build(spec));
        await stage.ShouldHaveNothingToDoAsync();
        await RunAsPlannedAsync(stage, Grow);
        await stage.ShouldHaveNothingToDoAsync();
        await RunAsPlannedAsync(stage, Upgrade("v1.37.1"));

        await stage.SucceedAsync("rollback demo --yes");
        await stage.SucceedAsync("worker-replace demo demo-worker-1 --yes");
        await stage.ShouldBeAsPlannedAsync();
        await stage.SucceedAsync("teardown demo --yes");
        await stage.ShouldBeEmptyAsync();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task They_resume_after_crashes(int seed)
    {
        await using var stage = new Stage();
        await PublishAsync(stage);
        var random = new Random(seed);

        foreach (var command in new[] { Build($"{{workers: {{count: 1}}, {Bare}}}"), Grow, Upgrade("v1.37.1") })
            await RunWithCrashesAsync(stage, command, random);

        await ShouldBeOrdinaryAsync(stage, "v1.37.1", nodes: 5);
    }

    internal static string[] Build(string spec) => ["run", "Build a small cluster", "demo", "--input", $"Spec={spec}"];

    internal static string[] Upgrade(string version) => ["run", "Upgrade node by node", "demo", "--input", $"Version={version}"];

    internal static async Task PublishAsync(Stage stage)
    {
        foreach (var template in Templates)
            (await stage.RunAsync("workflows", "new", template, $"{stage.Data}-files")).ShouldSucceed();
        (await stage.RunAsync("workflows", "apply", $"{stage.Data}-files")).ShouldSucceed().Errors.ShouldBeEmpty();
    }

    private static async Task RunAsPlannedAsync(Stage stage, string[] command)
    {
        var planned = (await stage.RunAsync([.. command, "--dry-run"])).ShouldSucceed();
        var plan = planned.Summary.Json.Deserialize<RunPreview>(JsonSerializerOptions.Web)!;
        var run = (await stage.RunAsync(command)).ShouldSucceed();

        var differences = PlanComparison.Differences(plan, await stage.ChangesAsync(run.Run));
        string.Join('\n', [.. plan.NotPreviewed, .. plan.Obstacles, .. plan.Unreached, .. differences]).ShouldBeEmpty(command[1]);
    }

    /// <summary>Kills the command after a random number of checkpoints, again and again, until it ends by itself.</summary>
    private static async Task RunWithCrashesAsync(Stage stage, string[] command, Random random)
    {
        for (var crashes = 0; ; crashes++)
        {
            using var running = stage.Start(command);
            var left = random.Next(3, 20);
            var last = await running.NextAsync(line => line.IsCheckpoint && --left == 0);
            var ended = last is null ? await running.EndAsync() : await running.KillAsync();
            var listed = await stage.RunAsync("runs", "--search", ended.Lines[0]["run"]);
            if (listed.Lines[0]["status"] == "succeeded")
            {
                crashes.ShouldBePositive();
                return;
            }

            last.ShouldNotBeNull(ended.ToString());
        }
    }

    private static async Task ShouldBeOrdinaryAsync(Stage stage, string version, int nodes)
    {
        var status = (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary;
        (status["health"], status["version"], status.Json.GetProperty("nodes").GetArrayLength()).ShouldBe(("healthy", version, nodes));
        await stage.ShouldBeAsPlannedAsync();
        await stage.ShouldHaveNothingToDoAsync();
    }
}
