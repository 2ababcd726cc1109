using Masterplan.Activities.Backups.Drills;

namespace Masterplan.Activities.Tests.Backups.Drills;

public sealed class CopyRoomTests
{
    [Theory]
    [InlineData(2000, 10_000, 500, null)]
    [InlineData(1000, 10_000, 500, "'m' has 1000 MiB of free memory and needs 1018")]
    [InlineData(2000, 3000, 500, "'m' has 3000 MiB free in /var/tmp and needs 3304")]
    public void A_master_keeps_room_for_its_own_etcd(long memory, long disk, long snapshot, string? refusal)
    {
        var room = CopyRoom.Read($"MemFree:    1 kB\nMemAvailable:    {memory << 10} kB\n", $"      Avail\n {disk << 20}\n");
        (room.Refusal("m", snapshot << 20)?.Split(';')[0]).ShouldBe(refusal);
    }
}
