using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>volumes</c>: a rehearsed backup of 100 volumes with their pods, in turns with one of 10.</summary>
internal static class VolumesBench
{
    private const double Speed = 10;
    private const string Duration = "wall, s";

    /// <summary>An instance takes at most five volumes.</summary>
    private static readonly ClusterSize Size = new(1, 20);

    private static readonly Option<string> Executable =
        new("--program") { Description = "The built program.", Required = true };

    public static Command Create()
    {
        var command = new Command("volumes", "A backup of 100 volumes, over one of 10, or over that of another build.")
        {
            Executable, Alternation.Against, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            Environment.SetEnvironmentVariable("MASTERPLAN_LARGE_QUOTAS", "1");
            await using var large = new MeasuredProgram(parsed.GetRequiredValue(Executable), Size);
            var other = parsed.GetValue(Alternation.Against);
            var (volumes, limit) = other is null ? (10, 12) : (100, 1.1);
            await using var compared = new MeasuredProgram(other ?? parsed.GetRequiredValue(Executable), Size);
            await BuildAsync(large, 100);
            await BuildAsync(compared, volumes);

            var rounds = parsed.GetValue(Alternation.Rounds);
            var rows = await Alternation.CompareAsync((large, 100), (compared, volumes), rounds, CostsAsync);
            Report.Write(rows.WithLimit(Duration, limit), parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static Task<Measurement> BuildAsync(MeasuredProgram program, int volumes)
    {
        var fields = $$"""
            backup: {keep: 1, keepDaily: 0, keepWeekly: 0, volumes: [{namespace: default, command: [sleep, 1]}]}
            manifests:
            - name: database
              content: |
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: database, namespace: default}
                spec:
                  replicas: {{volumes}}
                  selector: {matchLabels: {app: database} }
                  template:
                    metadata: {labels: {app: database} }
                    spec: {containers: [{name: app, image: app}]}
                  volumeClaimTemplates:
                  - metadata: {name: data}
                    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi} } }
            """;
        program.AddToSpec([fields]);
        return program.BootstrapAsync(Speed);
    }

    private static async Task<IEnumerable<(string What, double Time)>> CostsAsync(
        (MeasuredProgram Program, int Volumes) cluster)
    {
        // Each volume gets a snapshot. It is also retained, or loses its earlier snapshot.
        var run = await cluster.Program.BackUpAsync(Speed);
        if (run.Changes < 2 * cluster.Volumes)
            throw new InvalidOperationException($"The backup made only {run.Changes} changes.");

        return
        [
            (Duration, run.Wall.TotalSeconds),
            ("cpu of the host, s", run.Cpu.TotalSeconds),
            (Report.PeakMemory, run.PeakMemory),
        ];
    }
}
