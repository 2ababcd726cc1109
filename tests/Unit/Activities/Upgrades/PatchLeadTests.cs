using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Upgrades.Patches;

namespace Masterplan.Activities.Tests.Upgrades;

public sealed class PatchLeadTests
{
    private static readonly DateTimeOffset Start = new(2027, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly ClusterSpec Follower = TestPlans.Plan("""
        kubernetes: {autoUpgrade: patch, autoUpgradeAfterDays: 2, autoUpgradeFollows: staging}
        maintenance: {masters: {minutes: 1440}}
        """).Spec;

    /// <summary>Each word is a day with the leader's patch number. With ! it has a fault, with ? a gap, and with ~ a run.</summary>
    [Theory]
    [InlineData("5 5 5", null)]
    [InlineData("6 6", null)]
    [InlineData("6 6 6", "v1.36.6")]
    [InlineData("6 6! 6 6", null)]
    [InlineData("6 6? 6 6", null)]
    [InlineData("6 6! 6 6 6", "v1.36.6")]
    [InlineData("6 6 6 6!", null)]
    [InlineData("6 6~ 6", "v1.36.6")]
    [InlineData("6 6 6~", null)]
    [InlineData("6~ 6~ 6", null)]
    [InlineData("6 6 6 5", null)]
    [InlineData("6 7 7", null)]
    [InlineData("6 6 6 7", "v1.36.6")]
    [InlineData("6 6 6 7 7 7", "v1.36.7")]
    [InlineData("9 9 9", null)]
    public void A_patch_is_due_after_the_leaders_healthy_days(string days, string? due)
    {
        var (lead, installed, now) = (new PatchLead("staging", []), new PatchRelease("", Start), Start);
        foreach (var day in days.Split(' '))
        {
            now = now.AddDays(1);
            if (installed.Version != $"v1.36.{day[0]}")
                installed = new($"v1.36.{day[0]}", now);
            lead = lead.After(installed, [ConditionOf(day[^1])], TimeSpan.FromDays(2), now);
        }

        var record = new PatchRecord { Releases = [new("v1.36.6", default), new("v1.36.7", default)], Lead = lead };
        var next = new PatchPolicy(Follower, KubernetesVersion.Parse("v1.36.5"), record).Next(now);

        (next?.At <= now ? next.Value.Version : null).ShouldBe(due);
    }

    [Theory]
    [InlineData("new", "prod", null)]
    [InlineData("new", "orphan", null)]
    [InlineData("new", "new", "new follows new.")]
    [InlineData("test", "prod", "test follows prod follows staging follows test.")]
    [InlineData("gone", "orphan", "gone follows orphan follows gone.")]
    [InlineData("new", "Prod", "no cluster 'Prod'")]
    public void Cycles_and_unknown_leaders_are_refused(string follower, string leader, string? fault)
    {
        var leaders = new Dictionary<string, string?> { ["test"] = "", ["staging"] = "test", ["prod"] = "staging", ["orphan"] = "gone" };

        (PatchLeader.FaultOf(follower, leader, leaders) ?? "accepted").ShouldContain(fault ?? "accepted");
    }

    private static Condition ConditionOf(char mark)
    {
        var dns = new Condition("dns", "dns");
        return mark switch
        {
            '!' => dns.Fails("", ""),
            '?' => dns.Unknown(""),
            '~' => dns.Fails("", "") with { ExplainedBy = "run" },
            _ => dns.Holds(),
        };
    }
}
