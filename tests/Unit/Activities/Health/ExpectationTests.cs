using System.Text.Json;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Safeguards.Gates;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Health;

public sealed class ExpectationTests
{
    private const string Released = """
        {"problems":[{"key":"node/a","text":"Not Ready.","isMissingData":false,"available":null},{"key":"check/up","text":"No data.","isMissingData":true,"available":null}],"workloads":{"shop":2},"hasControls":true}
        """;

    private static readonly Condition Node = Fault("node/a");
    private static readonly Baseline Before = HealthJson.Parse(Released, "baseline")!;

    private static readonly Dictionary<string, Condition> Named = new()
    {
        ["sound"] = Node.Holds(),
        ["dns"] = TrafficParts.Subject("dns", "a").Fails("", ""),
        ["unread"] = TrafficParts.Subject("dns", "a").Unknown(""),
        ["untestable"] = TrafficParts.Subject("dns", "a").Unknown("") with { IsUntestable = true },
        ["cut-off"] = TrafficParts.Subject(TrafficParts.PodNetwork, "a").Fails("", ""),
        ["no-new-pod"] = TrafficParts.Subject(TrafficParts.Cni, "a").Fails("", ""),
        ["away"] = Node with { IsOfFailedNode = true },
        ["check"] = Fault("check/up") with { Kind = ConditionKind.Check },
        ["no-data"] = Fault("check/up").Unknown("") with { Kind = ConditionKind.Check },
    };

    [Theory]
    [InlineData("node", "sound", "", 999, "pass")]
    [InlineData("node", "dns", "", 119, "wait")]
    [InlineData("node", "dns", "", 120, "fail")]
    [InlineData("node", "dns", "dns", 999, "pass")]
    [InlineData("node", "dns", "unread", 120, "fail")]
    [InlineData("node", "cut-off", "dns", 120, "fail")]
    [InlineData("node", "cut-off", "", 119, "wait")]
    [InlineData("node", "unread", "", 999, "wait")]
    [InlineData("node", "unread", "unread", 0, "pass")]
    [InlineData("node", "untestable", "", 120, "fail")]
    [InlineData("node", "away dns", "", 999, "wait")]
    [InlineData("node", "check", "", 120, "fail")]
    [InlineData("node", "no-data", "", 120, "fail")]
    [InlineData("node", "check", "no-data", 999, "pass")]
    [InlineData("patient node", "dns", "", 599, "wait")]
    [InlineData("patient node", "dns", "", 600, "fail")]
    [InlineData("cluster", "dns", "", 299, "wait")]
    [InlineData("cluster", "dns", "", 300, "fail")]
    [InlineData("trial", "cut-off", "", 14, "wait")]
    [InlineData("trial", "cut-off", "", 15, "fail")]
    [InlineData("trial", "no-new-pod", "", 119, "wait")]
    [InlineData("trial", "unread", "", 299, "wait")]
    [InlineData("trial", "unread", "", 300, "fail")]
    [InlineData("trial", "away cut-off", "", 299, "wait")]
    [InlineData("trial", "away", "", 300, "fail")]
    public void Gate_answers(string gate, string now, string before, int seconds, string answer)
    {
        var state = new GateState { WaitingSince = TimeSpan.Zero, FailingSince = TimeSpan.Zero };
        var tolerance = state.Left(
            TimeSpan.FromSeconds(seconds), gate == "patient node" ? 600 : 0, gate == "cluster" ? 0 : 1, gate == "trial");

        AnswerOf(now, before, tolerance).ShouldBe(answer);
    }

    [Theory]
    [InlineData("sound", 0, "pass")]
    [InlineData("sound unread", 10, "wait")]
    [InlineData("sound unread", 0, "fail")]
    [InlineData("dns unread", 10, "fail")]
    [InlineData("away", 10, "fail")]
    public void Goal_answers(string now, int secondsLeft, string answer) =>
        AnswerOf(now, "", new(TimeSpan.Zero, TimeSpan.FromSeconds(secondsLeft))).ShouldBe(answer);

    [Fact]
    public void The_output_Health_keeps_its_released_form() => HealthJson.Of(Before).ShouldBe(Released);

    [Fact]
    public void A_stored_result_of_Jobs_opens()
    {
        var result = JsonSerializer.Deserialize<JobResult>("""
            {"Problems":[{"Key":"check/a","Text":"Not Ready."},{"Key":"check/b","Text":"No data.","IsMissingData":true}]}
            """)!;

        result.Problems.Select(problem => $"{problem.State} {problem.Cause}").ShouldBe(["False Not Ready.", "Unknown No data."]);
    }

    [Theory]
    [InlineData("shop", 1, true)]
    [InlineData("shop", 2, false)]
    [InlineData("new", 0, false)]
    public void A_workload_is_worse_only_with_fewer_available_pods_than_before(string key, long available, bool isWorse) =>
        IsWorse(Fault(key) with { Available = available }, Before).ShouldBe(isWorse);

    [Fact]
    public void An_earlier_problem_does_not_count_unless_data_is_missing()
    {
        IsWorse(Node, Before).ShouldBeFalse();
        IsWorse(Node, null).ShouldBeTrue();
        IsWorse(Node with { Key = "node/b" }, Before).ShouldBeTrue();
        IsWorse(Before.Problems[1], Before).ShouldBeTrue();
        IsWorse(Named["check"], Before).ShouldBeTrue();
        IsWorse(Fault("shop") with { Available = 5 }, Before with { Workloads = null }).ShouldBeTrue();
    }

    [Theory]
    [InlineData("healthy")]
    [InlineData("{}")]
    [InlineData("null")]
    [InlineData("""{"problems": [null]}""")]
    [InlineData("""{"problems": [{}]}""")]
    public void Another_string_is_no_baseline(string text) => Should.Throw<ConfigurationException>(() => HealthJson.Parse(text, "baseline"));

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
            suspicions = suspicions.After(TimeSpan.FromSeconds(15)) with { Failing = fails ? [Node.Key] : [] };
            var tolerance = new Tolerance(TimeSpan.FromMinutes(2), TimeSpan.FromMinutes(2)) { Used = suspicions };
            first = Expectation.Of(fails ? [Node] : [], null, tolerance).Fails ? look : null;
        }

        first.ShouldBe(counted);
    }

    private static Condition Fault(string key) => new Condition(key, "").Fails("", "");

    private static bool IsWorse(Condition problem, Baseline? baseline) => Expectation.Of([problem], baseline, Tolerance.None).Fails;

    private static string AnswerOf(string now, string before, Tolerance tolerance)
    {
        return Expectation.Of(Of(now), new("demo", Of(before)), tolerance) switch
        {
            { Passes: true } => "pass",
            { Waits: true } => "wait",
            _ => "fail",
        };

        static List<Condition> Of(string names) =>
            [.. names.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => Named[name])];
    }
}
