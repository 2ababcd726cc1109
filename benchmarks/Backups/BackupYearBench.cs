using System.CommandLine;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Bench.Reports;
using Masterplan.Host.Commands;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Bench.Backups;

/// <summary>
/// <c>backups</c>: a year with the pace and the history of the preset <c>production</c>, on the virtual clock.
/// A server's schedule takes the backups of the last days. Before, one snapshot is stored and pruned without a run.
/// </summary>
internal sealed class BackupYearBench(Life life, List<Dictionary<string, object>> rows)
{
    private const int PerDay = 96;
    private const int MostKept = 100;

    private static readonly TimeSpan Pace = TimeSpan.FromMinutes(15);

    private static readonly Option<int> Days =
        new("--days") { Description = "The length of the history.", DefaultValueFactory = _ => 365 };

    private static readonly Option<int> Scheduled = new("--scheduled-days")
    {
        Description = "On how many of its last days the server's schedule takes the backups.",
        DefaultValueFactory = _ => 5,
    };

    private readonly HashSet<string> _taken = new(StringComparer.Ordinal);
    private int _mostKept;

    private Scene Scene => life.Scene;

    private IServiceProvider Services => Scene.Host.Services;

    public static Command Create()
    {
        var command = new Command("backups", "A year of backups, one every 15 minutes.") { Days, Scheduled, Report.Json };
        command.SetAction(async parsed =>
        {
            var root = RootCommandFactory.Create();
            var setup = new SimulationSetup((arguments, token) => CommandRunner.RunAsync(root, arguments, token), []);
            var rows = new List<Dictionary<string, object>>();
            var (days, scheduled) = (parsed.GetValue(Days), parsed.GetValue(Scheduled));
            var outcome = await SingleThread.RunAsync(() => Life.PlayAsync(
                QuietHistory(), setup, life => new BackupYearBench(life, rows).PlayAsync(days, scheduled)));
            if (outcome.Violation is { } broken)
                throw new InvalidOperationException(broken.How);

            Report.Write(rows, parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static History QuietHistory()
    {
        var production = new FirstSpec("demo") { Preset = FirstSpec.Production }.Check().Backup;
        var small = SimulatedSpecs.Read("""
            masters: {count: 1}
            workers: {count: 1}
            addOns: {metricsServer: false, ingress: none, volumes: false, networkPolicies: false}
            """);
        return History.Of(seed: 1, days: 1, small with { Backup = production with { Volumes = [] } });
    }

    private async Task PlayAsync(int days, int scheduled)
    {
        await life.HappenAsync(Scene.History.First.Lead!);
        await life.Pacer.FinishWorkAsync();
        await Scene.Terminal.TypeAsync($"backup {Scene.Name}");
        await life.Pacer.FinishWorkAsync();

        var earlier = Math.Max(0, days - scheduled);
        await StorePastAsync(earlier);
        for (var day = earlier + 1; day <= days; day++)
        {
            for (var count = 0; count < PerDay; count++)
            {
                Scene.Clock.Sleep(Pace - TimeSpan.FromTicks(Scene.Now.UtcTicks % Pace.Ticks));
                await life.Pacer.FinishWorkAsync();
                await CountAsync();
            }

            await MeasureAsync(day);
        }
    }

    private async Task StorePastAsync(int days)
    {
        var (cluster, spec, token) = (Scene.Name, Scene.Plan.Spec.Backup, CancellationToken.None);
        var clock = new Past { Now = Scene.Now.AddDays(-days) };
        var backups = ActivatorUtilities.CreateInstance<EtcdBackups>(Services, clock);
        var all = await backups.ListAsync(cluster, token);
        var model = all[0];
        var parts = EtcdCluster.All.ToDictionary(etcd => etcd, etcd => backups.Read(model, etcd, 0));
        for (var count = 1; count <= days * PerDay; count++, clock.Now += Pace)
        {
            var isInterim = BackupPace.Due(spec, all, clock.Now) == DueBackup.Interim;
            var id = await backups.BeginAsync(cluster, "past", model.Version, false, isInterim, token);
            foreach (var (etcd, part) in parts)
                backups.Write(cluster, id, etcd, 0, part);

            await backups.CompleteAsync(cluster, id, model.Snapshots, token);
            await backups.PruneAsync(cluster, spec, inUse: [], token);
            all = await CountAsync();
            if (count % (90 * PerDay) == 0)
                await MeasureAsync(count / PerDay);
        }
    }

    private async Task<IReadOnlyList<EtcdBackup>> CountAsync()
    {
        var all = await Services.GetRequiredService<EtcdBackups>().ListAsync(Scene.Name);
        _taken.UnionWith(all.Select(backup => backup.Id));
        _mostKept = Math.Max(_mostKept, all.Count);
        return all.Count <= MostKept ? all : throw new InvalidOperationException($"{all.Count} backups are kept.");
    }

    private async Task MeasureAsync(int day)
    {
        var databases = Services.GetRequiredService<IDbContextFactory<ClusterDatabase>>();
        await using var database = await databases.CreateDbContextAsync();
        var bytes = await database.Database
            .SqlQuery<long>($"SELECT page_count * page_size AS Value FROM pragma_page_count, pragma_page_size")
            .SingleAsync();
        var filter = new InstanceFilter { DefinitionId = WorkflowIds.ScheduledBackup, Take = 1 };
        var runs = await Services.GetRequiredService<IWorkflowInstances>().ListAsync(filter);
        var paths = Scene.Internet.Copies.OwnPaths;
        rows.Add(new()
        {
            ["day"] = day,
            ["taken"] = _taken.Count,
            [$"most kept (limit: {MostKept})"] = _mostKept,
            ["in the bucket"] = paths.Count(path => path.EndsWith("/manifest", StringComparison.Ordinal)),
            ["their runs"] = runs.TotalCount,
            ["database, MB"] = bytes / 1e6,
        });
        await Console.Error.WriteLineAsync($"Day {day} is over.");
    }

    private sealed class Past : TimeProvider
    {
        public DateTimeOffset Now { get; set; }

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
