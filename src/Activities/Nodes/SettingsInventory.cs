using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes;

/// <summary>
/// A file on the node with the user's files and the optional units that Masterplan wrote, and the values that the sysctls had
/// before. Each entry is added before its change is made, so that any later step can take the change back.
/// </summary>
internal sealed record SettingsInventory(List<string> Files, Dictionary<string, string?> Sysctls)
{
    public const string Path = "/var/lib/masterplan/settings.json";

    private const int LargestFile = 1 << 20;

    public static async Task<SettingsInventory> ReadAsync(INode node, CancellationToken cancellationToken)
    {
        var present = await node.InspectAsync([Path], cancellationToken);
        if (present.Count == 0)
            return new([], []);

        try
        {
            var content = await node.ReadAsync(Path, 0, LargestFile, cancellationToken);
            var found = JsonSerializer.Deserialize<SettingsInventory>(content);
            return new(found?.Files ?? [], found?.Sysctls ?? []);
        }
        catch (JsonException)
        {
            // A damaged inventory must not stop a renewal. The next change writes it again.
            return new([], []);
        }
    }

    /// <summary>
    /// Precedes the change.
    /// Sysctls that are no longer wanted get their earlier values here, before anything restarts.
    /// </summary>
    public static async Task BeginAsync(ClusterScope scope, INode node, NodeConfiguration desired)
    {
        var inventory = await ReadAsync(node, scope.CancellationToken);
        var before = JsonSerializer.Serialize(inventory);

        await inventory.MakeRoomAsync(scope, node, [.. FilesOf(desired)]);
        inventory.Files.AddRange(FilesOf(desired).Except(inventory.Files).ToList());
        foreach (var name in desired.Settings.Sysctls.Keys.Except(inventory.Sysctls.Keys).ToList())
        {
            var value = await node.RunAsync(new("sysctl", "-n", name), scope.CancellationToken);
            inventory.Sysctls[name] = value.Succeeded ? value.Output.TrimEnd('\n') : null;
        }

        foreach (var name in inventory.Sysctls.Keys.Except(desired.Settings.Sysctls.Keys).ToList())
        {
            await RestoreAsync(scope, node, name, inventory.Sysctls[name], desired.Settings);
            inventory.Sysctls.Remove(name);
        }

        if (JsonSerializer.Serialize(inventory) != before)
            await inventory.WriteAsync(node, scope.CancellationToken);
    }

    /// <summary>Removes the files that are no longer wanted. No pod may mount them any more.</summary>
    public static async Task FinishAsync(ClusterScope scope, INode node, NodeConfiguration desired)
    {
        var inventory = await ReadAsync(node, scope.CancellationToken);
        var stray = inventory.Files.Except(FilesOf(desired)).ToList();
        if (stray.Count == 0)
            return;

        var present = await node.InspectAsync(stray, scope.CancellationToken);
        foreach (var unit in NodeUnits.Optional.Where(unit => present.ContainsKey($"{NodePaths.Units}/{unit}")))
            await node.MustRunAsync(scope.CancellationToken, "systemctl", "disable", "--now", unit);

        await scope.RemoveAsync(node, [.. stray.Where(present.ContainsKey)]);
        inventory.Files.RemoveAll(stray.Contains);
        await inventory.WriteAsync(node, scope.CancellationToken);
    }

    /// <summary>The user's files whose paths are taken. Replacing them could not be undone.</summary>
    public static async Task<IReadOnlyList<string>> TakenPathsAsync(
        INode node, NodeSettings settings, CancellationToken cancellationToken)
    {
        var taken = new List<string>();
        var inventory = await ReadAsync(node, cancellationToken);
        foreach (var path in settings.AllFiles().Select(file => file.Path).Except(inventory.Files))
        {
            if (inventory.Files.Exists(own => IsBelow(own, path)))
                continue;

            var test = await node.AskAsync(new("test", "-e", path), cancellationToken);
            if (test.Succeeded)
                taken.Add(path);
        }

        return taken;
    }

    public static IEnumerable<string> FilesOf(NodeConfiguration configuration)
    {
        var files = SettingsFiles.Render(configuration.Settings).Select(file => file.Path);
        var units = configuration.Units
            .Where(unit => NodeUnits.Optional.Contains(unit.Name))
            .Select(unit => unit.File.Path);

        return files.Concat(units);
    }

    public static Change Restoration(string node, string sysctl) =>
        Change.Of(Verbs.Restore, Subjects.Sysctl, sysctl, node);

    /// <summary>A sysctl has no earlier value if its module or interface came later.</summary>
    private static async Task RestoreAsync(
        ClusterScope scope, INode node, string name, string? value, NodeSettings staying)
    {
        Change[] changes = [Restoration(node.Name, name)];
        if (LiveSysctls.IsForwardingOfInterface(name))
            await scope.ChangeAsync(changes, () => LiveSysctls.ResumeForwardingAsync(scope, node, staying));
        else if (value is not null)
            await scope.ChangeAsync(changes, () => LiveSysctls.SetAsync(scope, node, name, value));
    }

    private static bool IsBelow(string path, string folder) => path.StartsWith($"{folder}/", StringComparison.Ordinal);

    /// <summary>A file becomes a folder, or a folder a file. rmdir keeps a folder with other people's files.</summary>
    private async Task MakeRoomAsync(ClusterScope scope, INode node, List<string> wanted)
    {
        var inTheWay = Files.Except(wanted).Where(old => wanted.Exists(path => IsBelow(path, old) || IsBelow(old, path))).ToList();
        if (inTheWay.Count == 0)
            return;

        var present = await node.InspectAsync(inTheWay, scope.CancellationToken);
        await scope.RemoveAsync(node, [.. present.Keys]);
        var folders = inTheWay.SelectMany(FoldersOf).Where(folder => wanted.Exists(path => path == folder || IsBelow(folder, path)));
        foreach (var folder in folders.Distinct().OrderByDescending(folder => folder.Length))
        {
            if ((await node.AskAsync(new("test", "-e", folder), scope.CancellationToken)).Succeeded)
                await node.MustRunAsync(scope.CancellationToken, "rmdir", folder);
        }

        Files.RemoveAll(inTheWay.Contains);

        static IEnumerable<string> FoldersOf(string path) =>
            Enumerable.Range(1, path.Length - 1).Where(index => path[index] == '/').Select(index => path[..index]);
    }

    private Task WriteAsync(INode node, CancellationToken cancellationToken)
    {
        if (Files.Count + Sysctls.Count == 0)
            return node.DeleteAsync([Path], cancellationToken);

        var file = TextFile.Readable(Path, JsonSerializer.Serialize(this));
        return node.UploadAsync([file], cancellationToken);
    }
}
