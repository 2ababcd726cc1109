using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.ControlPlane.Etcd;

public sealed class DefragmentationTests
{
    private const long MiB = 1 << 20;

    [Fact]
    public void The_leader_comes_last_and_each_member_once()
    {
        var observation = Observe((1900, 200), (1900, 200), (1900, 200));
        Defragmentation.Next(observation, 3, []).ShouldBe("master-2");
        Defragmentation.Next(observation, 3, ["master-2"]).ShouldBe("master-3");
        Defragmentation.Next(observation, 3, ["master-2", "master-3"]).ShouldBe("master-1");
        Defragmentation.Next(observation, 3, ["master-2", "master-3", "master-1"]).ShouldBeNull();
    }

    [Theory]
    [InlineData(1500, 800)]
    [InlineData(1900, 1850)]
    [InlineData(150, 60)]
    public void Little_unused_space_is_left_alone(long size, long used) => Defragmentation.Next(Observe((size, used)), 1, []).ShouldBeNull();

    [Fact]
    public void A_nearly_full_member_returns_less_than_half_too() => Defragmentation.Next(Observe((1900, 1400)), 1, []).ShouldBe("master-1");

    [Theory]
    [InlineData("cluster-backup.json")]
    [InlineData("etcd-backup.json")]
    public void Requested_and_scheduled_backups_return_space(string workflow) =>
        File.ReadAllText(Repository.WorkflowFile(workflow)).ShouldContain($"Masterplan.{nameof(DefragmentEtcd)}");

    [Fact]
    public void No_member_is_touched_while_another_is_not_healthy()
    {
        var observation = Observe((1900, 200), (1900, 200), (1900, 200));
        Defragmentation.Next(observation with { Members = [.. observation.Members.Take(2), observation.Members[2] with { Status = null }] }, 3, []).ShouldBeNull();
        Defragmentation.Next(observation with { Alarms = ["memberID:1 alarm:CORRUPT"] }, 3, []).ShouldBeNull();
    }

    [Fact]
    public void A_full_cluster_accepts_changes_again_when_all_members_have_space()
    {
        var full = Observe((2000, 200), (300, 200)) with { Alarms = ["memberID:1 alarm:NOSPACE "] };
        Defragmentation.Next(full, 2, []).ShouldBe("master-1");
        Defragmentation.MayDisarm(full).ShouldBeFalse();
        Defragmentation.MayDisarm(Observe((300, 200), (300, 200)) with { Alarms = full.Alarms }).ShouldBeTrue();
        Defragmentation.MayDisarm(Observe((300, 200))).ShouldBeFalse();
    }

    private static EtcdObservation Observe(params (long Size, long Used)[] members) => new(
        [.. members.Select((member, index) => new EtcdMember($"master-{index + 1}", IsLearner: false, new("42", $"{index + 1}", "1", 7, 5000, 5000, "3.6.18", []) { Size = member.Size * MiB, SizeInUse = member.Used * MiB }))],
        LinearizableRead: true,
        []);
}
