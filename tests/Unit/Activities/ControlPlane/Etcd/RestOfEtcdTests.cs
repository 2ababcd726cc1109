using Masterplan.Activities.ControlPlane.Etcd;

namespace Masterplan.Activities.Tests.ControlPlane.Etcd;

/// <summary>Whether etcd keeps its quorum after a deletion. In a row, + is a member that answers. The last member leaves.</summary>
public sealed class RestOfEtcdTests
{
    [Theory]
    [InlineData("+++", null, true)]
    [InlineData("++-", null, true)]
    [InlineData("+-+", null, false)]
    [InlineData("++-", "NOSPACE", true)]
    [InlineData("+++--", "NOSPACE", true)]
    [InlineData("+++", "NOSPACE", false)]
    [InlineData("++---", "NOSPACE", false)]
    [InlineData("++-", "CORRUPT", false)]
    public void A_full_etcd_lets_only_a_dead_member_go(string row, string? alarm, bool mayGo)
    {
        string[] alarms = alarm is null ? [] : [$"memberID:1 alarm:{alarm}"];
        var members = row.Select((state, index) =>
            new EtcdMember($"master-{index + 1}", IsLearner: false, state == '+' ? StatusOf(index + 1) : null));

        var rest = EtcdVerdict.JudgeRest(new([.. members], LinearizableRead: true, alarms), $"master-{row.Length}");

        rest.HasQuorum.ShouldBe(mayGo, rest.Summary);

        EtcdMemberStatus StatusOf(int id) => new("cluster", $"{id}", Leader: "1", RaftTerm: 2, 10, 10, "3.6.0", alarms);
    }
}
