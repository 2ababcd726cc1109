using Masterplan.Activities.Backups;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Backups;

public sealed class BackupSnapshotTests
{
    private static readonly ClusterPlan Plan = new(new() { Name = "demo" }) { CreatedAt = DateTimeOffset.UnixEpoch };

    [Fact]
    public void Only_its_exact_name_makes_a_snapshot_ours()
    {
        var random = new Random(74);
        var namesake = new ClusterPlan(Plan.Spec) { CreatedAt = DateTimeOffset.UnixEpoch.AddDays(1) };
        for (var round = 0; round < 200; round++)
        {
            var backup = $"20270104-{random.Next(240000):d6}-{random.GetHexString(4, lowercase: true)}";
            var volume = Guid.Parse(random.GetHexString(32));
            var name = BackupSnapshot.NameOf(Plan, backup, volume, isPrepared: true);
            var unprepared = BackupSnapshot.NameOf(Plan, backup, volume, isPrepared: false);
            var extra = random.GetString("ab1-_ \n", random.Next(1, 9));

            BackupSnapshot.Parse(Plan, new(Name: name)).ShouldBe(new(new(Name: name), backup, volume));
            BackupSnapshot.Parse(Plan, new(Name: unprepared)).ShouldNotBeNull().IsPrepared.ShouldBeFalse();
            BackupSnapshot.Parse(namesake, new(Name: name)).ShouldBeNull();
            foreach (var other in new[] { name + extra, extra + name, name[..random.Next(name.Length)] })
                BackupSnapshot.Parse(Plan, new(Name: other)).ShouldBeNull(other);
        }
    }

    [Theory]
    [InlineData("3 2 1", "3 2", 0, true, "1")]
    [InlineData("2 1", "5 4", 0, true, "1")]
    [InlineData("2 1", "5 4", 0, false, "2 1")]
    [InlineData("3 2 1", "3", 0, false, "")]
    [InlineData("3 2", "3 2", 18, true, "2")]
    [InlineData("3", "3 2", 19, true, "")]
    public void Snapshots_expire_with_their_backups(string own, string backups, int others, bool isCovered, string deleted)
    {
        var snapshots = own.Split(' ').Select(id => new BackupSnapshot(new() { State = "created" }, id, Guid.Empty));

        var surplus = new SnapshotPruning(backups.Split(' '), Keep: 2).Surplus([.. snapshots], others, isCovered);

        string.Join(' ', surplus.Select(snapshot => snapshot.Backup)).ShouldBe(deleted);
    }

    [Fact]
    public void Every_fault_of_the_entries_has_its_path()
    {
        const string Spec = """
            addOns: {volumes: false}
            backup:
              volumes:
              - {command: [fsfreeze, -f, /data]}
              - {namespace: '*', container: db}
              - {namespace: shop, labels: {'a b': c}}
            """;

        var refusal = Should.Throw<ConfigurationException>(() => ClusterSpecReader.Read(Spec, "demo"));

        refusal.Faults.Select(fault => fault.Path.Replace("backup.volumes", "")).ShouldBe(
            ["", "[0].namespace", "[0].command", "[1].container", "[2].labels", "[2]"], ignoreOrder: true);
    }
}
