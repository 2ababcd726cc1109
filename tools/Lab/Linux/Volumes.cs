namespace Masterplan.Lab.Linux;

/// <summary>Block storage: sparse files behind loop devices, which nodes see under the names that Exoscale's volumes have.</summary>
internal sealed class Volumes(LabFolder lab)
{
    private const string LoopDevices = "7";
    private readonly string folder = Directory.CreateDirectory($"{lab.Path}/volumes").FullName;

    /// <summary>The part of a volume's id that fits into the serial number of a virtio disk.</summary>
    public static string DiskOf(Guid volume) => $"virtio-{volume.ToString()[..20]}";

    /// <summary>A snapshot shows one instant of the disk, without the writes in the node's memory.</summary>
    public async Task CopyAsync(Guid source, Guid copy, IEnumerable<LinuxNode> nodes)
    {
        await using var fileLock = await FileLock.TakeAsync($"{folder}/copy.lock");
        var holders = nodes.Where(node => File.Exists($"{node.Disks}/{DiskOf(source)}")).ToList();
        await Task.WhenAll(holders.Select(node => node.PauseAsync(true)));
        try
        {
            // The kernel may still write for a paused node.
            await Tool.RunAsync("/bin/sh", "-ec", $"""
                cd {folder}
                until touch -d @0 {source}; cp --sparse=always {source} {copy} || exit; [ "$(stat -c %Y {source})" = 0 ]
                do :; done
                """);
        }
        finally
        {
            await Task.WhenAll(holders.Select(node => node.PauseAsync(false)));
        }
    }

    /// <summary>Attaches a volume to a node, or detaches it if none is named.</summary>
    public async Task PlaceAsync(Guid volume, int gib, IReadOnlyCollection<LinuxNode> nodes, LinuxNode? to)
    {
        foreach (var node in nodes)
            File.Delete($"{node.Disks}/{DiskOf(volume)}");
        await DetachAsync($"{folder}/{volume}");
        if (to is null)
            return;
        await Tool.RunAsync("truncate", $"--size=>{gib}G", $"{folder}/{volume}");
        var device = (await Tool.RunAsync("losetup", "--find", "--show", $"{folder}/{volume}")).Trim();
        await Tool.RunAsync("mknod", $"{to.Disks}/{DiskOf(volume)}", "b", LoopDevices, device["/dev/loop".Length..]);
    }

    /// <summary>Frees the loop devices of all files whose path begins like this.</summary>
    public static Task DetachAsync(string path) =>
        Tool.TryAsync(
            "/bin/sh",
            "-c",
            $"losetup --noheadings --raw --output NAME,BACK-FILE | grep -F ' {path}' "
                + "| cut -d ' ' -f 1 | xargs --no-run-if-empty losetup --detach");
}
