using Masterplan.Activities.Gates;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;

namespace Masterplan.Activities.Tests.Gates;

public sealed class BaselineTests
{
    /// <summary>A question mark makes a condition unknown.</summary>
    [Theory]
    [InlineData("pod-network a", "pod-network a", true)]
    [InlineData("pod-network a", "pod-network b", false)]
    [InlineData("pod-network a", "dns a", true)]
    [InlineData("dns", "dns a", true)]
    [InlineData("dns", "pod-network a", false)]
    [InlineData("?pod-network a", "pod-network a", false)]
    [InlineData("?pod-network a", "?pod-network a", true)]
    public void An_old_fault_excuses_only_itself_and_its_consequences(string earlier, string later, bool isExplained) =>
        new Baseline("demo", [Traffic(earlier)]).Explains(Traffic(later)).ShouldBe(isExplained);

    [Theory]
    [InlineData("?pod-network a", "b", false)]
    [InlineData("?pod-network a", "a", true)]
    [InlineData("pod-network a", "b", true)]
    public void A_part_that_stays_unread_passes_only_with_other_traffic_or_a_known_fault(string earlier, string working, bool passes)
    {
        var unproven = Baseline.Unproven(["a"], [TrafficParts.Subject("kube-proxy", working).Holds()]);

        new Baseline("demo", [Traffic(earlier)]).Excuses(Traffic("?pod-network a"), unproven).ShouldBe(passes);
    }

    private static Condition Traffic(string text)
    {
        var words = text.TrimStart('?').Split(' ');
        var subject = TrafficParts.Subject(words[0], words.ElementAtOrDefault(1));
        return text.StartsWith('?') ? subject.Unknown("") : subject.Fails("", "");
    }
}
