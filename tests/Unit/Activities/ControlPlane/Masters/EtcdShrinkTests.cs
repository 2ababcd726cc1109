using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.ControlPlane.Masters;

namespace Masterplan.Activities.Tests.ControlPlane.Masters;

public sealed class EtcdShrinkTests
{
    /// <summary>A letter for each member: Leader, Follower, Down, Never started, Stranger.</summary>
    [Theory]
    [InlineData("LFF", 1, "remove m2")]
    [InlineData("LFD", 1, "remove m3")]
    [InlineData("FFL", 1, "move m3 to m1")]
    [InlineData("FL", 1, "move m2 to m1")]
    [InlineData("L", 1, "done")]
    [InlineData("DLF", 1, "wait")]
    [InlineData("FFLFD", 3, "remove m5")]
    [InlineData("LFFDD", 3, "remove m4")]
    [InlineData("LFFN", 3, "remove url4")]
    [InlineData("LDFFF", 3, "wait")]
    [InlineData("LF", 3, "wait")]
    [InlineData("LFFS", 3, "wait")]
    public void No_change_costs_the_quorum(string members, int staying, string expected)
    {
        var status = new EtcdMemberStatus("c", "", $"{members.IndexOf('L') + 1}", 2, 10, 10, "3.6.0", [], 1, 1);
        var seen = members.Select((kind, index) => Member(kind, index + 1, status with { MemberId = $"{index + 1}" }));
        string[] names = ["m1", "m2", "m3", "m4", "m5"];

        var next = EtcdShrink.Next(new([.. seen], LinearizableRead: true, []), new(names[..staying], names[staying..]));

        var actual = next switch
        {
            EtcdShrink.Remove remove => $"remove {remove.Member.Name}",
            EtcdShrink.MoveLeader move => $"move {move.From.Name} to {move.To.Name}",
            EtcdShrink.Wait => "wait",
            _ => "done",
        };
        actual.ShouldBe(expected);
    }

    private static EtcdMember Member(char kind, int number, EtcdMemberStatus status) => kind switch
    {
        'N' => new($"url{number}", IsLearner: true, null, PeerUrl: $"url{number}"),
        'S' => new("stranger", IsLearner: false, status),
        _ => new($"m{number}", IsLearner: false, kind == 'D' ? null : status),
    };
}
