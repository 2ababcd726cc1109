using System.CommandLine;
using System.Text.Json.Nodes;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Labs;

/// <summary><c>undelete</c>: 200 objects on a running lab with real Kubernetes, in turns with a drill of the same backup.</summary>
internal static class UndeleteBench
{
    private const string Space = "undelete-bench";
    private const int Objects = 200;
    private const int Rounds = 3;

    private static readonly Argument<string> Name = new("lab") { Description = "The name of a running lab." };

    public static Command Create()
    {
        var command = new Command("undelete", "An undelete of 200 objects beside a drill, and the host's memory.")
        {
            Name, LabProgram.Option, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            var figures = await MeasureAsync(new(parsed.GetValue(LabProgram.Option)!), parsed.GetValue(Name)!);
            Report.Write(figures, parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<List<Dictionary<string, object>>> MeasureAsync(LabProgram lab, string name)
    {
        await FillAsync(lab, name);
        await lab.RunAsync("run", name, "backup", name);

        var (drills, undeletes, peak) = (new List<double>(), new List<double>(), 0.0);
        var clock = TimeProvider.System;
        for (var round = 0; round < Rounds; round++)
        {
            await lab.RunAsync("kubectl", name, "delete", "namespace", Space);
            var began = clock.GetTimestamp();
            await lab.RunAsync("run", name, "backup", name, "--verify", "--json");
            drills.Add(clock.GetElapsedTime(began).TotalSeconds);

            began = clock.GetTimestamp();
            var (lines, memory) = await lab.RunAsync("run", name, "undelete", name, "--namespace", Space, "--json");
            undeletes.Add(clock.GetElapsedTime(began).TotalSeconds);
            peak = Math.Max(peak, memory);
            if ((int)JsonNode.Parse(lines[^1])!["changes"]! < Objects)
                throw new InvalidOperationException($"Fewer than {Objects} objects were created: {lines[^1]}");
        }

        await lab.RunAsync("kubectl", name, "delete", "namespace", Space);
        var (drill, undelete) = (drills.Order().ElementAt(Rounds / 2), undeletes.Order().ElementAt(Rounds / 2));
        return
        [
            Report.Figure("drill, median", drill, "s"),
            Report.Figure("undelete, median", undelete, "s"),
            Report.Figure("undelete over drill", undelete / drill, "times"),
            Report.Figure("host's peak memory", peak, "MiB"),
        ];
    }

    private static async Task FillAsync(LabProgram lab, string name)
    {
        var value = Convert.ToBase64String(new byte[1024]);
        var documents =
            from number in Enumerable.Range(1, Objects / 2)
            from kind in (string[])["ConfigMap", "Secret"]
            select $"---\napiVersion: v1\nkind: {kind}\nmetadata: {{name: object-{number}}}\ndata: {{value: '{value}'}}";

        var file = Path.GetTempFileName();
        await File.WriteAllLinesAsync(file, documents);
        await lab.RunAsync("kubectl", name, "create", "namespace", Space);
        await lab.RunAsync("kubectl", name, "create", "--namespace", Space, "--filename", file);
        File.Delete(file);
    }
}
