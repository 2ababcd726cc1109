using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Runbooks;
using Microsoft.AspNetCore.Http;
using Microsoft.Data.Sqlite;

namespace Masterplan.Scenarios.Monitoring;

/// <summary>Each alert of ops/alerts.yml is quiet for a sound server, and fires after its fault.</summary>
public sealed class AlertTests : IAsyncDisposable
{
    private static readonly Dictionary<string, Func<AlertTests, Task>> Faults = new()
    {
        ["MasterplanDown"] = test => test.KillServerAsync(),
        ["MasterplanRunNeedsAPerson"] = test => test.SuspendRunAsync(),
        ["MasterplanClusterBroken"] = test => test.DamageSpecAsync(),
        ["MasterplanClusterUnread"] = test => test.HangMasterAsync(),
        ["MasterplanCertificateEnds"] = test => test.PauseAsync("certificate-renewal", days: 350, minutes: 64),
        ["MasterplanBackupOverdue"] = test => test.PauseAsync("cluster-backup", days: 2, minutes: 34),
        ["MasterplanBackupCopyFailed"] = test => test.RefuseCopiesAsync(),
        ["MasterplanEtcdWithoutQuorum"] = test => test.StopEtcdAsync(),
        ["MasterplanDatabaseAway"] = test => test.ChangeDiskAsync(disk => disk.Fill(), megabytes: 64),
        ["MasterplanDiskLow"] = test => test.ChangeDiskAsync(disk => disk.Resize(megabytes: 200), megabytes: 4096),
        ["MasterplanQueueGrows"] = test => test.OverloadAsync(runs: 700, moreEachMinute: 80, minutes: 13),
        ["MasterplanQueueWaits"] = test => test.OverloadAsync(runs: 400, moreEachMinute: 1, minutes: 7),
        ["MasterplanManyFailedAttempts"] = test => test.RefuseWebhooksAsync(),
    };

    private readonly Stage _stage = new();
    private ServingHost _host = null!;
    private Prometheus _prometheus = null!;
    private int _quietAt;

    public static TheoryData<string> Alerts => [.. Shipped];

    private static IEnumerable<string> Shipped =>
        Regex.Matches(File.ReadAllText(Prometheus.Rules), @"\balert: *(\w+)").Select(match => match.Groups[1].Value);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _stage.DisposeAsync();

