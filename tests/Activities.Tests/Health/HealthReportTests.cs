using Masterplan.Activities.Health;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Tests.Health;

public sealed class HealthReportTests
{
    private static readonly HealthProblem Node = new("node/a", "Node 'a' is not Ready.");
    private static readonly HealthReport Before = new([Node, HealthProblem.Missing("check/up", "No data.")], new Dictionary<string, long> { ["shop"] = 2 });

    [Theory]
    [InlineData("shop", 1, true)]
    [InlineData("shop", 2, false)]
    [InlineData("new", 0, false)]
    public void A_workload_is_worse_only_with_fewer_available_pods_than_before(string key, long available, bool isWorse) =>
        IsWorse(new(key, "") { Available = available }, Before).ShouldBe(isWorse);

    [Fact]
    public void An_earlier_problem_does_not_count_unless_data_is_missing()
    {
        IsWorse(Node, Before).ShouldBeFalse();
        IsWorse(Node, null).ShouldBeTrue();
        IsWorse(Node with { Key = "node/b" }, Before).ShouldBeTrue();
        IsWorse(Before.Problems[1], Before).ShouldBeTrue();
        IsWorse(new("check/up", "Too low."), Before).ShouldBeTrue();
        IsWorse(new("shop", "") { Available = 5 }, Before with { Workloads = null }).ShouldBeTrue();
    }

    [Theory]
    [InlineData("healthy")]
    [InlineData("{}")]
    [InlineData("null")]
    public void Another_string_is_no_baseline(string text) => Should.Throw<ConfigurationException>(() => HealthReport.Parse(text, "baseline"));

    /// <summary>Each character is a look, 15 s after the one before; x has failed. The pattern repeats for 200 looks.</summary>
    [Theory]
    [InlineData("x", 8)]
    [InlineData("x.", 22)]
    [InlineData("x.........", null)]
    [InlineData("xxxxxxx.................................", null)]
    public void A_flicker_does_not_count_but_frequent_failures_do(string pattern, int? counted)
    {
        var (suspicions, first) = (Suspicions.None, (int?)null);
        for (var look = 0; look < 200 && first is null; look++)
        {
            var fails = pattern[look % pattern.Length] == 'x';
            suspicions = suspicions.After(TimeSpan.FromSeconds(15), fails ? [Node] : []);
            first = fails && suspicions.IsLasting(Node, 120) ? look : null;
        }

        first.ShouldBe(counted);
    }

    private static bool IsWorse(HealthProblem problem, HealthReport? baseline) =>
        new HealthReport([problem], null).WorseThan(HealthReport.Parse(baseline?.ToJson(), "baseline")).Count > 0;
}
