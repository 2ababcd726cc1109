using System.Text.Json;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Migrations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Tests.Support;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Activities.Tests.Migrations;

public sealed class ClusterFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cluster-file-");

    private string Database => Path.Combine(_folder.FullName, "clusters.db");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void New_file_gets_the_tables_and_no_copy()
    {
        ClusterFile.Migrate(Database);
        ClusterFile.Migrate(Database);

        using var database = Open();
        database.Clusters.ToList().ShouldBeEmpty();
        _folder.GetFiles().ShouldHaveSingleItem();
    }

    [Fact]
    public void File_without_a_version_is_copied_and_migrated()
    {
        using var database = OpenFirstVersion();
        database.Database.ExecuteSqlRaw("INSERT INTO Clusters VALUES ('demo', 'zone: de-fra-1', 'v1.36.8', 1309365338263941120)");

        ClusterFile.Migrate(Database);

        database.Clusters.Single().SpecYaml.ShouldBe("zone: de-fra-1");
        File.Exists($"{Database}.schema-1").ShouldBeTrue();
    }

    [Theory]
    [InlineData("file", "n: /var/lib/etcd", Verbs.Write, Subjects.File, "/var/lib/etcd", "n")]
    [InlineData("restart", "n: kubelet.service", Verbs.Restart, Subjects.Unit, "kubelet.service", "n")]
    [InlineData("restart", "n: reboot", Verbs.Reboot, Subjects.Machine, "n", "n")]
    [InlineData("api", "Cordoning node 'n'", Verbs.Cordon, Subjects.Node, "n", "n")]
    [InlineData("api", "Creating instance 'n'", Verbs.Create, Subjects.Instance, "n", "n")]
    [InlineData("api", "Creating ConfigMap a/b", Verbs.Create, "ConfigMap", "a/b", null)]
    [InlineData("api", "Reserving the elastic IP", Verbs.Reserve, Subjects.ElasticIp, "api", null)]
    public void The_sentence_of_a_change_gets_its_data(string kind, string what, string verb, string subject, string name, string? node)
    {
        using var database = OpenFirstVersion();
        database.Database.ExecuteSql($"INSERT INTO Changes (Run, Cluster, At, IsMade, Kind, What) VALUES ('run', '', 0, TRUE, {kind}, {what})");

        ClusterFile.Migrate(Database);

        database.Changes.Single().Data.ShouldBe(Change.Of(verb, subject, name, node).Data.ToJson());
    }

    [Fact]
    public void A_misread_spec_keeps_its_values()
    {
        const string Yaml = "backup: {bucket: null}";
        using var database = OpenFirstVersion();
        database.Database.ExecuteSql($"INSERT INTO Clusters VALUES ('demo', {Yaml}, 'v1.36.8', 1309365338263941120)");

        ClusterFile.Migrate(Database);

        database.Clusters.Single().ReadSpec().Spec.Backup.Bucket.ShouldBe("null");
    }

    [Theory]
    [InlineData("pod-network", false, false)]
    [InlineData("kube-proxy", false, false)]
    [InlineData("dns", false, true)]
    [InlineData("pod-network", true, true)]
    public void A_baseline_loses_the_faults_that_a_probe_without_controls_may_have_invented(string part, bool hasControls, bool isKept)
    {
        var fault = TrafficParts.Subject(part, "a").Fails("", "");
        var stored = JsonSerializer.SerializeToNode(new Baseline("demo", [fault]) { Cordoned = ["a"] })!;
        if (hasControls)
            stored["HasControls"] = true;
        using var database = OpenFirstVersion();
        database.Database.ExecuteSql($"INSERT INTO Documents VALUES ('baselines/run/demo', {stored.ToJsonString()})");

        ClusterFile.Migrate(Database);

        var baseline = JsonSerializer.Deserialize<Baseline>(database.Documents.Single().Json)!;
        baseline.Explains(fault).ShouldBe(isKept);
        baseline.Cordoned.ShouldBe(["a"]);
    }

    [Fact]
    public void File_of_a_newer_module_is_refused_unchanged()
    {
        using (var database = Open())
            database.Database.ExecuteSqlRaw("PRAGMA user_version=99");
        var before = File.ReadAllBytes(Database);

        Should.Throw<ConfigurationException>(() => ClusterFile.Migrate(Database)).Message.ShouldContain("version 99");

        File.ReadAllBytes(Database).ShouldBe(before);
    }

    private ClusterDatabase OpenFirstVersion()
    {
        var database = Open();
        database.Database.ExecuteSqlRaw(File.ReadAllText(Repository.PathOf("src/Activities/Clusters/Records/Migrations/Sqlite/0001-clusters.sql")));
        return database;
    }

    private ClusterDatabase Open() =>
        new(new DbContextOptionsBuilder<ClusterDatabase>().UseSqlite($"Data Source={Database};Pooling=false").Options);
}
