namespace Masterplan.Real.Watching;

public sealed class VerdictTests
{
    [Theory]
    [InlineData(Route.Api, 12, 13, "refused", false)]
    [InlineData(Route.Api, 8, 11, "reset", false)]
    [InlineData(Route.Api, 19, 50, "no answer", false)]
    [InlineData(Route.Api, 8, 9, "refused", true)]
    [InlineData(Route.Api, 21, 22, "refused", true)]
    [InlineData(Route.Dns, 12, 13, "refused", true)]
    [InlineData(Route.Dns, 0, 1000, null, false)]
    public void A_failed_request_counts_unless_it_meets_a_gap_of_its_route(
        Route route, int began, int ended, string? error, bool counts)
    {
        var request = new Request(route, "outside", At(began), At(ended), error);

        (Verdict.Unannounced([request], [new(At(10), At(20), Route.Api)]).Count > 0).ShouldBe(counts);
    }

    [Theory]
    [InlineData(11, 18, "status 500: etcdserver: request timed out", false)]
    [InlineData(8, 15, "status 500: etcdserver: request timed out", false)]
    [InlineData(11, 12, "Connection refused", true)]
    [InlineData(2, 9, "status 500: etcdserver: request timed out", true)]
    [InlineData(13, 20, "status 500: etcdserver: request timed out", true)]
    public void A_handover_of_etcd_excuses_only_its_own_errors_until_the_next_command(int began, int ended, string error, bool counts)
    {
        const string Journal = """
            1970-01-01T00:00:01.000000+00:00 master-1 sudo[1]: core : COMMAND=/opt/bin/etcdctl endpoint status
            1970-01-01T00:00:10.000000+00:00 master-1 sudo[2]: core : COMMAND=/opt/bin/etcdctl move-leader 5c673e15
            1970-01-01T00:00:10.100000+00:00 master-1 sudo[2]: pam_unix(sudo:session): session opened
            1970-01-01T00:00:12.000000+00:00 master-1 sudo[3]: core : COMMAND=/bin/sh -s
            1970-01-01T00:00:30.000000+00:00 master-1 sudo[4]: core : COMMAND=/opt/bin/crictl ps
            """;
        var request = new Request(Route.Api, "the writer", At(began), At(ended), error);

        (Verdict.Unannounced([request], [.. Handovers.In(Journal)]).Count > 0).ShouldBe(counts);
    }

    /// <summary>Write N begins at 10 N, and takes a second. The backup begins at 15, and the restore ends at 55.</summary>
    [Theory]
    [InlineData("0 1 2 6", "")]
    [InlineData("0 1 5 6", "")]
    [InlineData("0 2 6", "1")]
    [InlineData("0 6", "1")]
    [InlineData("0 1 2", "6")]
    [InlineData("0 1 3 6", "4 5")]
    [InlineData("", "0 1 6")]
    public void A_restore_excuses_one_unbroken_series_of_writes_after_its_backup(string found, string lost)
    {
        var writes = Enumerable.Range(0, 7).Select(n => new Write($"{n}", At(10 * n), At((10 * n) + 1))).ToList();
        var names = found.Split(' ').ToHashSet();

        var kept = writes.Except(Verdict.Undone(writes, names, At(15), At(55)));

        string.Join(' ', Verdict.Lost(kept, names).Select(write => write.Name)).ShouldBe(lost);
    }

    private static DateTimeOffset At(int second) => DateTimeOffset.UnixEpoch.AddSeconds(second);
}
