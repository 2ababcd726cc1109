using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Runtime;

/// <summary><c>foreach</c>: the cost of an item must not grow with the list.</summary>
internal static class ForEachBench
{
    public static Command Create()
    {
        var command = new Command("foreach", "For Each over 10,000 items, in turns with 1,000. The ratio should be at most 11.")
        {
            RuntimeBench.Folder, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            await using var runtime = await BenchRuntime.StartAsync(parsed.GetValue(RuntimeBench.Folder)!);
            // Compiling would otherwise make the short list slow, and the ratio too good.
            await MeasureAsync(runtime, 10_000);
            var rounds = parsed.GetValue(Alternation.Rounds);
            var rows = await Alternation.CompareAsync(10_000, 1_000, rounds, items => MeasureAsync(runtime, items));
            Report.Write(rows, parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<IEnumerable<(string, double)>> MeasureAsync(BenchRuntime runtime, int items)
    {
        var (wall, cpu) = await runtime.TimeAsync(BenchDefinitions.ManyItems(items), instances: 1);
        return [("seconds", wall), ("processor seconds", cpu)];
    }
}