    [Fact]
    public void Each_shipped_alert_has_a_fault() => Faults.Keys.ShouldBe(Shipped, ignoreOrder: true);

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Alerts))]
    public async Task An_alert_fires_after_its_fault(string alert)
    {
        await Faults[alert](this);

        await _prometheus.ShouldFireAsync(alert, _quietAt);
    }

    private async Task ServeAsync()
    {
        var remote = await _stage.ServeAsync(Token, role: "admin");
        _host = remote.Host;
        _host.Use(remote.Key!);
        _prometheus = new(_stage, _host.Http);
        await _prometheus.ScrapeAsync(minutes: 2);
        _quietAt = _prometheus.Minute;
    }

    private async Task KillServerAsync()
    {
        await ServeAsync();
        await _host.KillAsync();
        await _prometheus.ScrapeAsync(minutes: 4);
    }

    private async Task SuspendRunAsync()
    {
        await ServeAsync();
        await _stage.BootstrapIntoQuotaAsync();
        await _prometheus.ScrapeAsync(minutes: 7);
    }

    private async Task DamageSpecAsync()
    {
        await _stage.BootstrapAsync();
        await ServeAsync();
        await using (var database = new SqliteConnection($"Data Source={Path.Combine(_stage.Data, "masterplan.db")};Pooling=False"))
        {
            await database.OpenAsync(Token);
            await using var command = new SqliteCommand("UPDATE Clusters SET SpecYaml = 'masters: [', Resolved = NULL", database);
            await command.ExecuteNonQueryAsync(Token);
        }

        await _prometheus.ScrapeAsync(minutes: 8);
    }

    private async Task HangMasterAsync()
    {
        await _stage.BootstrapAsync();
        await ServeAsync();
        await _stage.HangAsync("demo-master-1");
        await _prometheus.ScrapeAsync(minutes: 15);
    }

    private async Task PauseAsync(string schedule, int days, int minutes)
    {
        await _stage.BootstrapAsync();
        await ServeAsync();
        (await _stage.RunAsync("schedules", "pause", schedule)).ShouldSucceed();
        _stage.Pass(TimeSpan.FromDays(days));
        await _prometheus.ScrapeAsync(minutes);
    }

    private async Task RefuseCopiesAsync()
    {
        var (bucket, isRefusing) = (new MemoryBucket(), false);
        var address = _stage.Listen(context => isRefusing && context.Request.Method == "PUT" && IsOfBackup(context)
            ? AnswerAsync(context, StatusCodes.Status403Forbidden)
            : bucket.HandleAsync(context));
        _stage.Environment[BucketKey.IdSetting] = BucketServer.Key;
        _stage.Environment[BucketKey.SecretSetting] = BucketServer.Secret;
        var spec = _stage.Spec(more: $"backup: {{ bucket: {BucketServer.Bucket}, endpoint: '{address}' }}");
        (await _stage.RunAsync("bootstrap", "demo", "--spec", spec)).ShouldSucceed();
        await ServeAsync();
        isRefusing = true;
        await _stage.RunAsync("backup", "demo");
        await _prometheus.ScrapeAsync(minutes: 34);

        static bool IsOfBackup(HttpContext context) => $"{context.Request.Path}".Contains("/demo/backups/");
    }

    private async Task StopEtcdAsync()
    {
        await _stage.BootstrapAsync(masters: 3);
        await ServeAsync();
        foreach (var master in (string[])["demo-master-1", "demo-master-2"])
            await (await _stage.MachineAsync(master)).Units.Stop("infra-etcd");

        await _prometheus.ScrapeAsync(minutes: 6);
    }

    private async Task ChangeDiskAsync(Action<SmallDisk> change, int megabytes)
    {
        var disk = _stage.Own(SmallDisk.Mount(_stage.Data, megabytes));
        _stage.KeepRehearsalElsewhere();
        await ServeAsync();
        change(disk);
        await _prometheus.ScrapeAsync(minutes: 7);
    }

    /// <summary>Each request keeps one of the server's workers busy until its timeout.</summary>
    private async Task OverloadAsync(int runs, int moreEachMinute, int minutes)
    {
        var silent = _stage.Listen(context => Task.Delay(Timeout.InfiniteTimeSpan, _stage.Clock, context.RequestAborted));
        await PublishAsync(Runbook.Step("Elsa.SendHttpRequest", new { url = silent }));
        await DispatchAsync(runs);
        for (var minute = 0; minute < minutes; minute++)
        {
            await DispatchAsync(moreEachMinute);
            await _prometheus.ScrapeAsync(minutes: 1);
        }
    }

    private async Task RefuseWebhooksAsync()
    {
        var url = _stage.Listen(context => AnswerAsync(context, StatusCodes.Status503ServiceUnavailable));
        await PublishAsync(Runbook.Step("NotifyWebhook", new { url, key = "one", body = "{}" }));
        await DispatchAsync(count: 50);
        await _prometheus.ScrapeAsync(minutes: 25);
    }

    private static Task AnswerAsync(HttpContext context, int status)
    {
        context.Response.StatusCode = status;
        return Task.CompletedTask;
    }

    private async Task PublishAsync(JsonObject step)
    {
        Directory.CreateDirectory(_stage.Data, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await Runbook.ImportAsync(_stage, $$"""{"definitionId": "mine", "root": {{step}} }""");
        await ServeAsync();
    }

    private async Task DispatchAsync(int count)
    {
        using var answer = await _host.Http.PostAsJsonAsync("elsa/api/workflow-definitions/mine/bulk-dispatch", new { count }, Token);
        answer.IsSuccessStatusCode.ShouldBeTrue(await answer.Content.ReadAsStringAsync(Token));
    }
}
