using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Tests.Backups;

public sealed class BackupRetentionTests
{
    private static readonly DateTimeOffset Monday = new(2027, 1, 4, 0, 3, 0, TimeSpan.Zero);

    private static readonly BackupSpec Thinned =
        new() { EveryMinutes = 15, Keep = 2, KeepHourly = 3, KeepDaily = 3, KeepWeekly = 3 };

    [Fact]
    public void Each_firing_takes_a_backup_and_the_history_thins_by_age()
    {
        var kept = new List<EtcdBackup>();
        var kinds = new List<DueBackup>();
        for (var now = Monday; now < Monday.AddDays(28); now = now.AddMinutes(15))
        {
            kinds.Add(BackupPace.Due(Thinned, kept, now));
            kept.Add(At(now.AddSeconds(20), kinds[^1] == DueBackup.Interim));
            var surplus = new BackupRetention(Thinned, now, kept).Surplus();
            kept.RemoveAll(backup => surplus.Contains(backup.Id));
        }

        kinds.ShouldNotContain(DueBackup.None);
        kinds.Count(kind => kind == DueBackup.Full).ShouldBe(28);
        kept.Select(backup => backup.Id[6..13]).ShouldBe(
        [
            "17-0003", "24-0003", "25-0003",
            "29-0003", "30-0003", "31-0003",
            "31-2148", "31-2248", "31-2303",
            "31-2333", "31-2348",
        ]);
        new BackupRetention(Thinned, Monday.AddYears(1), kept).Surplus().ShouldBeEmpty();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(13)]
    public void A_series_of_backups_on_each_day_spares_the_last_one_of_an_earlier_day(int days)
    {
        var lastOfMonday = At(Monday.AddHours(9));
        List<EtcdBackup> kept = [At(Monday), lastOfMonday];

        foreach (var now in Enumerable.Range(0, days * 8).Select(number => Monday.AddDays(1 + (number / 8)).AddMinutes(number % 8)))
        {
            kept.Add(At(now));
            var surplus = new BackupRetention(new(), now, kept).Surplus();
            kept.RemoveAll(backup => surplus.Contains(backup.Id));
        }

        kept.ShouldContain(lastOfMonday);
        kept.ShouldContain(backup => backup.TakenAt == Monday.AddDays(days));
    }

    [Fact]
    public void Unproven_backups_displace_neither_the_last_drilled_nor_the_last_checked()
    {
        EtcdSnapshot doubtful = new("kubernetes", "", 1, 1, 1, "") { HasUncheckedKeys = true };
        EtcdBackup[] all =
        [
            At(Monday),
            At(Monday.AddDays(1)),
            At(Monday.AddDays(2)),
            At(Monday.AddDays(3)) with { IsBeforeRestore = true },
            At(Monday.AddDays(4)) with { Snapshots = [doubtful] },
        ];

        var retention = new BackupRetention(new() { Keep = 1, KeepDaily = 0, KeepWeekly = 0 }, Monday.AddDays(5), all) { Proven = all[0].Id };

        retention.Surplus().ShouldBe([all[3].Id, all[1].Id]);
    }

    [Fact]
    public void An_id_has_its_time_and_a_mangled_one_has_none()
    {
        var random = new Random(15);
        for (var trial = 0; trial < 500; trial++)
        {
            var time = Monday.AddSeconds(random.Next());
            var id = BackupIds.Of(time, random.GetHexString(8), isInterim: trial % 2 == 0);

            BackupIds.TimeOf(id).ShouldBe(time);
            BackupIds.TimeOf(id.Insert(random.Next(id.Length + 1), random.GetString("/. \n٣", 1))).ShouldBeNull();
        }

        BackupIds.TimeOf("20271340-250000-abcd").ShouldBeNull();
    }

    private static EtcdBackup At(DateTimeOffset time, bool isInterim = false) =>
        new("demo", BackupIds.Of(time, "abcd", isInterim), "run", time, "", IsBeforeRestore: false, []);
}
