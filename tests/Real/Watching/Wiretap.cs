using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;

namespace Masterplan.Real.Watching;

/// <summary>Counts frames on the lab's switch, in whose network namespace the tests run.</summary>
internal sealed class Wiretap : IDisposable
{
    /// <summary>ping repeats a pattern of at most 16 bytes.</summary>
    public const string Marker = "-MARKER-OF-A-POD";

    private const int Ethernet = 14;
    private const int AllProtocols = 0x0300;
    private const byte Udp = 17;

    private static readonly byte[] MarkerBytes = Encoding.ASCII.GetBytes(Marker);

    private readonly Socket _socket = new(AddressFamily.Packet, SocketType.Raw, (ProtocolType)AllProtocols);
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private Frames _frames;

    public Wiretap()
    {
        _socket.ReceiveBufferSize = 8 << 20;
        _ = Task.Run(ListenAsync);
    }

    public Frames Seen
    {
        get
        {
            lock (_gate)
                return _frames;
        }
    }

    public void Reset()
    {
        lock (_gate)
            _frames = default;
    }

    public void Dispose()
    {
        _stop.Cancel();
        _socket.Dispose();
        _stop.Dispose();
    }

    private static Frames Classify(ReadOnlySpan<byte> frame)
    {
        if (frame.Length < Ethernet + 28 || BinaryPrimitives.ReadUInt16BigEndian(frame[12..]) != 0x0800)
            return default;

        var packet = frame[Ethernet..];
        var port = packet[9] == Udp ? BinaryPrimitives.ReadUInt16BigEndian(packet[22..]) : 0;
        var isForPod = packet[16..18] is [10, 244];
        return new(
            Marked: packet.IndexOf(MarkerBytes) >= 0 ? 1 : 0,
            Plain: port == 8472 || isForPod ? 1 : 0,
            Encrypted: port is 51871 or 51872 ? 1 : 0);
    }

    private async Task ListenAsync()
    {
        var (buffer, token) = (new byte[1 << 16], _stop.Token);
        while (!token.IsCancellationRequested)
        {
            var length = await _socket.ReceiveAsync(buffer, token);
            var one = Classify(buffer.AsSpan(0, length));
            lock (_gate)
                _frames = new(_frames.Marked + one.Marked, _frames.Plain + one.Plain, _frames.Encrypted + one.Encrypted);
        }
    }
}

/// <param name="Marked">Frames in which the marker can be read.</param>
/// <param name="Plain">Frames of vxlan, or for a pod's address.</param>
/// <param name="Encrypted">Frames of WireGuard.</param>
internal readonly record struct Frames(int Marked, int Plain, int Encrypted);
