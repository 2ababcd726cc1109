using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>runbook</c>: 'For each node' over rehearsed workers, in turns with a tenth of them.</summary>
internal static class RunbookBench
{
    private const double Speed = 60;
    private const string Duration = "wall, s";
    private const string Cost = "cpu of the host, s";

    private static readonly Option<bool> OnlyRead = new("--only-read") { Description = "The loop only reads." };

    private static readonly Option<string> Executable =
        new("--program") { Description = "The built program.", Required = true };

    private static readonly Option<int> Workers =
        new("--workers") { Description = "Of the larger cluster.", DefaultValueFactory = _ => 100 };

    public static Command Create()
    {
        var command = new Command("runbook", "The cost of 'For each node', over that with a tenth of the workers.")
        {
            Executable, Workers, OnlyRead, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            var (program, workers) = (parsed.GetRequiredValue(Executable), parsed.GetValue(Workers));
            await using var large = new MeasuredProgram(program, new(3, workers));
            await using var small = new MeasuredProgram(program, new(3, workers / 10));
            foreach (var cluster in new[] { small, large })
            {
                await cluster.BootstrapAsync(Speed);
                await cluster.PublishAsync("each", WorkflowOf(parsed.GetValue(OnlyRead)));
            }

            var rows = await Alternation.CompareAsync(large, small, parsed.GetValue(Alternation.Rounds), CostsAsync);
            Report.Write(rows.WithLimit(Duration, 12), parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static string WorkflowOf(bool onlyReads) => $$"""
        {"definitionId": "each", "inputs": [{"name": "Cluster", "type": "String"}],
         "root": {"id": "Each", "type": "Masterplan.ForEachNode",
          "onlyRead": {"typeName": "Boolean", "expression": {"type": "Literal", "value": "{{onlyReads}}"} },
          "body": {"id": "Work", "type": "Masterplan.RunCommand",
           "command": {"typeName": "String", "expression": {"type": "Literal", "value": "true"} } } } }
        """;

    private static async Task<IEnumerable<(string What, double Time)>> CostsAsync(MeasuredProgram program)
    {
        var run = await program.RunWorkflowAsync("each");
        return [(Duration, run.Wall.TotalSeconds), (Cost, run.Cpu.TotalSeconds), (Report.PeakMemory, run.PeakMemory)];
    }
}
