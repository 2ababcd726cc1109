using Masterplan.Activities.Cloud;

namespace Masterplan.Activities.Tests.Cloud;

public sealed class RequiredVolumesTests
{
    private const string Root = "1 0 0:50 / / ro,relatime master:1 - overlay overlay rw,lowerdir=/a";
    private const string Hash = "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08";

    [Theory]
    [InlineData("/var/lib/docker/volumes/keys/_data /keys rw,relatime - ext4", null)]
    [InlineData("/srv/masterplan /keys/my\\040ring rw shared:3 master:1 - xfs", null)]
    [InlineData("/ /keys rw - nfs4", null)]
    [InlineData("/ /keys ro,relatime - tmpfs", null)]
    [InlineData("/ /keys rw,nosuid - tmpfs", "in memory")]
    [InlineData($"/var/lib/docker/volumes/{Hash}/_data /keys rw - ext4", "anonymous")]
    [InlineData("/var/lib/kubelet/pods/1/volumes/kubernetes.io~empty-dir/keys /keys rw - ext4", "emptyDir")]
    [InlineData("/srv/masterplan /key rw - ext4", "not on a volume")]
    [InlineData("/srv/masterplan /keys/my\\040ring/old rw - ext4", "not on a volume")]
    public void A_folder_needs_a_mount_that_outlives_the_container(string mount, string? reason)
    {
        var faults = new RequiredVolumes(["/keys/my ring"]).FaultsIn([Root, $"2 1 8:1 {mount} /dev/sda1 rw"]);

        if (reason is null)
            faults.ShouldBeEmpty();
        else
            faults.ShouldHaveSingleItem().Message.ShouldContain(reason);
    }

    [Fact]
    public void The_last_mount_of_a_place_counts_and_each_folder_is_named()
    {
        string[] table = [Root, "2 1 8:1 /srv /data rw - ext4 /dev/sda1 rw", "3 2 0:9 / /data rw - tmpfs tmpfs rw"];

        new RequiredVolumes(["/data", "/keys"]).FaultsIn(table).Select(fault => fault.Path).ShouldBe(["/data", "/keys"]);
    }
}
