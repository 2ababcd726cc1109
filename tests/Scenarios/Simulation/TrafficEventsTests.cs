using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Simulator;
using Masterplan.Simulator.Checks;
using Masterplan.Simulator.Events;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Scenarios.Simulation;

public sealed class TrafficEventsTests
{
    [Fact]
    [Trait("Needs", "time")]
    public Task Each_fault_gets_its_cause_and_a_remedy_that_helps() => PlayAsync(
        "routes-lost; vxlan-dropped; small-mtu; service-rules-lost; pods-masqueraded; dns-typo; dns-stopped",
        "restart flanneld", "iptables -t raw -D", "mtu 1500", "crictl stopp", "iptables -t nat -D", "masterplan bootstrap");

    [Fact]
    [Trait("Length", "long")]
    public Task Faults_that_only_users_notice_get_a_remedy_that_helps() => PlayAsync(
        "lease-stuck; workers-tainted; role-unbound; masquerading-lost",
        "delete lease", "kubectl taint", "masterplan bootstrap", "restart flanneld");

    [Fact]
    [Trait("Length", "long")]
    public Task Faults_of_webhooks_routes_claims_and_resolvers_get_a_remedy_that_helps()
    {
        var script = Script.Of(masters: 1, "upstream-dns-dead; webhook-broken; conversion-dead; route-taken; claim-lost; certificate-lost; policy-broken");
        var withIngress = script.Spec with { AddOns = script.Spec.AddOns with { Ingress = "traefik" } };

        return (script with { Spec = withIngress }).ShouldReachAsync(
            "cannot resolve outside names | bootstrap has succeeded | webhook 'sealer.example.org' | kubectl get crd"
            + " | Change the host or path | Create that PersistentVolume | its TLS Secret | Create the parameters");
    }

    [Fact]
    [Trait("Length", "long")]
    public Task Faults_that_spare_the_probe_get_a_remedy_that_helps()
    {
        var script = Script.Of(masters: 1, "blackhole-route; host-port-taken; blackhole-route upgrade; host-port-taken upgrade");
        var withIngress = script.Spec with { AddOns = script.Spec.AddOns with { Ingress = "traefik" } };

        return (script with { Spec = withIngress }).ShouldReachAsync("ip route del blackhole | Choose another port");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("upstream-dns-dead upgrade; webhook-broken upgrade")]
    [InlineData("backup; conversion-dead drill; claim-lost backup; conversion-dead worker-dies")]
    public Task Operations_keep_their_promises_beside_the_faults_of_a_team(string episodes) => PlayAsync(episodes);

    [Theory]
    [Trait("Length", "long")]
    [InlineData("lease-stuck#0 upgrade; lease-stuck#1 worker-dies")]
    [InlineData("lease-stuck#1 upgrade; lease-stuck#0 worker-dies")]
    [InlineData("workers-tainted upgrade; workers-tainted worker-dies")]
    public Task Operations_keep_their_promises_while_no_new_pod_starts(string episodes) =>
        PlayAsync(episodes);

    [Fact]
    [Trait("Length", "long")]
    public Task Masquerading_is_restored_after_the_remedy_of_another_fault() => Script
        .Of(masters: 1, "masquerading-lost#0 worker-dies#1", "repair: {enabled: false}")
        .ShouldReachAsync("stops masquerading | restart flanneld");

    [Fact]
    [Trait("Needs", "time")]
    public Task A_restore_restarts_the_agents_of_one_worker_at_a_time() =>
        Script.Of(masters: 1, "backup; restore").ShouldReachAsync("cluster-restore has succeeded");

    [Fact]
    [Trait("Length", "long")]
    public Task A_node_without_kube_proxy_is_named_beside_another_fault()
    {
        var removal = new EventKind("kube-proxy-removed", (scene, _) =>
        {
            scene.World.Nodes()[^1].Machine.Disk.Delete($"{NodePaths.Manifests}/kube-proxy.yaml");
            return "A node loses the manifest of kube-proxy.";
        });
        var script = Script.Of(masters: 1, "small-mtu");
        var episode = script.Episodes[0] with { Strikes = [new(removal, Seed: 0, PlannedEvent.Before)] };

        return (script with { Episodes = [episode] }).ShouldReachAsync("loses the manifest | mtu 1500");
    }

    [Fact]
    [Trait("Needs", "time")]
    public Task A_missing_program_is_named_and_restored() => PlayAsync("program-lost; program-lost", "Restore the program");

