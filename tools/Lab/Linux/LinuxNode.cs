using System.Diagnostics;
using Masterplan.Rehearsal.Machines;

namespace Masterplan.Lab.Linux;

/// <summary>
/// A node: an overlay over the base image as its disk, a network namespace, and systemd as the first process of a container that
/// systemd-nspawn makes. What is on its disk stays over reboots and power cuts.
/// </summary>
internal sealed class LinuxNode(LabFolder lab, BaseImage image, NodeSoftware software, Firewall firewall, int number, Machine machine)
{
    private const int RebootCode = 133;
    private const string PowerOff = "RTMIN+4";

    /// <summary>A systemd that has only just been started takes no signal yet.</summary>
    private static readonly TimeSpan SignalAgainAfter = TimeSpan.FromSeconds(2);

    /// <summary>The nodes' InhibitDelayMaxSec.</summary>
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(60);
    private readonly string folder = $"{lab.Path}/{LabFolder.NodePrefix}{number}";
    private Task running = Task.CompletedTask;
    private volatile bool isWanted;
    private Process? container;

    public Machine Machine => machine;

    /// <summary>The disk, seen from outside.</summary>
    public string Root => $"{folder}/root";

    /// <summary>Its <c>/dev/disk/by-id</c>, seen from outside. What is attached stays over reboots.</summary>
    public string Disks => $"{folder}/disks";

    /// <summary>The path of its network namespace; empty before it has one.</summary>
    public string Space { get; private set; } = "";

    /// <summary>Whether it is switched on.</summary>
    public bool IsOn => container is { HasExited: false };

    private string Group => $"{LabFolder.NodePrefix}{number}";

    /// <summary>Makes disk and network, and applies the user data as the first boot does.</summary>
    /// <exception cref="LabException">Ignition refused the user data, or could not carry it out.</exception>
    public async Task CreateAsync(string? authorizedKey = null)
    {
        foreach (var part in new[] { "up", "work", "root", "disks", "containerd", "ignition" })
            Directory.CreateDirectory($"{folder}/{part}");
        var space = await Switch.PlugAsync(number, machine);
        await firewall.OpenAsync(space);
        Space = space;
        var disk = software.Real is null ? image.Disk : $"{software.Real}/disk:{image.Disk}";
        // Volatile, because the page cache outlives a node's power cut. A flush would only make all nodes wait for the one disk.
        await Tool.RunAsync(
            "mount", "-t", "overlay", "overlay", "-o", $"volatile,lowerdir={disk},upperdir={folder}/up,workdir={folder}/work", Root);
        await File.WriteAllTextAsync($"{Root}/etc/hosts", $"127.0.0.1 localhost\n{machine.Address} {machine.Name}\n");
        await File.WriteAllTextAsync($"{Root}/etc/ssh/lab_keys", $"{authorizedKey}\n");
        if (software.Real is not null)
            await Tool.RunAsync(
                "/bin/sh",
                "-c",
                $"cp -al {software.Real}/containerd {folder}/ && cd {folder}/containerd "
                    + $"&& find . -name '*.db' -exec cp --remove-destination {software.Real}/containerd/{{}} {{}} \\;");
        await IgnitionStages.ApplyAsync($"{folder}/ignition", Root, Space);
    }

    /// <summary>Switches it on; the boot continues in the background.</summary>
    public void Start()
    {
        isWanted = true;
        running = KeepRunningAsync();
    }

