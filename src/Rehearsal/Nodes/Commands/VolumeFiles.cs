using Masterplan.Activities.Backups;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Kubernetes.Controllers;
using Masterplan.Rehearsal.Kubernetes.Objects;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>The files that <c>dd</c> writes where a node mounts a volume. They follow the volume and its snapshots.</summary>
internal sealed class VolumeFiles(World world)
{
    /// <summary>Null unless the command reads or writes such a file.</summary>
    public CommandResult? Run(SimulatedMachine machine, string[] argv, string? input)
    {
        var path = argv switch
        {
            ["cat", var source] => source,
            ["dd", "status=none", ['o', 'f', '=', .. var target]] => target,
            _ => "",
        };
        if (path.Split("/globalmount/") is not [var staging, var name])
            return null;

        var missing = Fail(1, $"{argv[0]}: {path}: No such file or directory");
        if (MountedAt(machine, staging) is not { } volume || name != Path.GetFileName(name))
            return missing;

        var file = Path.Combine(FolderOf(volume), name);
        if (argv[0] == "cat")
            return File.Exists(file) ? Ok(File.ReadAllText(file)) : missing;

        Directory.CreateDirectory(FolderOf(volume));
        File.WriteAllText(file, input);
        return Ok();
    }

    public void Copy(Guid source, Guid copy)
    {
        if (!Directory.Exists(FolderOf(source)))
            return;

        Directory.CreateDirectory(FolderOf(copy));
        foreach (var file in new DirectoryInfo(FolderOf(source)).GetFiles())
            file.CopyTo(Path.Combine(FolderOf(copy), file.Name), overwrite: true);
    }

    private static Guid? MountedAt(SimulatedMachine machine, string staging)
    {
        var objects = machine.Network.Cluster?.Objects;
        var mounted =
            from attachment in objects?.List("volumeattachments") ?? []
            where attachment.NodeName() == machine.Name && attachment.Flag("status", "attached")
            let name = attachment.Text("spec", "source", "persistentVolumeName")
            let volume = objects!.Find("persistentvolumes", "", name ?? "")
            let handle = volume.Text("spec", "csi", "volumeHandle")
            where handle is not null && VolumePaths.Staging(handle) == staging
            select (Guid?)VolumeDriver.IdOf(handle);
        return mounted.FirstOrDefault();
    }

    private string FolderOf(Guid volume) => Path.Combine(world.StateFolder, "volumes", $"{volume}");
}
