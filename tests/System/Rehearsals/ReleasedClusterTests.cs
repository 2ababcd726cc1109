using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Releases;
using Masterplan.Services;
using Masterplan.Tests.Support;

namespace Masterplan.Rehearsals;

/// <summary>Works on the clusters that the released programs built. All data sets have the same addresses, so they take turns.</summary>
public sealed class ReleasedClusterTests
{
    private static readonly SemaphoreSlim Turn = new(1);

    public static TheoryData<string> Releases => [.. DataSet.Names];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Releases))]
    public Task Suspended_upgrade_continues_to_its_end(string release) => WithAsync(release, postgres: null, FinishUpgradeAsync);

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Releases))]
    public Task A_cluster_lists_its_exposures_until_it_adopts_the_defaults(string release) => WithAsync(release, null, async (stage, set) =>
    {
        await FinishUpgradeAsync(stage, set);
        (await stage.RunAsync("plan", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("[]");
        (await stage.RunAsync("status", "demo")).Summary["conditions"].ShouldContain("exposure/network.encryption");

        (await stage.RunAsync("bootstrap", "demo", "--adopt-defaults")).ShouldSucceed();

        var status = (await stage.RunAsync("status", "demo")).Summary;
        status["conditions"].ShouldNotContain("exposure/");
        status["health"].ShouldBe("healthy");
    });

    [Theory]
    [MemberData(nameof(Releases))]
    [Trait("Length", "long")]
    public async Task Every_operation_works_afterwards_on_PostgreSQL(string release)
    {
        await using var postgres = await PostgresServer.StartAsync(Token);
        await WithAsync(release, postgres.ConnectionString, async (stage, set) =>
        {
            await FinishUpgradeAsync(stage, set);
            string[][] commands =
            [
                ["worker-add", "demo", "--workers", "2"], ["restore", "demo"], ["certificates", "demo", "--rotate-encryption-key"],
                ["certificates", "demo", "--renew", "--all"], ["worker-remove", "demo", "--workers", "1"], ["backup", "demo"],
                ["teardown", "demo"],
            ];
            foreach (var command in commands)
                (await stage.RunAsync(command)).ShouldSucceed();
        });
    }

    [Theory]
    [MemberData(nameof(Releases))]
    [Trait("Length", "long")]
    public async Task Kill_at_any_instant_of_the_first_start_leaves_the_old_state_or_the_new_one(string release)
    {
        await using var server = await PostgresServer.StartAsync(Token);
        var (random, killed) = (new Random(30), 0);
        for (var round = 0; round < 12 || (killed <= 4 && round < 240); round++)
        {
            var postgres = round % 2 == 0 ? null : server.ConnectionString;
            await SharedServices.ExecuteAsync(server.ConnectionString,
                "DROP SCHEMA IF EXISTS public, public_format0 CASCADE; CREATE SCHEMA public");
            await WithAsync(release, postgres, async (stage, set) =>
            {
                using (var first = stage.Start("runs"))
                {
                    await Task.Delay(TimeSpan.FromSeconds(0.2 + (1.5 * random.NextDouble())), TimeProvider.System, Token);
                    killed += (await first.KillAsync()).ExitCode == 0 ? 0 : 1;
                }

                // The recorded list leaves out checks that had nothing to do.
                string[] checks = ["repair-check", "problem-check", "os-maintenance", "cluster-backup", "certificate-renewal"];
                var recorded = File.ReadLines(set.PathOf("runs.json")).Select(line => new Line(line)["id"]).ToList();
                (await stage.RunAsync("runs", "--all")).ShouldSucceed().Lines
                    .Where(line => recorded.Contains(line["id"]) || !checks.Contains(line["definition"]))
                    .Select(line => line["id"]).ShouldBe(recorded);
                (await stage.RunAsync("audit", "--verify")).ShouldSucceed();
                await using var records = stage.Records;
                records.Secrets().Keys.ShouldContain("clusters/demo/encryption-keys");
            });
        }

        killed.ShouldBeGreaterThan(4);
    }

    /// <summary>As in a bootstrap that format 0 began, no step issues the certificates again.</summary>
    [Fact]
    [Trait("Length", "long")]
    public Task Later_steps_work_with_the_certificates_of_format_0() => WithAsync(DataSet.Format0, null, async (stage, set) =>
    {
        (await stage.RunAsync("runs", "cancel", set.SuspendedRun)).ShouldSucceed();
        await using (var records = stage.Records)
        {
            var released = Repository.PathOf("tests", "Released", "Workflows", "430744d9", "cluster-bootstrap.json");
            var document = JsonNode.Parse(await File.ReadAllTextAsync(released, Token))!;
            string[] steps = ["Request", "PodNetwork", "PushMetricsServer", "End"];
            var connections = steps.Zip(steps[1..], (source, target) => new
            {
                source = new { activity = source, port = "Done" }, target = new { activity = target, port = "In" },
            });
            document["root"]!["connections"] = JsonSerializer.SerializeToNode(connections);
            await records.Definitions.ImportAsync(document.ToJsonString(), Token);
        }

        var run = (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Run;

        (await stage.ChangesAsync(run)).ShouldContain(change => change.Contains("users and roles"));
        (await stage.RunAsync("rehearsal", "os-update")).ShouldSucceed();
        (await stage.RunAsync("maintenance", "demo", "--now")).ShouldSucceed();
        await using var afterwards = stage.Records;
        afterwards.Secrets()["clusters/demo/certificates/people"].ShouldContain("metrics-server");
    });

    [Fact]
    public async Task Rehearsal_of_a_newer_program_is_refused_unchanged()
    {
        await using var stage = Stage.OfProcesses();
        var folder = Directory.CreateDirectory(Path.Combine(stage.Data, "rehearsal"));
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "format"), "99\n", Token);

        (await stage.RunAsync("bootstrap", "demo")).ShouldExitWith(11).Errors.ShouldContain("newer Masterplan: it has format 99");

        folder.GetFiles().ShouldHaveSingleItem();
    }

    private static async Task FinishUpgradeAsync(Stage stage, DataSet set)
    {
        (await stage.RunAsync("runs", "show", set.SuspendedRun)).Summary.Json.GetProperty("run").GetProperty("status").GetString()
            .ShouldBe("suspended");

        (await stage.RunAsync("runs", "retry", set.SuspendedRun)).ShouldSucceed();

        var status = (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary;
        status.Json.GetProperty("nodes").EnumerateArray().Select(node => $"{node.GetProperty("state")} {node.GetProperty("kubernetes")}")
            .ShouldBe(["Ready v1.37.1", "Ready v1.37.1"]);
        status["health"].ShouldBe("healthy", status["advice"]);
        var backups = (await stage.RunAsync("backup", "demo", "--list")).ShouldSucceed().Lines.Select(line => line["id"]);
        backups.ShouldBe(File.ReadLines(set.PathOf("backups.json")).Select(line => new Line(line)["id"]));
        // Format 0 wrote other files to its nodes, which the first bootstrap replaces.
        if (File.Exists(Path.Combine(set.Data, "runs.db")))
            (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
    }

    private static async Task WithAsync(string release, string? postgres, Func<Stage, DataSet, Task> test)
    {
        await Turn.WaitAsync(Token);
        try
        {
            await using var stage = Stage.OfProcesses();
            var set = DataSet.Unpack(release, Path.GetDirectoryName(stage.Data)!);
            stage.Environment["MASTERPLAN_POSTGRES"] = postgres;
            if (postgres is not null)
                await set.LoadAsync(postgres);
            SetClock(stage, set.RecordedAt.AddHours(1));
            try
            {
                await test(stage, set);
            }
            finally
            {
                // Only a process with the same clock recognises the rehearsal's process.
                await stage.RunAsync("rehearsal", "stop");
            }
        }
        finally
        {
            Turn.Release();
        }
    }

    /// <summary>The certificates of a data set expire a year after it was recorded.</summary>
    private static void SetClock(Stage stage, DateTimeOffset now)
    {
        var offset = (long)(now - TimeProvider.System.GetUtcNow()).TotalSeconds;
        stage.Environment["LD_PRELOAD"] = "/usr/$LIB/faketime/libfaketimeMT.so.1";
        stage.Environment["FAKETIME"] = offset.ToString("+0;-0", CultureInfo.InvariantCulture);
        stage.Environment["FAKETIME_DONT_FAKE_MONOTONIC"] = "1";
        stage.Environment["FAKETIME_FORCE_MONOTONIC_FIX"] = "0";
    }
}
