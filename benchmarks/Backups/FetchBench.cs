using System.CommandLine;
using System.Security.Cryptography;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Bench.Bootstrap;
using Masterplan.Bench.Reports;
using Masterplan.Rehearsal.Virtual;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Masterplan.Bench.Backups;

/// <summary>
/// <c>fetch</c>: the worst case of a fetch over HTTP. The copy is deleted, and only the oldest version
/// of its manifest decrypts.
/// </summary>
internal static class FetchBench
{
    private const double Speed = 120;
    private const string Duration = "wall, s";

    private static readonly Option<string> Executable =
        new("--program") { Description = "The built program.", Required = true };

    public static Command Create()
    {
        var command = new Command("fetch", "A fetch from 1,000 versions, over one from 100.")
        {
            Executable, Alternation.Rounds, Report.Json,
        };
        command.SetAction(CompareAsync);
        return command;
    }

    private static async Task CompareAsync(ParseResult parsed)
    {
        Environment.SetEnvironmentVariable(BucketKey.IdSetting, "bench");
        Environment.SetEnvironmentVariable(BucketKey.SecretSetting, "for-the-bench");
        var storage = new MemoryBucket { KeepsVersions = true };
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        await using var server = builder.Build();
        server.Urls.Add("http://127.0.0.1:0");
        server.Run(storage.HandleAsync);
        await server.StartAsync();

        var address = server.Urls.Single();
        await using var program = new MeasuredProgram(parsed.GetRequiredValue(Executable), new(1, 1));
        program.AddToSpec([$"backup: {{bucket: first, endpoint: '{address}'}}"]);
        await program.BootstrapAsync(Speed);
        await program.BackUpAsync(Speed);

        var (large, small) = (Bury(storage, versions: 1_000), Bury(storage, versions: 100));
        var rows = await Alternation.CompareAsync(large, small, parsed.GetValue(Alternation.Rounds), CostsAsync);
        Report.Write(rows.WithLimit(Duration, 12), parsed.GetValue(Report.Json));

        async Task<IEnumerable<(string What, double Time)>> CostsAsync(string bucket)
        {
            var run = await program.FetchOnNewHostAsync($"{address}/{bucket}/rehearsal");
            return
            [
                (Duration, run.Wall.TotalSeconds),
                ("cpu of the host, s", run.Cpu.TotalSeconds),
                (Report.PeakMemory, run.PeakMemory),
            ];
        }
    }

    /// <summary>Returns the name of a new bucket.</summary>
    private static string Bury(MemoryBucket storage, int versions)
    {
        var bucket = $"versions-{versions}";
        var originals = storage.Objects.Where(one => one.Key.StartsWith("first/", StringComparison.Ordinal));
        foreach (var (original, content) in originals.ToList())
        {
            var path = bucket + original["first".Length..];
            storage.Store(path, content);

            // With the real header, the whole version must be checked.
            byte[] damaged = [.. content[..^16], .. RandomNumberGenerator.GetBytes(16)];
            var isManifest = path.EndsWith("/manifest", StringComparison.Ordinal);
            for (var count = 1; isManifest && count < versions; count++)
                storage.Store(path, damaged);

            storage.Store(path, content: null);
        }

        return bucket;
    }
}
