using System.Diagnostics;
using System.Text;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Tests.Support;

namespace Masterplan.Rehearsals.Tunnel;

/// <summary>Debian's kernel in QEMU, with software emulation and without a network card. It has the nodes' tunnel script.</summary>
public sealed class KernelGuest : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("masterplan-kernel-");
    private Process? _qemu;

    private string Console => Path.Combine(_folder.FullName, "console");

    public async ValueTask InitializeAsync()
    {
        await UserShell.AdministerAsync("""
            "$1/Support/install-packages" qemu-system-x86_64:qemu-system-x86 cpio /sbin/depmod:kmod
            "$1/System/Rehearsals/Tunnel/build" "$2"
            """, Repository.PathOf("tests"), _folder.FullName);

        string[] machine = ["-accel", "tcg", "-m", "1024", "-nodefaults", "-display", "none", "-no-reboot"];

        // At random addresses, QEMU would translate a program's code again at each start.
        string[] boot = ["-kernel", "kernel", "-initrd", "initrd", "-append", "console=ttyS0 panic=-1 quiet norandmaps mitigations=off"];
        _qemu = Process.Start(new ProcessStartInfo("qemu-system-x86_64", [.. machine, .. boot, "-serial", "file:console", "-serial", "stdio"])
        {
            WorkingDirectory = _folder.FullName,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        });

        (await NextLineAsync()).ShouldBe("ready");
        await RunAsync($"{Writing(TunnelFiles.Script.Content, TunnelFiles.Program)}; chmod +x {TunnelFiles.Program}");
    }

    /// <summary>The command that writes a file.</summary>
    public static string Writing(ReadOnlyMemory<byte> content, string path) =>
        $"base64 --decode <<<{Convert.ToBase64String(content.Span)} >{path}";

    /// <summary>Runs a script that must succeed. It can use the functions of network.sh.</summary>
    public async Task<string> RunAsync(string script)
    {
        var (succeeded, output) = await TryAsync(script);
        succeeded.ShouldBeTrue($"{script}\n{output}");
        return output;
    }

    public async Task<(bool Succeeded, string Output)> TryAsync(string script)
    {
        await _qemu!.StandardInput.WriteLineAsync(Convert.ToBase64String(Encoding.UTF8.GetBytes(script)));
        var answer = (await NextLineAsync()).Split(' ');
        return (answer[0] == "0", Encoding.UTF8.GetString(Convert.FromBase64String(answer[1])));
    }

    public async ValueTask DisposeAsync()
    {
        if (_qemu is not null)
        {
            _qemu.Kill();
            await _qemu.WaitForExitAsync();
            _qemu.Dispose();
        }

        _folder.Delete(recursive: true);
    }

    private async Task<string> NextLineAsync() =>
        await _qemu!.StandardOutput.ReadLineAsync().WaitAsync(UserShell.Guard)
        ?? throw new InvalidOperationException($"The guest has ended. Its console shows:\n{await File.ReadAllTextAsync(Console)}");
}
