using Masterplan.Rehearsals.Harness;
using Microsoft.Data.Sqlite;

namespace Masterplan.Rehearsals;

/// <summary>Commands on one data folder work side by side: one of them, or a server, is the host of all.</summary>
public sealed class BesideTests
{
    private const string Small = "masters: { count: 1 }\nworkers: { count: 0 }\naddOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }\n";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Commands_need_no_options_beside_a_server_and_name_who_used_them()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var serving = await ServingHost.StartAsync(stage, Stage.Speed, Token);
        var growing = stage.RunAsync("worker-add", "demo", "--workers", "2");
        (await stage.RunAsync("runs")).ShouldSucceed().Lines.ShouldNotBeEmpty();
        (await stage.RunAsync("kubeconfig", "demo", "--for", "ada")).ShouldSucceed().Output.ShouldContain("ada@demo");
        (await growing).ShouldSucceed();
        await stage.ShouldBeAsPlannedAsync();
        (await stage.RunAsync("audit")).ShouldSucceed().Lines.Select(line => line["who"]).ShouldContain($"{Environment.UserName} (command line)");
        (await stage.BashAsync("./masterplan audit | grep '(command line) *Start .worker-add. version 1 with workers: 1 -> 2'")).ShouldSucceed();
        (await stage.RunAsync("audit", "--verify")).ShouldSucceed();
        serving.Stop();
        (await serving.EndAsync()).ShouldSucceed();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_host_of_two_runs_is_killed_and_the_command_that_follows_the_other_run_completes_both()
    {
        await using var stage = Stage.OfProcesses();
        var spec = stage.Write(Small);
        using var first = stage.Start("bootstrap", "one", "--spec", spec, "--speed", Stage.RealTime);
        await first.NextAsync(line => line.Event == "Completed");
        using var second = stage.Start("bootstrap", "two", "--spec", spec, "--speed", Stage.Speed);
        await second.NextAsync(line => line.Event == "Completed" && line["activity"] == "CheckCloud");
        await first.KillAsync();
        stage.Note(await second.EndAsync()).ShouldSucceed();
        (await stage.RunAsync("runs")).ShouldSucceed().Lines.Select(line => (line["cluster"], line["status"])).ShouldBe([("two", "succeeded"), ("one", "succeeded")], ignoreOrder: true);
        (await stage.RunAsync("bootstrap", "one")).ShouldSucceed().Summary["changes"].ShouldBe("0");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Backup_of_the_database_and_the_key_ring_are_all_that_another_machine_needs()
    {
        await using var stage = Stage.OfProcesses();
        Directory.CreateDirectory(stage.Data);
        stage.KeepRehearsalElsewhere();
        var (copy, keys) = (Path.Combine(Path.GetDirectoryName(stage.Data)!, "copy.db"), stage.Keys + ".copy");
        string run;
        using (var running = stage.Start("bootstrap", "demo", "--spec", stage.Spec(), "--speed", Stage.RealTime))
        {
            run = (await running.NextAsync(line => line.Event == "Completed" && line["activity"] == "RegisterSshKey"))!["run"];
            // As `sqlite3 masterplan.db ".backup copy.db"` does, beside the host that works.
            using (var database = new SqliteConnection($"Data Source={Path.Combine(stage.Data, "masterplan.db")};Pooling=false"))
            using (var backup = new SqliteConnection($"Data Source={copy};Pooling=false"))
            {
                database.Open();
                database.BackupDatabase(backup);
            }

            await running.KillAsync();
        }

        Directory.Move(stage.Keys, keys);
        Directory.CreateDirectory(stage.Keys);
        stage.Forget();
        Directory.Move(keys, stage.Keys);
        File.Move(copy, Path.Combine(stage.Data, "masterplan.db"));
        (await stage.RunAsync("bootstrap", "demo", "--speed", Stage.Speed)).ShouldSucceed().Run.ShouldBe(run);
        await stage.ShouldBeAsPlannedAsync();
    }
}
