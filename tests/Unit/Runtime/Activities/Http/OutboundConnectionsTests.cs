using Masterplan.Runtime.Activities.Http;

namespace Masterplan.Runtime.Tests.Activities.Http;

/// <summary>The tables ask only for the decision, so even a broken guard sends nothing to their addresses.</summary>
public sealed class OutboundConnectionsTests
{
    [Theory]
    [InlineData("http://169.254.169.254/latest/meta-data")]
    [InlineData("http://2852039166/latest/meta-data")]
    [InlineData("http://[::ffff:169.254.169.254]/")]
    [InlineData("http://[64:ff9b::169.254.169.254]/")]
    [InlineData("http://[fe80::1]/")]
    [InlineData("http://[fd00:ec2::254]/")]
    public void Link_local_addresses_are_refused_even_where_private_ones_are_allowed(string url)
    {
        foreach (var connections in new OutboundConnections[] { new(allowsPrivate: false), new(allowsPrivate: true) })
            Should.Throw<ForbiddenAddressException>(() => connections.Check(new(url))).Message.ShouldContain("link-local address");
    }

    [Theory]
    [InlineData("http://127.0.0.1:5080/")]
    [InlineData("http://[::1]/")]
    [InlineData("http://10.1.2.3/")]
    [InlineData("http://172.31.0.1/")]
    [InlineData("http://192.168.1.1/")]
    [InlineData("http://[fd12::1]/")]
    [InlineData("http://[::ffff:10.1.2.3]/")]
    [InlineData("http://[64:ff9b::10.1.2.3]/")]
    public void Private_addresses_are_called_only_where_that_is_allowed(string url)
    {
        Should.Throw<ForbiddenAddressException>(() => new OutboundConnections(allowsPrivate: false).Check(new(url))).Message.ShouldContain("MASTERPLAN_ALLOW_PRIVATE_ADDRESSES");
        Should.NotThrow(() => new OutboundConnections(allowsPrivate: true).Check(new(url)));
    }

    [Theory]
    [InlineData("http://198.51.100.1/")]
    [InlineData("http://172.32.0.1/")]
    [InlineData("http://[2001:db8::1]/")]
    [InlineData("http://example.org/")]
    public void Public_addresses_are_called(string url) => Should.NotThrow(() => new OutboundConnections(allowsPrivate: false).Check(new(url)));

    [Fact]
    public async Task A_name_that_stands_for_this_machine_is_found_out_when_it_is_called()
    {
        await using var peer = await WebPeer.StartAsync((_, _) => Task.CompletedTask);
        using var http = new HttpClient(new OutboundConnections(allowsPrivate: false).CreateHandler());
        var url = new Uri(peer.Address.Replace("127.0.0.1", "localhost"));

        var failure = await Should.ThrowAsync<HttpRequestException>(() => http.GetAsync(url, TestContext.Current.CancellationToken));

        failure.InnerException.ShouldBeOfType<ForbiddenAddressException>();
        peer.Requests.ShouldBeEmpty();
    }
}
