using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsals.Harness;
using Microsoft.Data.Sqlite;

namespace Masterplan.Scenarios.Commands;

/// <summary>Edits of the database stand for what earlier releases stored, and for damage.</summary>
public sealed class StoredSpecTests
{
    private const string Few = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";

    [Fact]
    public async Task A_cluster_keeps_older_defaults_until_they_are_adopted()
    {
        await using var stage = new Stage();
        var older = stage.Spec(more: $"{Few}\netcd: {{ version: v3.6.15 }}\nimages: {{ haproxy: docker.io/library/haproxy:3.2.1 }}");
        (await stage.RunAsync("bootstrap", "demo", "--spec", older)).ShouldSucceed();
        var file = stage.Spec();
        Execute(stage, "UPDATE Clusters SET SpecYaml = $value", await File.ReadAllTextAsync(file));

        (await stage.RunAsync("bootstrap", "demo", "--spec", file)).ShouldSucceed().Summary["changes"].ShouldBe("0");
        (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary["newerDefaults"].ShouldContain("images.haproxy");
        var resolved = (await stage.RunAsync("spec", "demo", "--resolved")).ShouldSucceed().Summary["spec"];
        resolved.ShouldContain("v3.6.15");
        (await stage.RunAsync("plan", "demo", "--spec", stage.Write(resolved))).ShouldSucceed().Summary["changes"].ShouldBe("[]");

        (await stage.RunAsync("bootstrap", "demo", "--adopt-defaults")).ShouldSucceed().Summary["changes"].ShouldNotBe("0");
        var status = (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary;
        status["newerDefaults"].ShouldBe("[]");
        status["etcd"].ShouldContain(Pins.Etcd.TrimStart('v'));
    }

    [Fact]
    public async Task The_file_of_a_cluster_stays_valid_after_its_version_was_dropped()
    {
        await using var stage = new Stage();
        var asInFormat1 = stage.Write(
            $"masters: &pool {{ count: 1, reserveBySize: false }}\nworkers: *pool\n{Few.Replace(" }", ", trafficProbe: false }")}\nsettingsVersion: 1"
            + "\nimages: { haproxy: 'docker.io/library/haproxy:3.2.26-alpine' }\nnetwork: {encryption: none}\netcd: {version: v3.6.17}"
            + "\noperatingSystem: {version: 4757.2.4}");
        (await stage.RunAsync("bootstrap", "demo", "--spec", asInFormat1)).ShouldSucceed();
        var file = stage.Spec(more: $"{Few}\nkubernetes: {{ version: v1.30.1 }}");
        Execute(stage, "UPDATE Clusters SET SpecYaml = $value, Resolved = NULL", await File.ReadAllTextAsync(file));

        (await stage.RunAsync("bootstrap", "demo", "--spec", file)).ShouldSucceed().Summary["changes"].ShouldBe("0");
        (await stage.RunAsync("spec", "demo")).ShouldSucceed().Summary["spec"].ShouldContain(Pins.Kubernetes);
        (await stage.RunAsync("bootstrap", "other", "--spec", file)).ShouldExitWith(2).Errors.ShouldContain("v1.30.1 is not supported");
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(masters: 2))).ShouldExitWith(2)
            .Errors.ShouldContain("masters.count");

        Execute(stage, "UPDATE Clusters SET SpecYaml = $value", "masters: [");
        (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary["problem"].ShouldContain("cannot be read");
        (await stage.RunAsync("worker-remove", "demo", "--workers", "0")).ShouldExitWith(2).Errors.ShouldContain("--spec FILE");
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
    }

    private static void Execute(Stage stage, string statement, string value)
    {
        using var database = new SqliteConnection($"Data Source={Path.Combine(stage.Data, "masterplan.db")};Pooling=False");
        database.Open();
        using var command = database.CreateCommand();
        command.CommandText = statement;
        command.Parameters.AddWithValue("$value", value);
        command.ExecuteNonQuery().ShouldBe(1);
    }
}