    [Theory]
    [InlineData(true, false, null)]
    [InlineData(false, false, "does not show that 'a' lacks dig")]
    [InlineData(true, true, "blames traffic/dns/a, although only 'a' lacks dig")]
    public void A_status_that_hides_a_missing_program_or_blames_the_network_is_found(bool namesIt, bool accuses, string? mistake)
    {
        var (program, dns) = (new Condition("program/dig/a", "program", "a"), new Condition("traffic/dns/a", "dns", "a"));
        Condition[] shown = [namesIt ? program.Unknown("") : program.Holds(), accuses ? dns.Fails("", "") : dns.Unknown("")];

        Instruments.MistakeOf(shown, [("a", "dig")]).ShouldBe(mistake);
    }

    [Fact]
    [Trait("Length", "long")]
    public Task An_upgrade_waits_at_a_node_that_cannot_be_tested() => PlayAsync("program-lost#1 upgrade", "Restore the program", "runs retry");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("bad-sysctl", "corrected.yaml")]
    [InlineData("cutting-upgrade", "masterplan rollback")]
    [InlineData("cutting-os-update", "pinned.yaml")]
    public Task A_bad_change_stops_at_its_first_node_and_is_taken_back(string episode, string remedy) => PlayAsync(episode, remedy);

    [Fact]
    [Trait("Length", "long")]
    public Task An_upgrade_passes_a_worker_that_is_cut_off() => PlayAsync("vxlan-dropped#1 upgrade", "iptables -t raw -D");

    [Fact]
    [Trait("Length", "long")]
    public async Task An_upgrade_without_its_gate_is_found()
    {
        var outcome = await Simulating.PlayScriptAsync(Script.Of(masters: 1, "cutting-upgrade"), Simulating.Shipped("node-upgrade").Without("Turn.Gate"));

        outcome.Violation.ShouldNotBeNull(outcome.Told()).Promise.ShouldBe(Promise.Gate, outcome.Told());
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(0, "demo-worker-2")]
    [InlineData(1, "demo-worker-1")]
    public Task An_upgrade_keeps_its_promises_if_one_of_two_workers_is_cut_off(int seed, string worker)
    {
        var script = Script.Of(masters: 1, $"rotate-key; upgrade vxlan-dropped#{seed}@before");
        var twoWorkers = script.Spec with { Workers = script.Spec.Workers with { Count = 2 } };

        return (script with { Spec = twoWorkers }).ShouldReachAsync($"'{worker}' gets | upgrade has succeeded");
    }

    [Fact]
    [Trait("Length", "long")]
    public Task Two_faults_of_one_node_may_both_be_named() => Script
        .Of(masters: 1, "cutting-command pause@5 service-rules-lost#1@19", moreSpec: "")
        .ShouldReachAsync("runs pause | 'demo-worker-1' loses the rules");

    [Theory]
    [Trait("Length", "long")]
    [InlineData(0, false)]
    [InlineData(60, true)]
    public async Task A_drain_cordons_no_worker_that_another_run_has_just_restarted(int secondsAgo, bool isCordoned)
    {
        var script = Script.Of(masters: 1, "own-drain#1 routes-lost@before", moreSpec: "");
        var restart = new PlannedEvent(new("restart", Restart), Seed: 0, PlannedEvent.Before);
        var episode = script.Episodes[0] with { Strikes = [.. script.Episodes[0].Strikes, restart] };

        var outcome = await Simulating.PlayScriptAsync(script with { Episodes = [episode] });

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Excuses.Contains(Excuse.CutOffWorker).ShouldBe(isCordoned, outcome.Told());

        string Restart(Scene scene, Random _)
        {
            var worker = scene.World.Nodes().Single(node => Traffic.BrokenPart(node) is not null);
            var place = new RestartQueue.Place("other", worker.Name, scene.Now.AddSeconds(-secondsAgo), scene.Now.AddMinutes(1));
            var reservations = scene.Host.Services.GetRequiredService<ReservationBook>();
            reservations.Change<List<RestartQueue.Place>>(new(scene.Name, ReservationKinds.Restarts), _ => [place]);
            return $"Another run restarts flanneld on '{worker.Name}'.";
        }
    }

    private static async Task PlayAsync(string episodes, params string[] remedies)
    {
        var outcome = await Simulating.PlayScriptAsync(Script.Of(masters: 1, episodes));

        outcome.Violation.ShouldBeNull(outcome.Told());
        foreach (var remedy in remedies)
            outcome.Story.Any(line => line.Text.StartsWith("The operator") && line.Text.Contains(remedy)).ShouldBeTrue(outcome.Told());
    }
}
