using Masterplan.Activities.ControlPlane.Etcd;

namespace Masterplan.Activities.Tests.ControlPlane.Etcd;

public sealed class CompactionTests
{
    [Theory]
    [InlineData(true, false, false, true, true)]
    [InlineData(true, false, false, false, false)]
    [InlineData(true, true, false, false, true)]
    [InlineData(false, true, false, true, false)]
    [InlineData(false, true, true, false, true)]
    public void Only_a_lack_of_space_overrides_the_lock_and_only_the_alarm_a_missing_member(bool allHealthy, bool isNearlyFull, bool isFull, bool hasLock, bool defragments)
    {
        var health = new EtcdHealth(HasQuorum: true, allHealthy, "summary", isNearlyFull ? EtcdHealth.NearlyFull + 1 : 0, "master-1");
        (Compaction.Obstacle(health, isFull, hasLock) is null).ShouldBe(defragments);
    }
}
