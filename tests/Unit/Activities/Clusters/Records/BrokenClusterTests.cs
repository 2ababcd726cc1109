using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Cleanup;
using Masterplan.Activities.Upgrades;
using Masterplan.Runtime.Authoring;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Tests.Clusters.Records;

public sealed class BrokenClusterTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("Masterplan.FindDueBackups", """["demo"]""")]
    [InlineData("Masterplan.FindEndingCertificates", "[]")]
    [InlineData("Masterplan.FindOpenWindows", "[]")]
    public async Task A_schedule_skips_broken_clusters_and_serves_the_others(string activity, string found)
    {
        await using var host = await StartAsync();
        var run = await host.RunAsync(activity);
        (await host.EndAsync(run)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        var step = (await host.Instances.ExecutionsAsync(run, cancellationToken: Token)).Single(step => step.ActivityId == "Step");
        JsonNode.Parse(step.Outputs!)!["Clusters"]!.ToJsonString().ShouldBe(found);
    }

    [Fact]
    public async Task The_cleanup_of_a_run_is_not_stopped_by_clusters_that_it_never_changed()
    {
        await using var host = await StartAsync();
        await Should.NotThrowAsync(() => host.Services.GetRequiredService<RunCleanup>().CleanAsync("run", Token));
    }

    [Fact]
    public async Task A_run_whose_input_has_a_spec_that_is_no_longer_accepted_continues()
    {
        const string Spec = "kubernetes: {version: v1.30.1}";
        await using var host = await StartAsync();
        await host.Registry.AcceptAsync("demo", Spec, Token);
        await host.Registry.SetVersionAsync("demo", KubernetesVersion.Parse("v1.30.1"), Author.Unknown, Token);
        var run = await host.RunAsync("Masterplan.PlanCluster", ("cluster", "demo"), ("spec", Spec));
        (await host.EndAsync(run)).SubStatus.ShouldBe(WorkflowSubStatus.Finished);
    }

    [Fact]
    public async Task A_cluster_with_the_name_of_a_deleted_one_gets_the_defaults_of_today()
    {
        await using var host = await StartAsync();
        await host.Registry.AcceptAsync("demo", "etcd: {version: v3.6.1}", Token);
        (await host.Registry.PlanAsync("demo", Token)).Spec.Etcd.Version.ShouldBe("v3.6.1");
        await host.Registry.ForgetAsync("demo", Token);
        await host.Registry.AcceptAsync("demo", "", Token);
        (await host.Registry.PlanAsync("demo", Token)).Spec.Etcd.Version.ShouldBe(Pins.Etcd);
    }

    [Theory]
    [InlineData("v1.32.1", "v1.33.1", true)]
    [InlineData("v1.32.1", "v1.34.1", false)]
    [InlineData("v1.38.1", "v1.39.0", false)]
    public void A_cluster_that_is_far_behind_may_pass_through_dropped_versions(string current, string target, bool isAllowed) =>
        UpgradeRules.Check(KubernetesVersion.Parse(current), target, new Dictionary<string, KubernetesVersion>())
            .Any().ShouldBe(!isAllowed);

    private static async Task<TestHost> StartAsync()
    {
        var host = await TestHost.StartAsync();
        await host.Registry.AcceptAsync("demo", "masters: {count: 1}", Token);
        await host.Registry.RememberAsync("demo", "demo-master-1", row => row.ConfiguredAt = host.Clock.GetUtcNow(), Token);
        await using var database = await host.Services.GetRequiredService<IDbContextFactory<ClusterDatabase>>().CreateDbContextAsync(Token);
        foreach (var (name, yaml) in new[] { ("a-text", "masters: ["), ("a-zone", "maintenance: {timeZone: Moon/Base}") })
            database.Clusters.Add(new() { Name = name, SpecYaml = yaml, Version = "v1.36.8", CreatedAt = default });
        await database.SaveChangesAsync(Token);
        return host;
    }
}
