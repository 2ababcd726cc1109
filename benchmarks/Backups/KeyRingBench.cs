using System.CommandLine;
using System.Diagnostics;
using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Bench.Bootstrap;
using Masterplan.Bench.Reports;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Store;
using Masterplan.Server.Composition;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Bench.Backups;

/// <summary>
/// <c>key-ring</c>: both phases of a replacement. Each cluster has the secrets and backups of one rehearsed cluster.
/// They run in this process, because the start of a program would hide the growth.
/// </summary>
internal static class KeyRingBench
{
    private const double Speed = 120;
    private const string Duration = "wall, ms";

    private static readonly Option<string> Executable =
        new("--program") { Description = "The built program.", Required = true };

    public static Command Create()
    {
        var command = new Command("key-ring", "The replacement of the key ring for 30 clusters, over that for 3.")
        {
            Executable, Alternation.Rounds, Report.Json,
        };
        command.SetAction(CompareAsync);
        return command;
    }

    private static async Task CompareAsync(ParseResult parsed)
    {
        await using var program = new MeasuredProgram(parsed.GetRequiredValue(Executable), new(3, 3));
        await program.BootstrapAsync(Speed);
        await program.BackUpAsync(Speed);

        var secrets = await SecretsOfAsync(program);
        await ReplaceAsync(secrets, clusters: 3);
        var rows = await Alternation.CompareAsync(30, 3, parsed.GetValue(Alternation.Rounds), clusters => ReplaceAsync(secrets, clusters));
        Report.Write(rows.WithLimit(Duration, 11), parsed.GetValue(Report.Json));
    }

    private static async Task<Dictionary<string, byte[]>> SecretsOfAsync(MeasuredProgram program)
    {
        await using var services = Open(program.Data, program.Keys);
        var store = services.GetRequiredService<ISecretStore>();
        var folder = $"clusters/{MeasuredProgram.Cluster}/";
        return store.List(folder).ToDictionary(name => name[folder.Length..], name => store.Read(name)!);
    }

    private static async Task<IEnumerable<(string What, double Time)>> ReplaceAsync(Dictionary<string, byte[]> secrets, int clusters)
    {
        var root = Directory.CreateTempSubdirectory("masterplan-bench-");
        try
        {
            await using var services = Open(root.CreateSubdirectory("data").FullName, Path.Combine(root.FullName, "keys"));
            var store = services.GetRequiredService<ISecretStore>();
            for (var cluster = 0; cluster < clusters; cluster++)
            {
                foreach (var (name, content) in secrets)
                    store.Write($"clusters/c{cluster}/{name}", content);
            }

            var ring = services.GetRequiredService<KeyRingReplacement>();
            var started = Stopwatch.GetTimestamp();
            await ring.BeginAsync(CancellationToken.None);
            await ring.CompleteAsync(hasOtherHosts: false, CancellationToken.None);
            var status = ring.Describe();
            return status.SecretsWithOldKey == 0
                ? [(Duration, Stopwatch.GetElapsedTime(started).TotalMilliseconds), ("secrets", status.Secrets)]
                : throw new InvalidOperationException($"The replacement is incomplete: {status}");
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    private static ServiceProvider Open(string data, string keys)
    {
        Settings.Use(new Dictionary<string, string?> { ["MASTERPLAN_KEYS"] = keys });
        var services = new ServiceCollection().AddStores(new DataFolder(data), StoreSettings.Embedded).BuildServiceProvider();
        services.GetRequiredService<ISharedStore>().Open();
        return services;
    }
}
