using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsals.Harness;
using Microsoft.Data.Sqlite;

namespace Masterplan.Scenarios.Commands;

/// <summary>What a finished cluster refuses, and what a damaged data folder tells.</summary>
public sealed class BadInputOnClusterTests
{
    [Fact]
    public async Task A_machine_that_the_data_folder_does_not_know_is_listed_and_adopted()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await using (var records = stage.Records)
            await records.Ledger.RemoveAsync("demo", ResourceKinds.Instance, "demo-worker-2", TestContext.Current.CancellationToken);
        (await UnknownAsync(stage)).ShouldHaveSingleItem().ShouldContain("`masterplan bootstrap demo` adopts it");
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        (await UnknownAsync(stage)).ShouldBeEmpty();
        await stage.ShouldBeAsPlannedAsync();

        await using (var records = stage.Records)
        {
            await records.Ledger.RemoveAsync("demo", ResourceKinds.Instance, "demo-worker-2", TestContext.Current.CancellationToken);
            await records.Clusters.AcceptAsync("demo", await File.ReadAllTextAsync(stage.Spec(), TestContext.Current.CancellationToken), TestContext.Current.CancellationToken);
        }

        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary.Json.GetProperty("warnings").EnumerateArray().ShouldHaveSingleItem().ToString().ShouldContain("`masterplan worker-add demo --workers 2` adopts it");
        (await stage.RunAsync("worker-add", "demo", "--workers", "2")).ShouldSucceed();
        await stage.ShouldBeAsPlannedAsync();
    }

    [Fact]
    public async Task Requests_that_a_cluster_cannot_meet_change_nothing()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 1, workers: 2);
        var (mutations, runs) = (await stage.MutationsAsync(), (await stage.RunAsync("runs")).Lines.Count);
        await RefusedAsync(stage, "v1.38.0", "upgrade", "demo", "--to", "v1.38.0");
        await RefusedAsync(stage, "v1.35.0", "upgrade", "demo", "--to", "v1.35.0");
        await RefusedAsync(stage, "v1.37.99 does not exist", "upgrade", "demo", "--to", "v1.37.99");
        await RefusedAsync(stage, "nonsense", "upgrade", "demo", "--to", "nonsense");
        await RefusedAsync(stage, "only adds", "worker-add", "demo", "--workers", "1");
        await RefusedAsync(stage, "workers", "worker-add", "demo", "--workers", "0");
        await RefusedAsync(stage, "masterplan worker-add demo --workers 3", "worker-remove", "demo", "--workers", "3");
        await RefusedAsync(stage, "workers: -1 is not a valid number", "worker-remove", "demo", "--workers", "-1");
        await RefusedAsync(stage, "'demo-master-1' is no worker", "worker-remove", "demo", "--node", "demo-master-1");
        await RefusedAsync(stage, "kubernetes.apiPort", "bootstrap", "demo", "--spec", stage.Spec(1, 2, "kubernetes: { apiPort: 7443 }"));
        await RefusedAsync(stage, "masterplan upgrade demo", "bootstrap", "demo", "--spec", stage.Spec(1, 2, "kubernetes: { version: v1.37.1 }"));
        await RefusedAsync(stage, "No such cluster", "worker-add", "other", "--workers", "3");
        await RefusedAsync(stage, "No such cluster", "worker-remove", "other", "--workers", "1");
        await RefusedAsync(stage, "No such cluster", "backup", "other");
        await RefusedAsync(stage, "Did you mean 'demo'?", "backup", "dmeo");
        await RefusedAsync(stage, "Did you mean 'demo'?", "status", "dmeo");
        await RefusedAsync(stage, "No such cluster", "restore", "other");
        await RefusedAsync(stage, "masterplan backup demo", "restore", "demo");
        await RefusedAsync(stage, "No such cluster", "teardown", "other");
        (await stage.MutationsAsync()).Count.ShouldBe(mutations.Count);
        (await stage.RunAsync("runs")).Lines.Count.ShouldBe(runs);
        await stage.ShouldBeAsPlannedAsync();
    }

    [Fact]
    public async Task A_cluster_is_not_built_once_more_in_another_cloud()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        stage.Environment["EXOSCALE_API_KEY"] = stage.Rehearsal.ApiKey;
        stage.Environment["EXOSCALE_API_SECRET"] = stage.Rehearsal.ApiSecret;
        var before = (await stage.MutationsAsync()).Count;
        (await stage.RunAsync("worker-add", "demo", "--workers", "2")).ShouldExitWith(2).Errors.ShouldContain("--cloud rehearsal");
        (await stage.MutationsAsync()).Count.ShouldBe(before);
        (await stage.RunAsync("worker-add", "demo", "--workers", "2", "--cloud", "rehearsal")).ShouldSucceed();
    }

    [Fact]
    public async Task Lost_keys_of_a_cluster_are_never_replaced()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await using (var records = stage.Records)
            records.OpenSecrets().DeleteAll("clusters/demo/encryption-keys");
        var before = (await stage.MutationsAsync()).Count;
        foreach (var command in new[] { ["bootstrap", "demo"], new[] { "worker-add", "demo", "--workers", "2" } })
            (await stage.RunAsync(command)).ShouldExitWith(8).Errors.ShouldContain("clusters/demo/encryption-keys. Nothing was changed. Restore");
        (await stage.MutationsAsync()).Count.ShouldBe(before);
        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
    }

    [Fact]
    public async Task Keys_of_another_backup_are_not_written_to_nodes()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await using (var records = stage.Records)
        {
            var secrets = records.OpenSecrets();
            secrets.DeleteAll("clusters/demo/service-account");
            new ClusterSecrets(secrets, new(stage.Clock)).ServiceAccountKeys("demo");
        }

        (await stage.RunAsync("bootstrap", "demo")).ShouldExitWith(3).Incidents.ShouldHaveSingleItem().ShouldContain("has another '/etc/kubernetes/pki/sa.key' than the secret store, and nothing was replaced");
    }

    [Fact]
    public async Task Corrupt_or_newer_database_is_named_and_left_alone()
    {
        await using var stage = new Stage();
        await InterruptedAsync(stage);
        var path = Path.Combine(stage.Data, "masterplan.db");
        var good = await File.ReadAllBytesAsync(path, TestContext.Current.CancellationToken);
        await ExecuteAsync(path, "PRAGMA user_version=99; PRAGMA wal_checkpoint(TRUNCATE)");
        (await stage.RunAsync("bootstrap", "demo")).ShouldExitWith(11).Errors.ShouldContain("newer");
        byte[] corrupt = [.. "This is not a database. "u8, .. good[24..]];
        await ReplaceAsync(path, corrupt);
        (await stage.RunAsync("bootstrap", "demo")).ShouldExitWith(11).Errors.ShouldContain("masterplan.db");
        (await File.ReadAllBytesAsync(path, TestContext.Current.CancellationToken)).ShouldBe(corrupt);
        await ReplaceAsync(path, good);
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
    }

    /// <summary>A bootstrap in its middle, with all that was written folded into the database files.</summary>
    private static async Task InterruptedAsync(Stage stage)
    {
        using var running = stage.Start("bootstrap", "demo", "--spec", stage.Spec());
        await running.NextAsync(line => line.IsCheckpoint);
        await running.KillAsync();
        foreach (var path in Directory.GetFiles(stage.Data, "*.db"))
            await ExecuteAsync(path, "PRAGMA wal_checkpoint(TRUNCATE)");
    }

    private static Task ReplaceAsync(string path, byte[] content) => File.WriteAllBytesAsync(path, content, TestContext.Current.CancellationToken);

    private static async Task ExecuteAsync(string path, string sql)
    {
        await using var connection = new SqliteConnection($"Data Source={path};Pooling=False");
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await command.ExecuteNonQueryAsync();
    }

    private static async Task RefusedAsync(Stage stage, string word, params string[] command) =>
        (await stage.RunAsync(command)).ShouldExitWith(2).Errors.ShouldContain(word);

    private static async Task<IReadOnlyList<string>> UnknownAsync(Stage stage) =>
        [.. (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary.Json.GetProperty("unknownMachines").EnumerateArray().Select(machine => machine.ToString())];
}
