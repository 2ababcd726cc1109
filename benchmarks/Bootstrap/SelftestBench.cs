using System.CommandLine;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Bootstrap;

/// <summary><c>selftest</c>: the command, in turns with its operations as commands of their own.</summary>
internal static class SelftestBench
{
    private const double Speed = 60;
    private const string Duration = "wall, s";
    private const string Name = MeasuredProgram.Cluster;

    /// <summary>The workloads that the self-test deploys between its operations.</summary>
    private const string Workloads = """
        manifests:
          - name: workloads
            namespace: selftest
            mode: once
            content: |
              {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
               spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
              ---
              {apiVersion: apps/v1, kind: Deployment, metadata: {name: data},
               spec: {strategy: {type: Recreate}, selector: {matchLabels: {app: data}}, template: {metadata: {labels: {app: data}},
                 spec: {containers: [{name: data, image: pause, volumeMounts: [{name: data, mountPath: /data}]}],
                        volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]}}}}
              ---
              {apiVersion: apps/v1, kind: Deployment, metadata: {name: page},
               spec: {selector: {matchLabels: {app: page}}, template: {metadata: {labels: {app: page}},
                 spec: {containers: [{name: page, image: pause}]}}}}
        """;

    private static readonly Option<string> Executable =
        new("--program") { Description = "The built program.", Required = true };

    public static Command Create()
    {
        var command = new Command("selftest", "A rehearsed self-test, over its operations run one by one.")
        {
            Executable, Alternation.Rounds, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            await using var program = new MeasuredProgram(parsed.GetRequiredValue(Executable), new(1, 1));
            await program.SetSpeedAsync(Speed);

            var rows = await Alternation.CompareAsync<Func<MeasuredProgram, Task<List<Measurement>>>>(
                WholeAsync, OneByOneAsync, parsed.GetValue(Alternation.Rounds), async way => Costs(await way(program)));
            Report.Write(rows.WithLimit(Duration, 1.2), parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<List<Measurement>> WholeAsync(MeasuredProgram program) => [await program.SelftestAsync(Speed)];

    private static async Task<List<Measurement>> OneByOneAsync(MeasuredProgram program)
    {
        List<Measurement> runs =
        [
            await program.CommandAsync($"bootstrap {Name}", SpecOf(masters: 1, "v1.36.8")),
            await program.CommandAsync($"worker-add {Name} --workers 2"),
            await program.CommandAsync($"backup {Name}"),
            await program.CommandAsync($"undelete {Name} --namespace selftest --revert-claim data --yes"),
            await program.CommandAsync($"upgrade {Name} --to v1.36.9"),
        ];
        await program.TimeAsync("rehearsal", "os-update");
        return
        [
            .. runs,
            await program.CommandAsync($"maintenance {Name} --now"),
            await program.CommandAsync($"apply {Name} --yes", SpecOf(masters: 3, "v1.36.9")),
            await program.CommandAsync($"master-replace {Name} {Name}-master-1 --yes"),
            await program.CommandAsync($"backup {Name}"),
            await program.CommandAsync($"restore {Name} --yes"),
            await program.CommandAsync($"teardown {Name} --delete-volumes --yes"),
        ];
    }

    private static string SpecOf(int masters, string version) => $$"""
        masters: {count: {{masters}}, instanceType: standard.medium, diskGib: 30}
        workers: {count: 1, instanceType: standard.small, diskGib: 20}
        kubernetes: {version: {{version}}}
        addOns: {ingress: traefik, ingressElasticIp: true, loadBalancers: false}
        backup: {volumes: [{namespace: selftest}]}
        repair: {enabled: false}
        {{Workloads}}
        """;

    private static IEnumerable<(string, double)> Costs(List<Measurement> runs) =>
        [(Duration, runs.Sum(run => run.Wall.TotalSeconds)), (Report.PeakMemory, runs.Max(run => run.PeakMemory))];
}
