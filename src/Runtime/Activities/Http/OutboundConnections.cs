using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities.Http;

/// <summary>
/// Checks the addresses of requests from workflows, webhooks and specs. Link-local addresses are always refused, because cloud metadata
/// services expose credentials there.
/// </summary>
public sealed class OutboundConnections(bool allowsPrivate)
{
    /// <summary>The caller disposes of the handler.</summary>
    public SocketsHttpHandler CreateHandler() => new(
        )
    { PooledConnectionLifetime = TimeSpan.FromMinutes(2), UseCookies = false, ConnectCallback = ConnectAsync };

    /// <summary>
    /// Checks only literal addresses. Names are checked when they are resolved. Throws <see cref="ForbiddenAddressException"/>.
    /// </summary>
    public void Check(Uri url)
    {
        if (IPAddress.TryParse(url.Host.Trim('[', ']'), out var literal))
            Check(url.Host, literal, allowsPrivate);
    }

    /// <summary>For protocols other than HTTP. Throws <see cref="ForbiddenAddressException"/>.</summary>
    public ValueTask<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken) =>
        ConnectAsync(host, port, allowsPrivate, cancellationToken);

    private ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var host = context.DnsEndPoint.Host;
        // The operator's proxy may have a private address.
        var isProxy = context.InitialRequestMessage.RequestUri?.IdnHost.Trim('[', ']') != host.Trim('[', ']');
        return ConnectAsync(host, context.DnsEndPoint.Port, isProxy || allowsPrivate, cancellationToken);
    }

    private static async ValueTask<Stream> ConnectAsync(string host, int port, bool allowsPrivate, CancellationToken cancellationToken)
    {
        var addresses = await Dns.GetHostAddressesAsync(host, cancellationToken);
        foreach (var address in addresses)
            Check(host, address, allowsPrivate);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static void Check(string host, IPAddress address, bool allowsPrivate)
    {
        if (AddressRanges.IsLinkLocal(address))
            throw new ForbiddenAddressException(
                $"'{host}' has a link-local address, which requests must not use: cloud metadata services expose credentials there.");
        if (!allowsPrivate && AddressRanges.IsPrivate(address))
            throw new ForbiddenAddressException(
                $"'{host}' has a loopback or private address, which is refused by default. To allow such addresses, set "
                    + "MASTERPLAN_ALLOW_PRIVATE_ADDRESSES=true on the host.");
    }
}

public sealed class ForbiddenAddressException(string message) : RuntimeException(message);

/// <summary>Also covers IPv4-mapped and NAT64 addresses.</summary>
internal static class AddressRanges
{
    private static readonly IPNetwork[] LinkLocal =
    [
        IPNetwork.Parse("169.254.0.0/16"), IPNetwork.Parse("fe80::/10"),
        // EC2's metadata service on IPv6 is outside the link-local range.
        IPNetwork.Parse("fd00:ec2::254/128"),
    ];

    private static readonly IPNetwork[] Private =
    [
        IPNetwork.Parse("0.0.0.0/8"), IPNetwork.Parse("10.0.0.0/8"), IPNetwork.Parse("100.64.0.0/10"),
        IPNetwork.Parse("127.0.0.0/8"), IPNetwork.Parse("172.16.0.0/12"), IPNetwork.Parse("192.168.0.0/16"),
        IPNetwork.Parse("::/127"), IPNetwork.Parse("fc00::/7"),
    ];

    /// <summary>NAT64 prefixes. The last four bytes are an IPv4 address.</summary>
    private static readonly IPNetwork[] Translated = [IPNetwork.Parse("64:ff9b::/96"), IPNetwork.Parse("64:ff9b:1::/48")];

    public static bool IsLinkLocal(IPAddress address) => Array.Exists(LinkLocal, network => network.Contains(Plain(address)));

    public static bool IsPrivate(IPAddress address) => Array.Exists(Private, network => network.Contains(Plain(address)));

    private static IPAddress Plain(IPAddress address)
    {
        if (address.AddressFamily == AddressFamily.InterNetwork)
            return address;
        if (address.IsIPv4MappedToIPv6)
            return address.MapToIPv4();
        var plain = new IPAddress(address.GetAddressBytes());
        return Array.Exists(Translated, network => network.Contains(plain))
            ? new IPAddress(BinaryPrimitives.ReadUInt32LittleEndian(plain.GetAddressBytes().AsSpan(12)))
            : plain;
    }
}
