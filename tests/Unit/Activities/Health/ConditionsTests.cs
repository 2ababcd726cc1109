using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using static Masterplan.Activities.Tests.Health.Snapshots;

namespace Masterplan.Activities.Tests.Health;

public sealed class ConditionsTests
{
    private static readonly Dictionary<string, ClusterSnapshot> Unread = new()
    {
        ["nodes"] = Sound with { Nodes = default },
        ["machines"] = Sound with { Machines = [] },
        ["a master"] = Sound.WithFacts("demo-master-1", _ => null),
        ["a disk"] = Sound.WithFacts("demo-master-1", facts => facts with { FreeBytes = null }),
        ["a clock"] = Sound.WithFacts("demo-master-1", facts => facts with { ClockOffset = null }),
        ["etcd"] = Sound with { Etcd = Sound.Etcd.Remove("infra") },
        ["static pods"] = Sound with { UnreadyStaticPods = new(null, "Too slow.") },
        ["workloads"] = Sound with { Workloads = default },
        ["webhooks"] = Sound with { DeadWebhooks = default },
        ["APIServices"] = Sound with { DeadApiServices = default },
        ["traffic"] = Sound with { Traffic = default },
        ["everything"] = Sound with
        {
            Nodes = default,
            ReadyApiServers = [],
            Etcd = [],
            Machines = Sound.Machines.SetItems(Sound.Built.Select(node => KeyValuePair.Create(node.Name, default(Observed<MachineFacts>)))),
        },
    };

    public static TheoryData<string> UnreadParts => [.. Unread.Keys];

    [Fact]
    public void All_conditions_of_a_sound_cluster_are_true()
    {
        Conditions.Of(Sound).ShouldAllBe(condition => condition.IsTrue);
        Conditions.Of(Sound).ShouldContain(condition => condition.Key == "add-on/coredns");
    }

    [Fact]
    public void A_missing_volume_driver_is_a_finding_only_on_a_Ready_node()
    {
        var lacking = Sound with { NodesWithoutDriver = new([Worker]) };

        lacking.Keys().ShouldBe($"csi-node/{Worker}");
        lacking.WithNotReady(Worker).Keys().ShouldNotContain("csi-node");
    }

    [Theory]
    [MemberData(nameof(UnreadParts))]
    public void An_unread_part_is_a_finding_without_a_destructive_remedy(string part)
    {
        var findings = Unread[part].Findings();

        findings.ShouldNotBeEmpty();
        findings.ShouldAllBe(finding => finding.IsUnknown);
        findings.SelectMany(finding => finding.Remedies)
            .Select(remedy => remedy.ByHand ?? remedy.Commands[0][0])
            .ShouldBeSubsetOf(["doctor", "bootstrap"]);
    }

    [Theory]
    [InlineData("2", "", "etcd/infra/demo-master-2")]
    [InlineData("2", "2", "machine/demo-master-2")]
    [InlineData("123", "", "etcd/infra/quorum")]
    [InlineData("123", "1", "machine/demo-master-1 etcd/infra/quorum")]
    [InlineData("123", "12", "machine/demo-master-1 machine/demo-master-2")]
    public void A_silent_member_is_a_finding_unless_its_master_is_lost(string silent, string lost, string keys)
    {
        var snapshot = Sound.WithSilentMembers("infra", silent).WithSilentMembers("kubernetes", lost);
        foreach (var master in Snapshots.Masters(lost))
            snapshot = snapshot.WithNotReady(master).WithFacts(master, _ => null);

        snapshot.Keys().ShouldBe(keys);
    }

    [Theory]
    [InlineData("Disruptive", RunPace.Working, 1, true)]
    [InlineData("Disruptive", RunPace.Waiting, 1, false)]
    [InlineData("Disruptive", RunPace.Halted, 2, false)]
    [InlineData("Disruptive", RunPace.Halted, 1, false)]
    [InlineData("Alone", RunPace.Working, 1, true)]
    [InlineData("Alone", RunPace.Halted, 1, false)]
    [InlineData("Final", RunPace.Halted, 1, true)]
    [InlineData("Harmless", RunPace.Working, 1, false)]
    internal void A_run_explains_only_the_members_that_it_may_stop(string reach, RunPace pace, int master, bool explains)
    {
        var run = new ActiveRun("1", "", pace, [new($"demo-master-{master}", "")]) { Footprint = new(Enum.Parse<Reach>(reach)) };
        var snapshot = Sound.WithSilentMembers("infra", "2") with { Runs = [run] };

        snapshot.Keys().ShouldBe(explains ? "" : "etcd/infra/demo-master-2");
        Conditions.Of(snapshot).ShouldContain(condition => condition.HarmsHealth);
    }

