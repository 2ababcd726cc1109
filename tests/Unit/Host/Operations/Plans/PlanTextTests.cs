using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Migrations;
using Masterplan.Operations.Plans;

namespace Masterplan.Host.Tests.Operations.Plans;

public sealed class PlanTextTests
{
    private static readonly FieldChange[] Fields =
    [
        new("workerPools[web].taints", null, "[]"),
        new("workerPools[web].count", null, "2"),
        new("workerPools[web].publicAddress", null, "false"),
        new("workerPools[db].labels[empty]", null, "\"\""),
    ];

    private static readonly RunPreview Plan = new("demo")
    {
        Losses = ["Pod 'a' is lost.", "Pod 'b' is lost."],
        Changes = [.. Fields.Select(change => $"{change}")],
        ChangedFields = Fields,
        Steps = [.. Enumerable.Range(1, 12).SelectMany(number => StepsOf($"w-{number}")), StepOf("w-12", "revert", "file", "w-12: /etc/hosts")],
    };

    [Fact]
    public void A_plan_opens_with_its_summary_and_says_repeated_lines_once() =>
        string.Join('\n', PlanText.Lines(Plan, isVerbose: false)).ShouldBe("""
            In all: 48 to change, 12 to evict, 1 to revert, on 12 nodes.
            Lost for good:
              Pod 'a' is lost.
              Pod 'b' is lost.
            Change: workerPools[web]: added (count: 2, publicAddress: false)
            Change: workerPools[db].labels[empty]: (none) -> ""
            w-1, w-2, w-3, w-4, w-5 and 6 more:
              cordon   node (each)
              evict    its pods
              change   3 files
            w-12:
              cordon   node 'w-12'
              evict    its pods
              change   3 files
              revert   /etc/hosts
            Repeated lines are folded; --verbose shows all.
            """);

    [Fact]
    public void A_cordon_that_the_run_removes_again_is_one_line()
    {
        var plan = Plan with { Steps = [.. StepsOf("w-1"), StepOf("w-1", "change", "api", "Uncordoning node 'w-1'")] };

        var lines = PlanText.Lines(plan, isVerbose: false).Where(line => line.Contains("ordon", StringComparison.Ordinal));

        lines.ShouldBe(["  cordon   the node during these changes"]);
    }

    [Fact]
    public void The_eviction_of_an_add_ons_replica_is_not_taken_for_a_drain()
    {
        const string Replica = "a replica of 'coredns' that shares its node with another";
        var step = new PlannedStep(null, "delete", "api", $"Evicting {Replica}");
        var plan = Plan with { Steps = [step with { Verb = Verbs.Evict, SubjectKind = Subjects.AddOn, SubjectName = "coredns" }] };

        PlanText.Lines(plan, isVerbose: false).ShouldContain($"  evict    {Replica}");
    }

    [Theory]
    [InlineData("create", "api", "Labelling node 'w'", "label    node 'w'")]
    [InlineData("revert", "api", "Labelling node 'w'", "revert   Labelling node 'w'")]
    [InlineData("delete", "api", "Removing member 'w' from infra-etcd", "remove   member 'w' from infra-etcd")]
    [InlineData("delete", "file", "w: /etc/hosts removed", "delete   /etc/hosts")]
    public void A_line_has_one_verb(string action, string kind, string what, string line) =>
        PlanRow.Of(StepOf("w", action, kind, what), "w").Line.ShouldBe(line);

    [Fact]
    public void A_verbose_plan_has_every_step_and_change()
    {
        var lines = PlanText.Lines(Plan, isVerbose: true).ToList();

        lines.Count(line => line[0] == ' ').ShouldBe(Plan.Steps.Count + Plan.Losses.Count);
        lines.Count(line => line.StartsWith("Change: ", StringComparison.Ordinal)).ShouldBe(Plan.Changes.Count);
    }

    private static PlannedStep StepOf(string node, string action, string kind, string what)
    {
        var data = ChangeSentences.Read(ChangeLog.KindOf(kind), what);
        return new(node, action, kind, what) { Verb = data.Verb, SubjectKind = data.Kind, SubjectName = data.Name };
    }

    private static PlannedStep[] StepsOf(string node) =>
    [
        StepOf(node, "change", "api", $"Cordoning node '{node}'"),
        StepOf(node, "delete", "api", $"Evicting pod 'default/of{node}' from '{node}'"),
        .. "abc".Select(file => StepOf(node, "change", "file", $"{node}: /etc/{file}")),
    ];
}
