using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>probe</c>: the status of a rehearsed cluster with its traffic probe, in turns with a tenth of the workers or with another build.</summary>
internal static class ProbeBench
{
    private const double Speed = 60;
    private const string Wall = "wall, s";
    private const string Cost = "cpu of host and rehearsal without the start, s";

    private static readonly Option<string> Executable = new("--program") { Description = "The built program.", Required = true };
    private static readonly Option<int> Workers = new("--workers") { Description = "Of the larger cluster.", DefaultValueFactory = _ => 100 };

    private static readonly Option<int> Pods = new("--pods") { Description = "Pods of an application on each worker." };

    public static Command Create()
    {
        var command = new Command("probe", "The cost of reading a cluster's health, over that with a tenth of the workers.")
        {
            Executable, Workers, Pods, Alternation.Against, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            var (program, workers) = (parsed.GetRequiredValue(Executable), parsed.GetValue(Workers));
            var against = parsed.GetValue(Alternation.Against);
            var others = against is null ? workers / 10 : workers;
            await using MeasuredProgram own = new(program, new(3, workers)), peer = new(against ?? program, new(3, others));
            foreach (var cluster in new[] { peer, own })
            {
                cluster.AddToSpec(Application(parsed.GetValue(Pods)));
                await cluster.BootstrapAsync(Speed);
                // At a higher speed, the timers of idle nodes would count as the cost of the reading.
                await cluster.SetSpeedAsync(1);
            }

            var rows = await Alternation.CompareAsync(own, peer, parsed.GetValue(Alternation.Rounds), CostsAsync);
            Report.Write(against is null ? rows.WithLimit(Cost, 12) : rows.WithLimit(Wall, 1.15), parsed.GetValue(Report.Json));
        });
        return command;
    }

    /// <summary>The lines of a spec for one DaemonSet for each pod of a worker.</summary>
    private static IEnumerable<string> Application(int pods)
    {
        if (pods > 0)
            yield return "manifests:\n- name: shop\n  content: |";

        for (var number = 0; number < pods; number++)
        {
            yield return $$"""
                    ---
                    apiVersion: apps/v1
                    kind: DaemonSet
                    metadata: {name: shop-{{number}}, namespace: default}
                    spec:
                      selector: {matchLabels: {app: shop-{{number}} } }
                      template:
                        metadata: {labels: {app: shop-{{number}} } }
                        spec: {containers: [{name: app, image: example.org/shop, ports: [{containerPort: 8080}]}]}
                """;
        }
    }

    private static async Task<IEnumerable<(string What, double Time)>> CostsAsync(MeasuredProgram program)
    {
        var start = await program.StartOnlyAsync();
        var status = await program.StatusAsync();
        return
        [
            (Cost, (status.Cpu - start.Cpu + status.RehearsalCpu).TotalSeconds),
            (Wall, status.Wall.TotalSeconds),
            (Report.PeakMemory, status.PeakMemory),
        ];
    }
}