    [Theory]
    [InlineData("3", "2", "etcd/infra/demo-master-2")]
    [InlineData("2", "2", "")]
    [InlineData("3", "23", "etcd/infra/quorum etcd/infra/demo-master-2")]
    public void The_repair_of_a_master_explains_only_the_faults_of_that_master(string repaired, string silent, string reported)
    {
        var footprint = Footprint.Routine with { Duties = Duties.RepairMaster };
        var repair = new ActiveRun("1", "", RunPace.Working, [new($"demo-master-{repaired}", "")]) { Footprint = footprint };

        (Sound.WithSilentMembers("infra", silent) with { Runs = [repair] }).Keys().ShouldBe(reported);
    }

    [Fact]
    public void The_repair_of_a_worker_explains_no_stopped_member()
    {
        var repair = new ActiveRun("1", "", RunPace.Working, []) { Footprint = Footprint.Routine with { Duties = Duties.RepairWorkers } };

        (Sound.WithSilentMembers("infra", "2") with { Runs = [repair] }).Keys().ShouldBe("etcd/infra/demo-master-2");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_stopped_member_has_remedies_beside_a_halted_restore_unless_that_is_stopping_the_members(bool isStopping)
    {
        var run = new ActiveRun("1", "", RunPace.Halted, []) { Footprint = new(Reach.Alone), IsStoppingEtcd = isStopping };
        var snapshot = Sound.WithSilentMembers("infra", "2") with { Runs = [run] };

        (snapshot.Findings().ShouldHaveSingleItem().Remedies.Count > 0).ShouldBe(!isStopping);
    }

    [Fact]
    public void A_master_that_is_cut_off_is_blamed_and_not_one_that_answers_late()
    {
        var snapshot = Sound.WithSilentMembers("infra", "3").WithSilentMembers("kubernetes", "3").WithNotReady("demo-master-3")
            .WithEtcd("kubernetes", etcd => etcd with { CutOff = Snapshots.Masters("3") })
            .WithFacts("demo-master-1", _ => null);

        var faults = snapshot.Findings().Where(finding => finding.IsFalse);

        faults.Select(fault => $"{fault.Node} {fault.Part}").Distinct().ShouldBe(["demo-master-3 node-network"]);
    }

    [Fact]
    public void A_master_that_the_other_etcd_needs_for_its_quorum_is_not_rebooted()
    {
        var cutOff = Sound.WithSilentMembers("kubernetes", "3").WithEtcd("kubernetes", etcd => etcd with { CutOff = Snapshots.Masters("3") });

        cutOff.Findings().ShouldContain(finding => finding.Advice.Contains("reboot"));
        cutOff.WithSilentMembers("infra", "1").Findings().ShouldNotContain(finding => finding.Advice.Contains("reboot"));
    }

    [Fact]
    public void An_API_server_is_restarted_only_if_its_kubelet_calls_it_unready_too()
    {
        var slow = Sound with { ReadyApiServers = Snapshots.Masters("12") };
        var broken = slow with { UnreadyStaticPods = new(["kube-apiserver-demo-master-3"]) };

        slow.Findings().ShouldHaveSingleItem().Advice.ShouldNotContain("crictl");
        broken.Findings().ShouldHaveSingleItem().Advice.ShouldContain("crictl");
    }

    [Fact]
    public void A_node_that_is_too_slow_for_SSH_gets_that_one_finding()
    {
        const string Master = "demo-master-3";
        var exec = new Activities.Health.Traffic.TrafficPath("", Master, "exec", "fails", "`kubectl exec` fails: no answer in time.");
        var slow = Sound.WithFacts(Master, _ => null) with
        {
            Parts = Sound.Parts | SnapshotParts.Usage,
            ReadyApiServers = Snapshots.Masters("12"),
            Usage = new([exec, exec with { Kind = "log" }]),
        };

        slow.Findings().ShouldHaveSingleItem().Key.ShouldBe($"machine/{Master}");
    }

    [Fact]
    public void An_add_on_that_is_out_of_memory_is_not_left_to_a_bootstrap()
    {
        var dns = new WorkloadPods(Dns, 2, 1, false) { Unready = [new(Worker, " (CrashLoopBackOff)", default, IsOutOfMemory: true)] };

        var finding = (Sound with { Workloads = new([dns]) }).Findings().ShouldHaveSingleItem();

        finding.Node.ShouldBe(Worker);
        finding.Remedies.ShouldHaveSingleItem().ByHand!.ShouldContain("kubectl set resources");
    }

    [Fact]
    public void A_run_that_has_been_waiting_or_was_interrupted_hides_no_finding()
    {
        var broken = Sound.WithSilentMembers("infra", "2") with { Workloads = new([new(Dns, 2, 0, false)]) };
        var waiting = broken with { Runs = [new("1", "", RunPace.Waiting, [])] };

        waiting.Keys().ShouldBe("etcd/infra/demo-master-2 add-on/coredns");
        (waiting with { LockOwner = "1/demo-master-2" }).Keys().ShouldBe("add-on/coredns");
    }

    [Fact]
    public void A_lost_quorum_names_the_masters_whose_member_is_stopped()
    {
        var snapshot = Sound.WithSilentMembers("infra", "123");
        foreach (var master in Snapshots.Masters("23"))
            snapshot = snapshot.WithFacts(master, facts => facts with { Units = [("infra-etcd.service", "inactive")] });

        snapshot.Findings().ShouldHaveSingleItem().Cause.ShouldEndWith("stopped on 'demo-master-2', 'demo-master-3'.");
    }

    [Fact]
    public void A_node_whose_probe_does_not_end_has_one_finding()
    {
        var paths = new[] { PathKinds.Pod, PathKinds.Dns }.Select(kind => new TrafficPath(Worker, "", kind, "").Unknown("Too slow."));

        (Sound with { Traffic = new(new([.. paths])) }).Findings().ShouldHaveSingleItem().IsUnknown.ShouldBeTrue();
    }

    [Fact]
    public void A_nearly_full_etcd_says_so_although_its_members_are_healthy()
    {
        var snapshot = Sound.WithEtcd("infra", etcd => etcd with { Health = etcd.Health with { Size = EtcdHealth.NearlyFull + 1 } });

        var finding = snapshot.Findings().ShouldHaveSingleItem();

        finding.Text.ShouldContain("nearly full");
        finding.Text.ShouldContain("`masterplan compact demo`");
    }

    [Fact]
    public void Damaged_data_leads_to_a_restore()
    {
        var snapshot = Sound.WithEtcd("infra", etcd => etcd with { IsCorrupt = true, HasAlarm = true, Health = etcd.Health with { HasQuorum = false } });

        var finding = snapshot.Findings().ShouldHaveSingleItem();

        finding.Remedies.ShouldHaveSingleItem().Commands.ShouldHaveSingleItem().ShouldBe(["restore", "demo"]);
    }

    [Theory]
    [InlineData(2048, 10, "")]
    [InlineData(2047, 0, "'demo-master-1' has 2047 MiB free in /var/lib")]
    [InlineData(2048, 11, "The clock of 'demo-master-1' is 11 s ahead of this host's")]
    [InlineData(2048, -90, "The clock of 'demo-master-1' is 90 s behind this host's")]
    public void A_short_disk_and_a_wrong_clock_are_found(long freeMib, int offsetSeconds, string beginning)
    {
        var snapshot = Sound.WithFacts("demo-master-1", facts => facts with { FreeBytes = freeMib << 20, ClockOffset = TimeSpan.FromSeconds(offsetSeconds) });

        var texts = snapshot.Findings().Select(finding => finding.Text.Split([", ", ". "], StringSplitOptions.None)[0]);

        string.Concat(texts).ShouldBe(beginning);
    }

    [Theory]
    [InlineData("containerd", "restart --no-block containerd")]
    [InlineData("haproxy", "bootstrap demo")]
    [InlineData("kubelet", "/kubelet.crt differs")]
    public void A_node_that_is_not_ready_gets_its_cause_and_remedy(string part, string text)
    {
        var snapshot = Sound.WithNotReady(Worker).WithFacts(Worker, facts => part switch
        {
            "containerd" => facts with { Sandboxes = null },
            "haproxy" => facts with { MissingFiles = [MachineFacts.ManifestOf("haproxy")] },
            _ => facts with { ChangedFiles = ["/kubelet.crt"] },
        });

        var finding = snapshot.Findings().ShouldHaveSingleItem();

        (finding.Node, finding.Part).ShouldBe((Worker, part));
        finding.Text.ShouldContain(text);
        finding.Remedies.ShouldHaveSingleItem();
    }

    [Theory]
    [InlineData("another", 2, "is missing")]
    [InlineData(Dns, 0, "is scaled to 0")]
    [InlineData(Dns, 2, "has 0 of 2 pods")]
    public void A_node_that_is_not_ready_hides_no_dead_add_on(string title, int wanted, string cause)
    {
        var snapshot = Sound.WithNotReady(Worker) with { Workloads = new([new(title, wanted, 0, false)]) };

        snapshot.Keys().ShouldStartWith($"node/{Worker} add-on/coredns");
        snapshot.Findings()[1].Cause.ShouldContain(cause);
    }
}
