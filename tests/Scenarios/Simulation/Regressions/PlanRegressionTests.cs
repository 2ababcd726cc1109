namespace Masterplan.Scenarios.Simulation.Regressions;

/// <summary>The plans of dry runs.</summary>
public sealed class PlanRegressionTests
{
    private const string Surge = "maintenance: {maxSurge: 1}";

    [Fact]
    [Trait("Length", "long")]
    public Task The_plan_of_a_recovery_says_that_a_stopped_master_may_be_replaced() => Script
        .Of(masters: 1, "backup; masters-lost portal-stop-master@before")
        .ShouldReachAsync("in the portal | 1 of 1 masters dies | cluster-recovery has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_plan_announces_the_spare_workers_that_a_later_quota_allows() => Script
        .Of(masters: 1, "soak quota@before", Surge)
        .ShouldReachAsync("The fault 'quota' is over | cluster-upgrade has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_plan_expects_a_worker_that_is_cut_off_back_after_its_reboot() =>
        Script.WithTwoWorkers("routes-lost#1 maintenance")
            .ShouldReachAsync("'demo-worker-1' loses | maintenance has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public async Task A_plan_lists_no_cordon_for_a_cut_off_worker_that_has_one()
    {
        var script = Script.WithLateOperator(masters: 3, "routes-lost#1 kubectl-cordon#1 master-replace");

        var outcome = await script.ShouldReachAsync("loses the routes | kubectl cordon | master-replace has succeeded");

        outcome.ComparedPlans.ShouldBeGreaterThan(1);
    }

    /// <summary>With this seed, a budget demands both replicas of an application.</summary>
    [Fact]
    [Trait("Length", "long")]
    public Task The_plan_of_an_upgrade_expects_it_to_restore_the_rules_of_kube_proxy() =>
        (Script.WithTwoWorkers("backup; upgrade service-rules-lost#1@before") with { Seed = 270105144 })
            .ShouldReachAsync("loses the rules of kube-proxy | cluster-upgrade has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public async Task A_plan_spreads_CoreDNS_to_a_worker_that_a_cancelled_run_has_created()
    {
        var script = Script.Of(masters: 1, "spec-flag portal-delete#1@before cancel@22", "repair: {enabled: false}");
        script = script with { Spec = script.Spec with { Workers = script.Spec.Workers with { Count = 2 } } };

        var outcome = await script.ShouldReachAsync("was cancelled | The operator runs `masterplan bootstrap");

        outcome.ComparedPlans.ShouldBeGreaterThan(0);
    }
}
