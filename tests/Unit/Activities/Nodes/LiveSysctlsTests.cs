using Masterplan.Activities.Nodes;

namespace Masterplan.Activities.Tests.Nodes;

public sealed class LiveSysctlsTests
{
    [Theory]
    [InlineData("1024  65000", "1024\t65000", true)]
    [InlineData("4", "4\t4\t1\t7", true)]
    [InlineData("0x10 010", "16\t8", true)]
    [InlineData("90,80,81,82", "80-82,90", true)]
    [InlineData("core-%e", "core-%e", true)]
    [InlineData("80,82", "80-82", false)]
    [InlineData("1", "10", false)]
    [InlineData("-1", "1", false)]
    [InlineData("80", "", false)]
    public void Values_are_compared_as_the_kernel_reads_them(string wanted, string actual, bool isSame) =>
        LiveSysctls.IsSame(wanted, actual).ShouldBe(isSame);
}