    /// <summary>Shuts it down through logind, as a power button does, so that the kubelet stops its pods first.</summary>
    public async Task StopAsync()
    {
        isWanted = false;
        while (!running.IsCompleted)
        {
            var patience = await PowerOffAsync() ? LongestDelay : SignalAgainAfter;
            await running.WaitAsync(patience, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await running;
    }

    /// <summary>As when its plug is pulled.</summary>
    public async Task CutPowerAsync()
    {
        isWanted = false;
        await Cgroup.EndAsync(lab.Name, Group);
        await running;
    }

    public Task PauseAsync(bool isPaused) =>
        IsOn ? Cgroup.PauseAsync(lab.Name, Group, isPaused) : Task.CompletedTask;

    /// <summary>Pulls its network cable, or plugs it in.</summary>
    public Task PlugAsync(bool isIn) => Tool.RunAsync("ip", "link", "set", $"v{number}", isIn ? "up" : "down");

    /// <summary>Plugs it into the private network, or out of it.</summary>
    public Task PlugPrivatelyAsync(string address, bool isIn) =>
        isIn ? Switch.PlugPrivatelyAsync(number, address) : Switch.UnplugPrivatelyAsync(number);

    public async Task DeleteAsync()
    {
        await CutPowerAsync();
        await NspawnState.RemoveAsync(lab.MachineOf(Group), Root);
        await Tool.TryAsync("umount", "--lazy", Root);
        await Switch.UnplugAsync(number);
        await Tool.RunAsync("rm", "-rf", "--one-file-system", folder);
    }

    private async Task KeepRunningAsync()
    {
        do
        {
            using var process = Boot();
            container = process;
            var output = process.StandardOutput.ReadToEndAsync();
            var error = process.StandardError.ReadToEndAsync();
            await process.WaitForExitAsync();
            container = null;
            // The container's own group keeps its place; what a dead systemd left in it does not.
            await Cgroup.EndAsync(lab.Name, Group);
            var printed = await output + await error;
            await File.AppendAllTextAsync($"{folder}/console.log", printed);
            if (isWanted && process.ExitCode != RebootCode)
            {
                isWanted = false;
                await Console.Error.WriteLineAsync(
                    $"lab: node '{machine.Name}' went off by itself; its systemd-nspawn ended with code {process.ExitCode}: {printed}");
            }
        }
        while (isWanted);
    }

    private Process Boot()
    {
        string[] nspawn =
        [
            "systemd-nspawn", "--quiet", "--register=no", "--keep-unit", $"--directory={Root}", $"--machine={lab.MachineOf(Group)}",
            $"--hostname={machine.Name}", $"--uuid={machine.Id:N}",
            $"--network-namespace-path={Space}", "--console=pipe", "--resolv-conf=off", "--timezone=off", "--link-journal=no",
            $"--bind={folder}/containerd:/var/lib/containerd", $"--bind={Disks}:/dev/disk/by-id", "--capability=all",
            "--system-call-filter=@keyring bpf perf_event_open", .. software.Binds,
            .. software.Real is null ? (string[])["--boot"] : ["--bind=/dev/kmsg", "/usr/lib/lab/init"],
        ];
        return Cgroup.Start(
            lab.Name,
            Group,
            [.. Cgroup.LimitingMemory(lab.Name, Group, machine.MemoryBytes), .. nspawn],
            new Dictionary<string, string>
            {
                ["SYSTEMD_NSPAWN_UNIFIED_HIERARCHY"] = software.Real is null || Cgroup.IsUnified ? "1" : "0",
                ["SYSTEMD_NSPAWN_API_VFS_WRITABLE"] = "network",
            });
    }

    /// <summary>Runs a program on the node as its console would, without SSH; it must succeed.</summary>
    public async Task<string> RunAsync(params string[] argv) =>
        await Tool.RunAsync("nsenter", ["--target", await LeaderAsync(), "--mount", "--uts", "--ipc", "--net", "--pid", "--", .. argv]);

    /// <summary>The same, with the exit code.</summary>
    public async Task<(int Code, string Output, string Error)> TryAsync(params string[] argv) =>
        await Tool.TryAsync("nsenter", ["--target", await LeaderAsync(), "--mount", "--uts", "--ipc", "--net", "--pid", "--", .. argv]);

    /// <summary>The memory that the node's processes use, in bytes; what several share is counted once.</summary>
    public long Memory() => Cgroup.Memory(lab.Name, Group);

    /// <summary>The ids of the node's processes, as this machine numbers them.</summary>
    public IReadOnlyList<int> Processes() => Cgroup.ProcessesOf(lab.Name, Group);

    /// <summary>False if only a signal could be sent to the node's systemd.</summary>
    private async Task<bool> PowerOffAsync()
    {
        try
        {
            // Early in a boot, the container's first process still sees the files of this machine, which must stay on.
            if (await TryAsync("sh", "-c", $"grep -qx {machine.Id:N} /etc/machine-id && systemctl poweroff") is { Code: 0 })
                return true;
            await Tool.TryAsync("kill", "-s", PowerOff, await LeaderAsync());
        }
        catch (Exception exception) when (exception is LabException or IOException)
        {
            // It is off already.
        }

        return false;
    }

    private async Task<string> LeaderAsync() => container is { HasExited: false } process
        ? (await File.ReadAllTextAsync($"/proc/{process.Id}/task/{process.Id}/children")).Trim()
        : throw new LabException($"Node '{machine.Name}' is off.");
}
