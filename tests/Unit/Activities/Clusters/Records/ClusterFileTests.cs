using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Tests.Support;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Activities.Tests.Clusters.Records;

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
        using var database = Open();
        database.Database.ExecuteSqlRaw(File.ReadAllText(Repository.PathOf("src/Activities/Clusters/Records/Migrations/Sqlite/0001-clusters.sql")));
        database.Database.ExecuteSqlRaw("INSERT INTO Clusters VALUES ('demo', 'zone: de-fra-1', 'v1.36.8', 1309365338263941120)");

        ClusterFile.Migrate(Database);

        database.Clusters.Single().SpecYaml.ShouldBe("zone: de-fra-1");
        File.Exists($"{Database}.schema-1").ShouldBeTrue();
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

    private ClusterDatabase Open() =>
        new(new DbContextOptionsBuilder<ClusterDatabase>().UseSqlite($"Data Source={Database};Pooling=false").Options);
}
