using System.CommandLine;
using System.Text.Json;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>check</c>: the cost of checking a step must not grow with the workflow.</summary>
internal static class CheckBench
{
    private const string Cost = "processor seconds";

    private static readonly Option<string> Executable = new("--program") { Description = "The built program.", Required = true };
    private static readonly Option<int> Steps = new("--steps") { Description = "Of the longer workflow.", DefaultValueFactory = _ => 300 };

    public static Command Create()
    {
        var command = new Command("check", "'workflows check' of a long workflow, in turns with a tenth of its steps.")
        {
            Executable, Steps, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            await using var program = new MeasuredProgram(parsed.GetRequiredValue(Executable), new(1, 0));
            var steps = parsed.GetValue(Steps);

            // The first command creates the database.
            await program.CheckAsync(Definition(steps / 10));
            var rows = await Alternation.CompareAsync(steps, steps / 10, parsed.GetValue(Alternation.Rounds), CostsAsync);
            Report.Write(rows.WithLimit(Cost, 10), parsed.GetValue(Report.Json));

            async Task<IEnumerable<(string, double)>> CostsAsync(int count)
            {
                var check = await program.CheckAsync(Definition(count));
                return [(Cost, check.Cpu.TotalSeconds), ("seconds", check.Wall.TotalSeconds), (Report.PeakMemory, check.PeakMemory)];
            }
        });
        return command;
    }

    /// <summary>A health check, a decision that tests its verdict, and a Job follow each other in turns.</summary>
    private static string Definition(int steps)
    {
        string[] ports = ["Done", "False", "Succeeded"];
        var activities = Enumerable.Range(0, steps).Select(Step);
        var connections = Enumerable.Range(0, steps - 1)
            .Select(index => new { source = $"s{index}", sourcePort = ports[index % 3], target = $"s{index + 1}" });
        return JsonSerializer.Serialize(new
        {
            definitionId = "long",
            inputs = new[] { new { name = "Cluster", type = "String" } },
            root = new { id = "flow", type = "Elsa.Flowchart", activities, connections },
        });
    }

    private static object Step(int index) => (index % 3) switch
    {
        0 => new { id = $"s{index}", type = "Masterplan.CheckHealth" },
        1 => new { id = $"s{index}", type = "Elsa.FlowDecision", condition = Input("JavaScript", $"getIsWorseFromS{index - 1}()") },
        _ => new { id = $"s{index}", type = "Masterplan.RunJob", image = Input("Literal", "busybox") },
    };

    private static object Input(string type, string value) => new { typeName = "String", expression = new { type, value } };
}
