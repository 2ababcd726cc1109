using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Scenarios.Simulation;

/// <summary>These operations change all workers, and the promise "requests" holds meanwhile.</summary>
public sealed class RequestsTests
{
    [Fact]
    [Trait("Needs", "time")]
    public Task Replacement_of_a_master_refuses_no_request() =>
        Script.Of(masters: 3, "master-replace", moreSpec: "").ShouldReachAsync("master-replace has succeeded");

    [Theory]
    [Trait("Length", "long")]
    [InlineData(6, "master-replace", "master-replace")]
    [InlineData(6, "master-remove", "master-remove")]
    [InlineData(7, "master-remove", "master-remove")]
    [InlineData(7, "renew", "certificate-renewal")]
    [InlineData(7, "restore", "cluster-restore")]
    public Task Change_of_all_workers_leaves_no_gap(int settingsVersion, string episode, string workflow)
    {
        var history = Script.Of(masters: 3, $"backup; {episode}", $"settingsVersion: {settingsVersion}");
        var addOns = history.Spec.AddOns with { Ingress = IngressRules.Traefik };
        history = history with { Spec = history.Spec with { AddOns = addOns } };
        return history.ShouldReachAsync($"{workflow} has succeeded");
    }

    [Fact]
    [Trait("Length", "long")]
    public Task Recovery_from_the_loss_of_all_masters_keeps_the_pod_network_running() =>
        Script.Of(masters: 1, "backup; masters-lost").ShouldReachAsync("cluster-recovery has succeeded");
}
