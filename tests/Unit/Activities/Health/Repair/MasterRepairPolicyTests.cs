using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Repair;
using Masterplan.Exoscale.Instances;

namespace Masterplan.Activities.Tests.Health.Repair;

public sealed class MasterRepairPolicyTests
{
    private const string Master = "demo-master-3";

    private static readonly DateTimeOffset Now = new(2027, 3, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly MasterAttempt Booted = new("run", Master, Now) { BootEnds = Now };

    private static readonly ClusterSnapshot Lost = Snapshots.Sound
        .WithNotReady(Master)
        .WithFacts(Master, _ => null)
        .WithSilentMembers("infra", "3")
        .WithSilentMembers("kubernetes", "3") with
    {
        Plan = TestPlans.Plan("repair: {masters: true}\nmaintenance: {freezes: [2027-03-05]}"),
        ReadyApiServers = Snapshots.Masters("12"),
        At = Now,
    };

    private static readonly Dictionary<string, ClusterSnapshot> Situations = new()
    {
        ["default spec"] = Lost with { Plan = Snapshots.Sound.Plan },
        ["cloud away"] = Lost with { Instances = new(null, "No cloud.") },
        ["API away"] = Lost with { Nodes = new(null, "No API.") },
        ["SSH answers"] = Lost with { Machines = Snapshots.Sound.Machines },
        ["API server answers"] = Lost with { ReadyApiServers = Snapshots.Masters("123") },
        ["member answers"] = Lost.WithSilentMembers("infra", ""),
        ["peer NotReady"] = Lost.WithNotReady("demo-master-1"),
        ["peer without SSH"] = Lost.WithFacts("demo-master-1", _ => null),
        ["peer without API"] = Lost with { ReadyApiServers = Snapshots.Masters("2") },
        ["peer joining"] = Lost with { Built = [.. Lost.Built.Skip(1)] },
        ["infra peer down"] = Lost.WithSilentMembers("infra", "23"),
        ["kubernetes peer down"] = Lost.WithSilentMembers("kubernetes", "13"),
        ["alarm"] = Lost.WithEtcd("kubernetes", etcd => etcd with { HasAlarm = true }),
        ["stranger"] = Lost.WithEtcd("infra", etcd => etcd with { Members = [.. etcd.Members, etcd.Members[0]] }),
        ["etcd unread"] = Lost with { Etcd = Lost.Etcd.SetItem("infra", new(null, "No etcd.")) },
        ["freeze"] = Lost with { At = Now.AddDays(4) },
    };

    [Theory]
    [InlineData("default spec", "switched off")]
    [InlineData("cloud away", "No cloud")]
    [InlineData("API away", "No API")]
    [InlineData("SSH answers", "not lost")]
    [InlineData("API server answers", "not lost")]
    [InlineData("member answers", "not lost")]
    [InlineData("peer NotReady", "'demo-master-1' is not healthy")]
    [InlineData("peer without SSH", "'demo-master-1' is not healthy")]
    [InlineData("peer without API", "'demo-master-1' is not healthy")]
    [InlineData("peer joining", "unfinished")]
    [InlineData("infra peer down", "infra-etcd")]
    [InlineData("kubernetes peer down", "kubernetes-etcd")]
    [InlineData("alarm", "kubernetes-etcd")]
    [InlineData("stranger", "infra-etcd")]
    [InlineData("etcd unread", "No etcd")]
    [InlineData("freeze", "freezes")]
    public void Any_doubt_stops_even_a_deletion_that_was_decided(string situation, string obstacle) =>
        MasterRepairPolicy.ObstacleToReplace(Situations[situation], Booted, Booted, InstanceState.Running)
            .ShouldNotBeNull().ShouldContain(obstacle);

    [Theory]
    [InlineData(InstanceState.Running, 0, 24, true)]
    [InlineData(InstanceState.Running, 0, 23, false)]
    [InlineData(InstanceState.Running, 1, 24, false)]
    [InlineData(InstanceState.Running, null, 24, false)]
    [InlineData(InstanceState.Stopped, 0, 24, false)]
    [InlineData(InstanceState.Error, null, 24, true)]
    [InlineData(null, null, 24, true)]
    [InlineData(null, null, 23, false)]
    internal void A_machine_is_replaced_after_its_boot_and_once_a_day(
        InstanceState? state, int? minutesToBoot, int hoursSinceLast, bool isReplaced)
    {
        var attempt = Booted with { BootEnds = minutesToBoot is { } minutes ? Now.AddMinutes(minutes) : null };
        var last = new MasterAttempt("earlier", "demo-master-1", Now.AddHours(-hoursSinceLast));

        (MasterRepairPolicy.ObstacleToReplace(Lost, attempt, last, state) is null).ShouldBe(isReplaced);
    }

    [Fact]
    public void A_freeze_allows_a_start() => MasterRepairPolicy.ObstacleToStart(Situations["freeze"], Master).ShouldBeNull();

    [Theory]
    [InlineData("repair: {masters: true}", "3", 5, Master)]
    [InlineData("repair: {masters: true}", "3", 4, null)]
    [InlineData("repair: {masters: true}\nmasters: {count: 5}", "23", 5, null)]
    [InlineData("repair: {masters: true}\nmasters: {count: 1}", "1", 5, null)]
    [InlineData("repair: {masters: true, enabled: false}", "3", 5, null)]
    [InlineData("", "3", 5, null)]
    public void Only_a_single_overdue_master_gets_an_attempt(string spec, string failed, int minutes, string? chosen)
    {
        var masters = Snapshots.Masters(failed);
        var record = new RepairRecord { UnhealthySince = masters.ToDictionary(name => name, _ => Now.AddMinutes(-minutes)) };
        var health = new FailedNodes([.. masters.Select(name => new UnhealthyNode(name, ""))], [], 1);

        MasterRepairPolicy.Next(TestPlans.Plan(spec).Spec, record, health, Now).ShouldBe(chosen);
    }
}
