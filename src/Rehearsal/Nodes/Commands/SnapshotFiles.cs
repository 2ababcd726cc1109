using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Nodes.Etcd;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>A member's database file only names its cluster, so a copy of it is written like a snapshot.</summary>
internal static class SnapshotFiles
{
    public const string Database = "/member/snap/db";

    /// <summary>Ends the first line of a copy.</summary>
    public const string WithoutHash = " without-hash";

    public static CommandResult Copy(SimulatedMachine machine, string database, string file) =>
        Guid.TryParse(machine.Disk.ReadText(database), out var id)
            ? Save(machine, machine.World.Etcds.Open(id), file, WithoutHash)
            : Fail(1, $"cp: error reading '{database}'");

    public static CommandResult Save(SimulatedMachine machine, EtcdCluster cluster, string file, string mark = "")
    {
        if (machine.IsDiskFull)
            return Fail(1, $"Error: write {file}.part: no space left on device");

        machine.World.Etcds.LastSnapshot = machine.World.Now;
        var secretsKey = SecretsKeys.Of(machine).FirstOrDefault();
        var data = cluster.Missed.DataOf(machine.Name);
        var text = new StringBuilder($"etcd-snapshot {data.Revision} {secretsKey}{mark}\n");
        foreach (var pair in data.Keys)
        {
            var key = Convert.ToBase64String(Encoding.UTF8.GetBytes(pair.Key));
            text.Append(key).Append(' ').Append(Convert.ToBase64String(pair.Value)).Append('\n');
        }

        machine.Disk.WriteText(file, text.ToString(), "0600");
        return Ok($"Snapshot saved at {file}\n");
    }
}
