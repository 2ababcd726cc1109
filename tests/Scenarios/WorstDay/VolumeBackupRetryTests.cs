using Masterplan.Rehearsal.Faults;

namespace Masterplan.Scenarios.WorstDay;

/// <summary>A transient fault costs a backup none of its volumes.</summary>
[Trait("Length", "long")]
public sealed class VolumeBackupRetryTests
{
    private const int RetriesOfCloudClient = 4;

    [Fact]
    public async Task Each_request_of_a_backup_may_fail_once()
    {
        await using var stage = await VolumeBackupTests.WithDatabaseAsync();
        List<string> fatal = [];
        var failed = 0;
        for (var position = 1; failed == position - 1; position++)
        {
            var (count, chosen) = (0, "");
            stage.FailRequests(request =>
            {
                if (!IsRemote(request) || ++count != position)
                    return false;
                (failed, chosen) = (position, $"{request.Method} {request.RequestUri!.AbsolutePath}");
                return true;
            });

            if ((await stage.RunAsync("backup", "demo")).ExitCode != 0)
                fatal.Add(chosen);
        }

        fatal.ShouldBeEmpty($"{failed} requests were tried.");
        failed.ShouldBeGreaterThan(10);
    }

    [Theory]
    [InlineData(FaultNames.ConnectionReset)]
    [InlineData(FaultNames.SlowApiServer)]
    [InlineData(FaultNames.Api5xx)]
    [InlineData(FaultNames.Api429)]
    public async Task Every_backup_is_whole_in_spite_of(string fault)
    {
        await using var stage = await VolumeBackupTests.WithDatabaseAsync();
        await stage.InjectAsync(fault);

        for (var backup = 0; backup < 12; backup++)
            await stage.SucceedAsync("backup demo");
    }

    [Fact]
    public async Task A_lasting_fault_costs_the_volumes_but_not_the_backup_of_etcd()
    {
        await using var stage = await VolumeBackupTests.WithDatabaseAsync();
        stage.FailRequests(request => request.RequestUri!.AbsolutePath == "/api/v1/pods");
        var began = stage.Clock.GetTimestamp();

        var backup = await stage.RunAsync("backup", "demo");

        backup.ShouldExitWith(15).Summary["warnings"].ShouldContain("lacks the volume of PVC");
        backup.Summary["next"].ShouldContain("The backup of etcd is complete");
        stage.Clock.GetElapsedTime(began).ShouldBeLessThan(TimeSpan.FromMinutes(5));
    }

    [Fact]
    public async Task A_fault_after_progress_is_retried_like_the_first()
    {
        await using var stage = await VolumeBackupTests.WithDatabaseAsync();
        var (listings, laterFaults, isOrdered) = (0, 0, false);
        stage.Network.InTransit = async request =>
        {
            var path = request.RequestUri!.AbsolutePath;
            isOrdered |= path.Contains("create-snapshot");
            if (!path.EndsWith("/block-storage-snapshot", StringComparison.Ordinal))
                return;

            // The first listing is for pruning, whose faults do not count.
            var isEarlyFault = ++listings > 1 && listings <= 2 + RetriesOfCloudClient;
            var isLaterFault = isOrdered && laterFaults++ <= RetriesOfCloudClient;
            if (isLaterFault)
                await Task.Delay(TimeSpan.FromSeconds(30), stage.Clock, TestContext.Current.CancellationToken);
            if (isEarlyFault || isLaterFault)
                throw new IOException();
        };

        await stage.SucceedAsync("backup demo");

        laterFaults.ShouldBeGreaterThan(RetriesOfCloudClient);
    }

    /// <summary>Requests to Kubernetes and to Exoscale, but not those of the command to its own host.</summary>
    private static bool IsRemote(HttpRequestMessage request) =>
        request.RequestUri!.Port == 6443 || request.RequestUri.AbsolutePath.StartsWith("/v2/", StringComparison.Ordinal);
}
