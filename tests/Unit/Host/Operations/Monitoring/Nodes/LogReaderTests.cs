using Masterplan.Operations.Monitoring.Nodes;

namespace Masterplan.Host.Tests.Operations.Monitoring.Nodes;

public sealed class LogReaderTests
{
    [Theory]
    [InlineData("2026-12-29T10:00:00.250000+0000")]
    [InlineData("2026-12-29T10:00:00.250000+00:00")]
    [InlineData("2026-12-29T10:00:00.250000000Z")]
    public void Any_text_after_a_time_of_the_journal_or_a_pod_is_kept(string stamp)
    {
        var random = new Random(47);
        for (var round = 0; round < 300; round++)
        {
            var text = $"{random.GetString("2026-T: Zé\t", random.Next(30))}\n  {random.GetString("2026-T: Z", random.Next(30))}";

            LogReader.Parse($"noise\n{stamp} {text}\n").ShouldBe([new(new(2026, 12, 29, 10, 0, 0, 250, TimeSpan.Zero), text)]);
        }
    }
}
