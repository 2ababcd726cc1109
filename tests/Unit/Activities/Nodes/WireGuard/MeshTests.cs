using System.Text;
using CsCheck;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Nodes.WireGuard;

public sealed class MeshTests
{
    private static readonly Mesh Mesh = new(new(), new(TunnelState.On), [NodeOf("a"), NodeOf("b"), NodeOf("c")]);

    [Theory]
    [InlineData("", "", null)]
    [InlineData("key 1 a", "#", "lacks the device wg-pods1")]
    [InlineData("key 1 a", "key 1 z", "has a key that its peers do not know")]
    [InlineData("key 1 a", "key 1 \"", "lacks the device wg-pods1")]
    [InlineData("peer 1 c", "#", "lacks the key of 'c'")]
    [InlineData("send 1", "#", "has a wrong route for pod traffic")]
    [InlineData("require", "#", "lacks the rules that drop plain text")]
    [InlineData("applied ", "applied 0", "has old settings")]
    public void A_report_is_compared_with_the_settings(string part, string replacement, string? fault)
    {
        var output = part.Length == 0 ? OutputOf("a") : OutputOf("a").Replace(part, replacement);

        Mesh.FaultOf(Mesh.Find("a")!, TunnelReport.Parse(output)!).ShouldBe(fault);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(205, false)]
    [InlineData(241, true)]
    [InlineData(-1, true)]
    public void A_pair_needs_a_recent_handshake(int age, bool isUnconnected)
    {
        var reports = Mesh.Nodes.ToDictionary(node => node.Name, node => TunnelReport.Parse(OutputOf(node.Name))!);
        reports["c"] = TunnelReport.Parse(OutputOf("c").Replace($"{KeyOf("a")} 7", $"{KeyOf("a")} {age}"))!;

        Mesh.Unconnected(1, reports).ShouldBe(isUnconnected ? [("a", "c")] : []);
    }

    [Fact]
    public Task No_damaged_report_brings_anything_but_a_key_into_the_settings() =>
        Gen.Const(Encoding.UTF8.GetBytes(OutputOf("a"))).Damaged(Gen.Byte.Array[0, 3]).HoldsAsync(
            300,
            bytes => (TunnelReport.Parse(Encoding.UTF8.GetString(bytes)) ?? TunnelReport.Empty).Keys.Values
                .ShouldAllBe(key => Convert.FromBase64String(key).Length == 32),
            Encoding.UTF8.GetString);

    private static string KeyOf(string node) => $"{node}{new string('A', 42)}=";

    private static MeshNode NodeOf(string name) => new(
        new("instance", name, name, "192.0.2.1", ""), "192.0.2.1", IsInService: true, new(name, new Dictionary<int, string> { [1] = KeyOf(name) }, ""));

    private static string OutputOf(string node)
    {
        var peers = Mesh.Nodes.Where(other => other.Name != node).Select(other => $"peer 1 {KeyOf(other.Name)} 7\n");
        return $"applied {Mesh.Digest}\nkey 1 {KeyOf(node)}\n{string.Concat(peers)}send 1\nrequire\nend\n";
    }
}
