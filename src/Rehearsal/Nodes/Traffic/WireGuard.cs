using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Workflows.Steps;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Traffic;

/// <summary>What happens to a pod's packet on its way to another machine.</summary>
internal enum Passage
{
    PlainText,
    Encrypted,

    /// <summary>The two machines do not agree on plain text or on a tunnel.</summary>
    Dropped,

    /// <summary>A security group does not admit the tunnel.</summary>
    Blocked,

    /// <summary>One of the two machines lacks the other's key.</summary>
    UnknownKey,
}

/// <summary>Does the work of wireguard.sh. Keys are on the disk, and everything else ends with a reboot.</summary>
internal sealed class WireGuard(SimulatedMachine machine)
{
    private const string AppliedFile = "/run/masterplan-wireguard";
    private const string Folder = "/etc/wireguard";

    private static readonly string[] Programs = ["iptables-restore", "wg", "wg-quick", "ip"];

    /// <summary>Each test of traffic asks for this, so the disk is read only after a change.</summary>
    private (string Boot, Settings? Settings) _applied = ("unread", null);

    public bool IsConfigured => Applied is not null;

    public bool DropsPlainText => Applied?.State.IsRequired == true;

    /// <summary>Without a device, the route through it is gone.</summary>
    public bool SendsPlainText => !DropsPlainText && Sending == 0;

    public IEnumerable<string> OwnKeys => Tunnels.Select(KeyOf).OfType<string>();

    public IEnumerable<string> KnownKeys => Applied?.Peers.Keys.Select(peer => peer.Key) ?? [];

    private bool HasDevices => machine.IsUp && !machine.Network.Has(NetworkFault.LostTunnel);

    private IEnumerable<int> Tunnels => Applied is not null && HasDevices ? Applied.State.Tunnels : [];

    private int Sending => Applied is not null && HasDevices ? Applied.State.Sending : 0;

    private Settings? Applied
    {
        get
        {
            var (boot, known) = (machine.State.BootId, _applied);
            if (known.Boot == boot)
                return known.Settings;

            var text = machine.Disk.ReadText(AppliedFile);
            _applied = (boot, text is null ? null : new(text));
            return _applied.Settings;
        }
    }

    public Passage PassageTo(SimulatedMachine other)
    {
        var theirs = other.Network.WireGuard;
        if (Sending == 0)
            return DropsPlainText || theirs.DropsPlainText ? Passage.Dropped : Passage.PlainText;

        return Through(Sending, theirs, other);
    }

    /// <summary>Null for a command that has nothing to do with WireGuard.</summary>
    internal CommandResult? Run(string[] argv)
    {
        switch (argv)
        {
            case [TunnelFiles.Program, "apply"]:
                return Apply();
            case [TunnelFiles.Program, "report"]:
                return Ok(string.Join('\n', Report().Append("end")));
            case ["ip", "-o", "link", "show", "type", "wireguard"]:
                return Ok(string.Concat(Tunnels.Select(tunnel => $"9: {TunnelFiles.DeviceOf(tunnel)}: <POINTOPOINT,NOARP,UP> mtu 1440\n")));
            case ["ip", "link", "del" or "delete", var device] when Tunnels.Select(TunnelFiles.DeviceOf).Contains(device):
                machine.Network.Set(NetworkFault.LostTunnel);
                return Ok();
            default:
                return null;
        }
    }

    private static string KeyFileOf(int tunnel) => $"{Folder}/{TunnelFiles.DeviceOf(tunnel)}.conf";

    private Passage Through(int tunnel, WireGuard theirs, SimulatedMachine other)
    {
        if (!theirs.Tunnels.Contains(tunnel))
            return Passage.Dropped;

        var (there, back) = (AddressOf(tunnel, theirs), theirs.AddressOf(tunnel, this));
        if (!other.Addresses.Contains(there) || !machine.Addresses.Contains(back))
            return Passage.UnknownKey;

        // Security groups do not apply in a private network.
        var (network, port) = (machine.World.Network, Applied!.Ports[tunnel]);
        var isAdmitted = other.Hardware.PrivateAddresses.Contains(there) || there != other.Address
            || (network.Admits(machine.Id, other.Id, "udp", port) && network.Admits(other.Id, machine.Id, "udp", port));
        return isAdmitted ? Passage.Encrypted : Passage.Blocked;
    }

    private string AddressOf(int tunnel, WireGuard peer) => Applied?.Peers.GetValueOrDefault((tunnel, peer.KeyOf(tunnel) ?? "")) ?? "";

    private string? KeyOf(int tunnel)
    {
        var privateKey = machine.Disk.Read(KeyFileOf(tunnel));
        return privateKey is null ? null : Convert.ToBase64String(SHA256.HashData(privateKey));
    }

    private CommandResult Apply()
    {
        if (machine.Disk.ReadText(TunnelFiles.SettingsPath) is not { } text)
            return Fail(1, $"{TunnelFiles.SettingsPath}: No such file or directory");

        var settings = new Settings(text);
        var needed = settings.State.IsOff ? Programs[..1] : Programs;
        if (Array.Find(needed, machine.Programs.Lacks) is { } missing)
            return Fail(127, $"{missing}: command not found");

        var keyFiles = settings.State.Tunnels.Select(KeyFileOf).ToList();
        var present = machine.Disk.List(Folder).Select(name => $"{Folder}/{name}").Where(path => path.EndsWith(".conf")).ToList();
        foreach (var old in present.Except(keyFiles))
            machine.Disk.Delete(old);
        foreach (var file in keyFiles.Except(present))
            machine.Disk.WriteText(file, $"[Interface]\nPrivateKey = {Surroundings.Current.NewId()}\n", "0600");

        _applied = (machine.State.BootId, settings);
        machine.Disk.WriteText(AppliedFile, text);
        machine.Network.Set(NetworkFault.LostTunnel, isOn: false);
        machine.World.Network.Changed.Raise();
        return Ok();
    }

    private IEnumerable<string> Report()
    {
        if (Applied is not { } settings)
            yield break;

        yield return $"applied {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(settings.Text)))}";
        foreach (var tunnel in Tunnels)
        {
            var own = KeyOf(tunnel);
            yield return $"key {tunnel} {own}";
            foreach (var (peer, address) in settings.Peers.Where(peer => peer.Key.Tunnel == tunnel && peer.Key.Key != own))
                yield return $"peer {tunnel} {peer.Key} {(HasHandshake(tunnel, address) ? 10 : -1)}";
        }

        if (Sending != 0)
            yield return $"send {Sending}";
        if (DropsPlainText)
            yield return "require";
    }

    private bool HasHandshake(int tunnel, string address) =>
        machine.World.Network.At(address) is { } other && Through(tunnel, other.Network.WireGuard, other) == Passage.Encrypted;

    private sealed class Settings
    {
        public Settings(string text)
        {
            (Text, State) = (text, TunnelFiles.StateIn(text));
            foreach (var line in text.Split('\n').Select(line => line.Split(' ')))
            {
                if (line is ["accept", var accepted, var port])
                    Ports[int.Parse(accepted)] = int.Parse(port);
                if (line is ["peer", var tunnel, var key, var address])
                    Peers[(int.Parse(tunnel), key)] = address;
            }
        }

        public string Text { get; }

        public TunnelState State { get; }

        public Dictionary<int, int> Ports { get; } = [];

        /// <summary>The address of each key.</summary>
        public Dictionary<(int Tunnel, string Key), string> Peers { get; } = [];
    }
}
