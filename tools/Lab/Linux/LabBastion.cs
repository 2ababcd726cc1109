using System.Diagnostics;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Lab.Linux;

/// <summary>A forwarding-only sshd from the nodes' image, with its own address on the switch.</summary>
internal sealed class LabBastion(BaseImage image, string folder) : IAsyncDisposable
{
    public const string Secret = "bastion";

    private const string Address = "10.88.200.2";
    private const string Group = "bastion";
    private const int Number = 999;

    private const string Configuration = """
        Port 2222
        HostKey /run/bastion/host
        AuthorizedKeysFile /run/bastion/authorized
        StrictModes no
        AllowTcpForwarding local
        MaxSessions 0
        PidFile none
        LogLevel INFO

        """;

    private const string Script = """
        mount --rbind /dev "$1/dev" && mount -t tmpfs tmpfs "$1/run" && mkdir "$1/run/sshd" && cp -r "$2" "$1/run/bastion" &&
        chmod 600 "$1/run/bastion/host" && exec chroot "$1" /usr/sbin/sshd -D -e -f /run/bastion/sshd_config
        """;

    private readonly SshKey _hostKey = SshKey.Create("bastion");
    private string? _space;
    private Process? _sshd;

    /// <summary>The key of the account. It belongs into the secret <see cref="Secret"/>.</summary>
    public SshKey Login { get; } = SshKey.Create("masterplan");

    public BastionSpec Spec =>
        new() { Address = Address, Port = 2222, User = "root", HostKey = _hostKey.PublicKey, PrivateKey = $"${{secret:{Secret}}}" };

    /// <summary>Returns when it listens.</summary>
    public async Task StartAsync()
    {
        var files = Directory.CreateDirectory(Path.Combine(folder, Group)).FullName;
        await File.WriteAllTextAsync($"{files}/sshd_config", Configuration);
        await File.WriteAllTextAsync($"{files}/host", _hostKey.PrivateKey.TrimEnd() + "\n");
        await File.WriteAllTextAsync($"{files}/authorized", Login.PublicKey + "\n");
        _space ??= await Switch.PlugAsync(Number, new(Guid.Empty, Group, Address, "", 1, 0, 0));
        string[] inside = ["nsenter", $"--net={_space}", "unshare", "--mount", "sh", "-c", Script, "sh"];
        _sshd = Cgroup.Start(Switch.Name, Group, [.. inside, image.Disk, files]);

        var first = await _sshd.StandardError.ReadLineAsync();
        if (first?.StartsWith("Server listening", StringComparison.Ordinal) != true)
            throw new LabException($"The bastion's sshd did not start: {first}");

        _ = _sshd.StandardError.ReadToEndAsync();
    }

    /// <summary>Ends its connections too.</summary>
    public async Task StopAsync()
    {
        await Cgroup.EndAsync(Switch.Name, Group);
        _sshd?.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await Switch.UnplugAsync(Number);
    }
}
