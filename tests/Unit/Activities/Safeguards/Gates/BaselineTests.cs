using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Tests.Health;

namespace Masterplan.Activities.Tests.Safeguards.Gates;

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
        var tolerance = Tolerance.None with { AcceptsOldGaps = true, Unproven = unproven };

        new Baseline("demo", [Traffic(earlier)]).Excuses(Traffic("?pod-network a"), tolerance).ShouldBe(passes);
    }

    [Fact]
    public void A_test_that_does_not_work_is_no_excuse()
    {
        var path = new TrafficPath(Snapshots.Worker, "", PathKinds.Dns, TrafficPath.Works);
        var paths = new[] { path.Lacking(new("dig")), (path with { Kind = PathKinds.Pod }).Untestable("Out of memory.") };
        var snapshot = Snapshots.Sound with { Traffic = new(new(paths)) };

        snapshot.Keys().ShouldBe($"program/dig/{Snapshots.Worker} traffic/pod-network/{Snapshots.Worker}");
        Baseline.Of(snapshot).Problems.ShouldBeEmpty();
        Worse(Baseline.WithWorkloads(snapshot), Baseline.WithWorkloads(snapshot)).Count.ShouldBe(2);
    }

    [Theory]
    [InlineData("pod-network", false)]
    [InlineData("kube-proxy", false)]
    [InlineData("dns", true)]
    public void A_baseline_of_a_probe_without_controls_excuses_no_fault_that_it_may_have_invented(string part, bool isExcused)
    {
        var fault = Traffic($"{part} a");
        var ofCheck = HealthJson.Parse($$"""{"problems": [{"key": "{{fault.Key}}", "text": ""}]}""", "baseline")!;
        var withControls = HealthJson.Parse(HealthJson.Of(new("demo", [fault])), "baseline")!;

        Worse(withControls, ofCheck).Count.ShouldBe(isExcused ? 0 : 1);
        Worse(withControls, withControls).ShouldBeEmpty();
    }

    private static Condition Traffic(string text)
    {
        var words = text.TrimStart('?').Split(' ');
        var subject = TrafficParts.Subject(words[0], words.ElementAtOrDefault(1));
        return text.StartsWith('?') ? subject.Unknown("") : subject.Fails("", "");
    }

    private static List<Condition> Worse(Baseline now, Baseline before) =>
        Expectation.Of(now.Problems, before, Tolerance.None).Problems;
}
