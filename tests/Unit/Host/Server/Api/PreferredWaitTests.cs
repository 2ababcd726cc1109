using CsCheck;
using Masterplan.Server.Api;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class PreferredWaitTests
{
    [Theory]
    [InlineData("wait=10", 10)]
    [InlineData("wait=0", 0)]
    [InlineData("WAIT = 10", 10)]
    [InlineData("wait=\"10\"", 10)]
    [InlineData("respond-async, wait=10; why=not", 10)]
    [InlineData("wait=10,wait=20", 10)]
    [InlineData("note=\"a, wait=5\", wait=10", 10)]
    [InlineData("waiting=5, wait=10", 10)]
    [InlineData("wait=21601", 21_600)]
    [InlineData("wait=99999999999999999999999999", 21_600)]
    [InlineData("", null)]
    [InlineData("wait", null)]
    [InlineData("wait=", null)]
    [InlineData("wait=-1", null)]
    [InlineData("wait=1.5", null)]
    [InlineData("wait=10m", null)]
    [InlineData("wait=\"10", null)]
    [InlineData("wait=١٠", null)]
    [InlineData("wait=soon, wait=10", null)]
    [InlineData("return=minimal; wait=10", null)]
    public void The_first_wait_counts_and_a_malformed_one_is_ignored(string header, int? seconds) =>
        ((int?)PreferredWait.Parse(header)?.TotalSeconds).ShouldBe(seconds);

    [Fact]
    public Task No_header_fails_or_exceeds_the_limit() =>
        Gen.OneOf("wait", "=", "\"", "\\", ",", ";", " ", "9", "00000", "-", "é", "\t").Array[0, 30]
            .Select(parts => string.Concat(parts))
            .HoldsAsync(1_000, header => (PreferredWait.Parse(header) ?? TimeSpan.Zero).ShouldBeLessThanOrEqualTo(PreferredWait.Longest), header => header);
}
