using System.IO.Hashing;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Etcd;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

internal sealed class EtcdutlCommand(SimulatedMachine machine)
{
    public Task<CommandResult> Run(Invocation invocation) => Task.FromResult(invocation.Arguments switch
    {
        ["snapshot", "status", var file, "-w", "json"] => Status(file),
        ["snapshot", "restore", var file, .. var rest] => Restore(file, rest),
        _ => Fail(1, "Error: unknown command for \"etcdutl\""),
    });

    private CommandResult Status(string file)
    {
        var lines = Lines(file);
        var bytes = machine.Disk.Read(file)!;
        return Ok(EtcdctlData.Line(Json.Of(
            ("hash", Crc32.HashToUInt32(bytes)),
            ("revision", long.Parse(lines[0].Split(' ')[1])),
            ("totalKey", lines.Length - 1),
            ("totalSize", bytes.Length),
            ("version", "3.6.0"))));
    }

    private CommandResult Restore(string file, string[] rest)
    {
        var options = rest.Select(o => o.TrimStart('-').Split('=', 2))
            .ToDictionary(o => o[0], o => o.ElementAtOrDefault(1) ?? "true", StringComparer.Ordinal);
        var (folder, token, initial) = (options["data-dir"], options["initial-cluster-token"], options["initial-cluster"]);
        if (machine.Disk.Exists($"{folder}/member"))
            return Fail(1, $"Error: data-dir \"{folder}\" not empty or could not be read");
        var lines = Lines(file);
        var lacksHash = lines[0].EndsWith(SnapshotFiles.WithoutHash, StringComparison.Ordinal);
        if (lacksHash && options.GetValueOrDefault("skip-hash-check") != "true")
            return Fail(1, "Error: snapshot missing hash but --skip-hash-check=false");
        var seed = SHA256.HashData([.. Encoding.UTF8.GetBytes($"{token} {initial} "), .. machine.Disk.Read(file)!]);
        var cluster = machine.World.Etcds.Open(new Guid(seed.AsSpan(0, 16)));
        // All members restore in parallel, and must join the same cluster.
        cluster.Keys.Transact(_ =>
        {
            if (cluster.Register.Members.Count == 0)
                Fill(cluster, lines, token, initial, long.Parse(options["bump-revision"]));
            return true;
        });
        EtcdNetwork.Mark(machine, folder, cluster.Id);
        machine.Disk.WriteText(SecretsKeys.FileOf(folder), lines[0].Split(' ').ElementAtOrDefault(2) ?? "", "0600");
        return Ok();
    }

    private static void Fill(EtcdCluster cluster, string[] lines, string token, string initial, long bump)
    {
        cluster.Keys.AdvanceTo(long.Parse(lines[0].Split(' ')[1]) + bump);
        foreach (var pair in lines.Skip(1).Select(l => l.Split(' ')))
            cluster.Keys.Put(Encoding.UTF8.GetString(Convert.FromBase64String(pair[0])), Convert.FromBase64String(pair[1]));
        var members = initial.Split(',').Select(m => m.Split('=', 2));
        cluster.Save(r => r.Members =
            [.. members.Select(m => new EtcdCluster.Slot { Id = EtcdNetwork.IdOf(m[1], token), Name = m[0], PeerUrl = m[1] })]);
    }

    private string[] Lines(string file)
    {
        var text = machine.Disk.ReadText(file) ?? throw new IOException($"open {file}: no such file or directory");
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return lines is [var first, ..] && first.StartsWith("etcd-snapshot ", StringComparison.Ordinal)
            ? lines
            : throw new IOException("snapshot file integrity check failed");
    }
}
