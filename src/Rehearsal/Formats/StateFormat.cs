using System.Globalization;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Cloud.State;

namespace Masterplan.Rehearsal.Formats;

/// <summary>The file <c>format</c> has the version of a rehearsal's state. Formats 0 and 1 did not write it.</summary>
internal static class StateFormat
{
    private const int Newest = 1;

    public static void RefuseNewer(StateFolder folder)
    {
        if (Read(folder) is > Newest and var found)
            throw new NewerStateException($"The rehearsal in '{folder.Path}' was written by a newer Masterplan: it has format {found}, "
                + $"and this program supports format {Newest}. Nothing was changed. Use the newer program, or another data folder.");
    }

    /// <summary>Each conversion replaces one file and can be repeated, so the next start completes an interrupted migration.</summary>
    public static void Migrate(StateFolder folder)
    {
        RefuseNewer(folder);
        if (Read(folder) == Newest)
            return;
        Format0Cloud.Convert(folder.Journal);
        foreach (var machine in FoldersIn(folder, "machines"))
            Format0Nodes.ConvertMachine(machine);
        foreach (var etcd in FoldersIn(folder, "etcd"))
            Format0Nodes.ConvertKeys(etcd);
        LineFile.Write(PathOf(folder), [Encoding.UTF8.GetBytes($"{Newest}")]);
    }

    private static string[] FoldersIn(StateFolder folder, string name)
    {
        var path = Path.Combine(folder.Path, name);
        return Directory.Exists(path) ? Directory.GetDirectories(path) : [];
    }

    private static int? Read(StateFolder folder) =>
        File.Exists(PathOf(folder)) && int.TryParse(File.ReadAllText(PathOf(folder)), CultureInfo.InvariantCulture, out var format)
            ? format
            : null;

    private static string PathOf(StateFolder folder) => Path.Combine(folder.Path, "format");
}

internal sealed class NewerStateException(string message) : MasterplanException(message, isTransient: false, exitCode: 11);
