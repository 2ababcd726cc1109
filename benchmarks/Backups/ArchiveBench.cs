using System.CommandLine;
using System.Security.Cryptography;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Bench.Bootstrap;
using Masterplan.Bench.Reports;
using Masterplan.Operations.Setup;
using Masterplan.Server.Composition;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Bench.Backups;

/// <summary><c>archive</c>: <c>backup --out</c> of random bytes. The command is its own host, so one process sends and receives.</summary>
internal static class ArchiveBench
{
    private const double Speed = 120;

    private static readonly Option<string> Executable =
        new("--program") { Description = "The built program.", Required = true };

    private static readonly Option<int> Megabytes =
        new("--megabytes") { Description = "The size of the backup.", DefaultValueFactory = _ => 500 };

    public static Command Create()
    {
        var command = new Command("archive", "Writing a large backup to a file.") { Executable, Megabytes, Report.Json };
        command.SetAction(MeasureAsync);
        return command;
    }

    private static async Task MeasureAsync(ParseResult parsed)
    {
        await using var program = new MeasuredProgram(parsed.GetRequiredValue(Executable), new(1, 1));
        await program.BootstrapAsync(Speed);
        var id = await StoreAsync(program, parsed.GetValue(Megabytes) * 1_000_000L);

        var file = $"{program.Data}.tar";
        var run = await program.CommandAsync($"backup {MeasuredProgram.Cluster} --backup {id} --out {file}");

        Report.Write(
            [
                Report.Figure("file", new FileInfo(file).Length / 1e6, "MB"),
                Report.Figure("wall", run.Wall.TotalSeconds, "s"),
                Report.Figure(Report.PeakMemory, run.PeakMemory, "MiB"),
            ],
            parsed.GetValue(Report.Json));
    }

    /// <summary>A rehearsal's etcd is too small, so the snapshots go straight into the database. Returns the backup's id.</summary>
    private static async Task<string> StoreAsync(MeasuredProgram program, long bytes)
    {
        Environment.SetEnvironmentVariable("MASTERPLAN_KEYS", program.Keys);
        var setup = new HostSetup(new(program.Data), HostRole.Answers, "http://127.0.0.1:0");
        await using var host = await MasterplanHost.CreateAsync(setup, CancellationToken.None);
        await host.StartAsync(CancellationToken.None);

        var backups = host.Services.GetRequiredService<EtcdBackups>();
        var id = await backups.BeginAsync(MeasuredProgram.Cluster, run: "0000000000000000", version: "v1.36.8");
        EtcdSnapshot[] snapshots = [Store(backups, id, EtcdCluster.Infra, 20_000), Store(backups, id, EtcdCluster.Kubernetes, bytes)];
        await backups.CompleteAsync(MeasuredProgram.Cluster, id, snapshots);
        return id;
    }

    private static EtcdSnapshot Store(EtcdBackups backups, string id, EtcdCluster etcd, long size)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (var (part, left) = (0, size); left > 0; part++, left -= EtcdBackups.PartLength)
        {
            var content = RandomNumberGenerator.GetBytes((int)Math.Min(left, EtcdBackups.PartLength));
            hash.AppendData(content);
            backups.Write(MeasuredProgram.Cluster, id, etcd, part, content);
        }

        return new(etcd.Id, Master: "", Revision: 1, Keys: 1, size, Convert.ToHexStringLower(hash.GetHashAndReset()));
    }
}
