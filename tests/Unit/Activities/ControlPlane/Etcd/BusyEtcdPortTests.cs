using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Tests.ControlPlane.Etcd;

public sealed class BusyEtcdPortTests
{
    private const string Member = "192.0.2.11:2380 etcd 8, 127.0.0.1:2379 etcd 8, 192.0.2.11:2379 etcd 8, 127.0.0.1:2381 etcd 8";

    /// <summary>Each listener has its address, its process and its pid.</summary>
    [Theory]
    [InlineData("", "")]
    [InlineData(Member, "")]
    [InlineData("192.0.2.11:2380 etcd 8", "")]
    [InlineData($"127.0.0.2:2379 socat 9, {Member}", "")]
    [InlineData("0.0.0.0:12379 socat 9", "")]
    [InlineData("0.0.0.0:2379 socat 9", "2379 socat (pid 9)")]
    [InlineData("192.0.2.11:2380 socat 9", "2380 socat (pid 9)")]
    [InlineData("[::]:2381 socat 9, 192.0.2.11:2380 etcd 8", "2381 socat (pid 9)")]
    [InlineData("*:2380 python3 9, *:2379 python3 9", "2379 python3 (pid 9), 2380 python3 (pid 9)")]
    [InlineData("127.0.0.1:2379 etcd 7, 192.0.2.11:2379 etcd 7", "2379 etcd (pid 7)")]
    public void A_port_is_busy_if_only_others_than_the_member_listen_at_it(string listeners, string busy)
    {
        var lines =
            from listener in listeners.Split(", ", StringSplitOptions.RemoveEmptyEntries)
            let words = listener.Split(' ')
            select $"LISTEN 0      5    {words[0]}    0.0.0.0:*    users:((\"{words[1]}\",pid={words[2]},fd=5))   ";

        var found = BusyEtcdPort.Find(string.Join('\n', lines), "demo-master-1", EtcdCluster.Infra);

        string.Join(", ", found.Select(port => $"{port.Port} {port.Process}")).ShouldBe(busy);
    }

    [Theory]
    [InlineData("""users:(("my server",pid=9,fd=5),("my server",pid=10,fd=5))""", "my server (pid 9)")]
    [InlineData("users:((\"a\u001bb\",pid=9,fd=5))", "a b (pid 9)")]
    [InlineData("", "a process that ss does not name")]
    public void The_text_names_any_holder(string users, string holder) =>
        BusyEtcdPort.Find($"LISTEN 0 5 *:12380 *:* {users}", "demo-master-1", EtcdCluster.Kubernetes).ShouldHaveSingleItem().Text
            .ShouldBe($"Port 12380 of node 'demo-master-1', which kubernetes-etcd needs, is held by {holder}.");
}
