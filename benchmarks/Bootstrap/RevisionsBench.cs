using System.CommandLine;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Bench.Reports;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>revisions</c>: the plan of a changed spec with 1,000 revisions, in turns with one that has a single revision.</summary>
internal static class RevisionsBench
{
    private const double Speed = 60;
    private const int Revisions = 1000;
    private const string Duration = "plan, s";

    private static readonly Option<string> Executable = new("--program") { Description = "The built program.", Required = true };

    public static Command Create()
    {
        var command = new Command("revisions", "A plan with 1,000 revisions of the spec, over one with a single revision.")
        {
            Executable, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            await using var old = new MeasuredProgram(parsed.GetRequiredValue(Executable), new(3, 3));
            await using var young = new MeasuredProgram(parsed.GetRequiredValue(Executable), new(3, 3));
            await Task.WhenAll(old.BootstrapAsync(Speed), young.BootstrapAsync(Speed));
            await ReviseAsync(old);
            old.AddToSpec(["health: {watchMinutes: 7}"]);
            young.AddToSpec(["health: {watchMinutes: 7}"]);

            var rows = await Alternation.CompareAsync(old, young, parsed.GetValue(Alternation.Rounds), MeasureAsync);
            Report.Write(rows.WithLimit(Duration, 1.05), parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<IEnumerable<(string, double)>> MeasureAsync(MeasuredProgram program) =>
        [(Duration, (await program.PlanAsync(Speed)).Wall.TotalSeconds)];

    private static async Task ReviseAsync(MeasuredProgram program)
    {
        var options = new DbContextOptionsBuilder<ClusterDatabase>().UseSqlite($"Data Source={program.Data}/masterplan.db;Pooling=false");
        var registry = new ClusterRegistry(new PooledDbContextFactory<ClusterDatabase>(options.Options), TimeProvider.System);
        var first = (await registry.FindAsync(MeasuredProgram.Cluster))!.SpecYaml;
        for (var number = 2; number <= Revisions; number++)
            await registry.AcceptAsync(MeasuredProgram.Cluster, $"{first}health: {{watchMinutes: {number}}}\n");
    }
}
