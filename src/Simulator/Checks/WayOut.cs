using System.Formats.Tar;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Simulator.Checks;

/// <summary>After all that has happened, the owner can leave with the keys that the masters really use.</summary>
internal static class WayOut
{
    private static readonly string[] Authorities = [$"{NodePaths.KubernetesPki}/ca.crt", $"{NodePaths.EtcdPki}/ca.crt"];

    public static async Task CheckFileAsync(Scene scene)
    {
        var file = Path.Combine(scene.Folder, "way-out.tar");
        var typed = await scene.Terminal.TypeAsync(["backup", scene.Name, "--backup", "latest", "--out", file]);
        scene.Story.Add("way-out", $"The owner runs {typed}.");
        if (typed.ExitCode != ExitCodes.Success)
        {
            scene.Break(Promise.WayOut, $"{typed.Shown} was refused: {typed.Refusal}.");
            return;
        }

        var members = Read(file);
        File.Delete(file);
        foreach (var master in scene.World.Nodes().Where(node => scene.IsMaster(node) && scene.IsWell(node)))
        {
            if (FindMissing(members, master) is { } missing)
                scene.Break(Promise.WayOut, $"The file lacks {missing} of '{master.Name}'.");
        }
    }

    /// <summary>Only a new host can manage the cluster afterwards.</summary>
    public static async Task ForgetAsync(Scene scene)
    {
        var spec = (await scene.Host.FindPlanAsync())!.Spec;
        var before = Outside(scene);
        var typed = await scene.Terminal.TypeAsync($"forget {scene.Name} --yes");
        scene.Story.Add("way-out", $"The owner runs {typed}.");

        var isForgotten = await scene.Host.FindPlanAsync() is null;
        var mustStay = spec.Protected || spec.SecondPerson;
        if (isForgotten && mustStay)
            scene.Break(Promise.WayOut, "A protected cluster was forgotten.");
        else if (!isForgotten && !mustStay && scene.Runs.Active.Count == 0)
            scene.Break(Promise.WayOut, $"{typed.Shown} was refused: {typed.Refusal}.");
        else if (before.Except(Outside(scene)).FirstOrDefault() is { } lost)
            scene.Break(Promise.WayOut, $"{typed.Shown} has deleted '{lost}'.");
    }

    private static List<string> Outside(Scene scene) =>
        [.. scene.World.Nodes().Select(node => $"{node.Id}"), .. scene.Internet.Copies.OwnPaths];

    private static string? FindMissing(Dictionary<string, string> members, NodeState master)
    {
        var disk = master.Machine.Disk;
        var certificates = members
            .Where(member => member.Key.StartsWith("authorities/", StringComparison.Ordinal))
            .Where(member => member.Key.EndsWith(".crt", StringComparison.Ordinal))
            .Select(member => member.Value.Trim())
            .ToList();
        if (Array.Find(Authorities, path => !certificates.Exists(disk.ReadText(path)!.Contains)) is { } authority)
            return $"the CA {authority}";

        var secrets = disk.ReadText(ControlPlaneFiles.Encryption)!.Split('\n').Where(line => line.Contains("secret:"));
        return secrets.All(members["encryption.yaml"].Contains) ? null : "an encryption key";
    }

    /// <summary>The texts of the file, by their paths below its one folder.</summary>
    private static Dictionary<string, string> Read(string file)
    {
        var members = new Dictionary<string, string>(StringComparer.Ordinal);
        using var archive = new TarReader(File.OpenRead(file));
        while (archive.GetNextEntry() is { } entry)
        {
            if (entry.DataStream is not { } content)
                continue;

            using var reader = new StreamReader(content, leaveOpen: true);
            members[entry.Name.Split('/', 2)[1]] = reader.ReadToEnd();
        }

        return members;
    }
}
