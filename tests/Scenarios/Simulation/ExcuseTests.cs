using Masterplan.Simulator;
using Masterplan.Simulator.Aiming;
using Masterplan.Simulator.Checks;

namespace Masterplan.Scenarios.Simulation;

/// <summary>An excuse that no history needs only hides faults, so each has a script that needs it.</summary>
public sealed class ExcuseTests
{
    private const string NoRepair = "repair: {enabled: false}";
    private const string FreezeAfterWindow =
        "maintenance: {masters: {start: '22:00'}, workers: {start: '23:40', minutes: 20}, freezes: [2027-01-05..2027-01-06]}";

    /// <summary>The last cordon outlasts the time within which a failed node must get care.</summary>
    private static readonly string CordonsAndStops =
        string.Join("; ", Enumerable.Range(1, 4).Select(seed => $"kubectl-cordon#{seed} portal-stop-worker#{seed}"));

    private static readonly Dictionary<string, Func<History>> Scripts = new()
    {
        ["failed-master"] = () => Script.Of(masters: 3, "backup; master-dies", moreSpec: ""),
        ["accepted-absence"] = () => Script.Of(masters: 1, "backup; masters-lost", moreSpec: ""),
        ["cut-off-worker"] = () => Script.WithTwoWorkers("routes-lost#1 maintenance"),
        ["repaired-before-gate"] = () => Script.WithTwoWorkers("cutting-command encryption@4"),
        ["already-down"] = () => Script.WithTwoWorkers("backup; rotation masters-lost@27"),
        ["forecast-beside-failure"] = () => Script.Of(masters: 1, "backup; restore masters-lost@32", moreSpec: ""),
        ["attended-run"] = () => Script.Of(masters: 1, "maintenance", moreSpec: ""),
        ["rollback"] = () => Script.Of(masters: 1, "upgrade; rollback kubectl-delete-node@3", moreSpec: "") with { Seed = 2 },
        ["urgent-renewal"] = () => Script.Of(masters: 1, "backup", "maintenance: {freezes: [2027-01-10..2028-01-08]}") with { Days = 362 },
        ["renewal-beside-reboot"] = () => Script.WithLateOperator(masters: 3, "backup; maintenance pause@6 renew@waiting"),
        ["begun-work"] = () => Script.Of(masters: 1, "os-update budget-blocks#1@waiting", FreezeAfterWindow),
        ["work-without-window"] = () => Script.Of(masters: 1, "soak quota@before", "maintenance: {maxSurge: 1}"),
        ["persons-cordon"] = () => Script.WithTwoWorkers(CordonsAndStops) with { Seed = 2 },
        ["gathered-dns"] = () => Script.WithTwoWorkers("rotate-key own-reboot@1"),
        ["removed-master"] = () => Script.Of(masters: 3, "backup; worker-add; master-remove masters-lost#22@17"),
        ["passing-obstacle"] = () => Script.Of(masters: 1, "spec-flag kubectl-cordon@before worker-dies@before", moreSpec: ""),
        ["unreached-place"] = () => Script.Of(masters: 1, "backup; spec-masters cancel@21 master-dies#3", moreSpec: ""),
        ["stopped-master"] = () => Script.Of(masters: 1, "backup; masters-lost portal-stop-master@before"),
        ["failing-worker"] = () => Script.Of(masters: 1, "worker-replace worker-dies#1@before", NoRepair),
        ["late-spares"] = () => Script.Of(masters: 1, "soak quota@before", "maintenance: {maxSurge: 1}"),
        ["bookkeeping"] = () => Script.Of(masters: 1, "etcd-full spec-masters", moreSpec: ""),
        ["restored-objects"] = () => Script.Of(masters: 1, "own-clean-up#1 backup-due@3; restore", moreSpec: ""),
        ["moved-pods"] = () => Script.Of(masters: 1, "upgrade", moreSpec: ""),
        ["missed-peer"] = () => Script.Of(masters: 1, "worker-add worker-hangs#1@2", $"network: {{encryption: wireguard}}\n{NoRepair}"),
    };

    private static readonly Dictionary<string, string> Aimed = new() { ["kept-disks"] = "a cleanup" };

    public static TheoryData<string> Names => [.. Scripts.Keys, .. Aimed.Keys];

    [Fact]
    public void Each_excuse_has_a_script() =>
        Scripts.Keys.Concat(Aimed.Keys).ShouldBe(Excuse.All.Select(excuse => excuse.Name), ignoreOrder: true);

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Names))]
    public async Task The_script_needs_its_excuse(string name)
    {
        var outcome = Aimed.TryGetValue(name, out var exercise)
            ? await Simulating.PlayAsync(Exercises.All.Single(one => one.Name == exercise), Hazard.None, Simulating.Setup())
            : await Simulating.PlayScriptAsync(Scripts[name]());

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Excuses.Select(excuse => excuse.Name).ShouldContain(name, outcome.Told());
    }
}
