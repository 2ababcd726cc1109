using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Runbooks;

namespace Masterplan.Scenarios.Monitoring;

/// <summary>A server that cannot work does not look ready, and says afterwards what was missed.</summary>
public sealed class OwnFailureTests : IAsyncDisposable
{
    private readonly Stage _stage = new();
    private readonly List<JsonNode> _notices = [];
    private int _beats;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _stage.DisposeAsync();

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_disk_that_fills_up_is_announced_stops_the_heartbeat_and_is_reported_as_an_outage()
    {
        var disk = _stage.Own(SmallDisk.Mount(_stage.Data, megabytes: 4096));
        _stage.KeepRehearsalElsewhere();
        await _stage.BootstrapAsync();
        var host = await ServeAsync();
        (await ReadyAsync(host)).ShouldStartWith("""200 {"status":"ready",""");

        disk.Resize(megabytes: 64);
        (await CountBeatsAsync(minutes: 1)).ShouldBeGreaterThan(1);
        (await ReadyAsync(host)).ShouldMatch("^200 .*degraded.* MiB free");
        await StatusShouldSayAsync("MiB free");
        Subjects("problem").ShouldBe(["Masterplan's disk is nearly full"]);

        disk.Fill();
        await _stage.UntilAsync(async () => (await ReadyAsync(host)).StartsWith("503", StringComparison.Ordinal));
        await CountBeatsAsync(minutes: 3);
        (await CountBeatsAsync(minutes: 10)).ShouldBe(0);
        (await ReadyAsync(host)).ShouldMatch("^503 .*no space is left");
        await StatusShouldSayAsync("Masterplan cannot work since");

        disk.Resize(megabytes: 4096);
        (await CountBeatsAsync(minutes: 4)).ShouldBeGreaterThan(6);
        (await ReadyAsync(host)).ShouldStartWith("""200 {"status":"ready",""");
        (await _stage.RunPlainAsync("status", "demo")).Output.ShouldNotContain("Attention");
        Subjects("resolved").ShouldBe(["Masterplan's disk is nearly full"]);
        Subjects("event").ShouldHaveSingleItem().ShouldMatch("^Masterplan was down for 1[0-4] minutes$");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task One_message_names_the_length_of_an_outage_and_what_was_missed()
    {
        await _stage.BootstrapAsync();
        await PublishScheduleAsync("evening", new { cronExpression = "0 18 * * *", startingDeadline = "01:00:00" });
        await PublishScheduleAsync("morning", new { cronExpression = "0 7 * * *" });
        await Runbook.PublishAsync(_stage, Runbook.Step("WaitForApproval", new { subject = "Go ahead" }));
        var host = await ServeAsync();
        using var asking = _stage.Start(Runbook.Run);
        await _stage.UntilAsync(async () => (await _stage.RunAsync("approvals")).Output.Contains("Go ahead"));
        await asking.KillAsync();

        host = await RestartAsync(host, downtime: TimeSpan.FromMinutes(2), uptime: TimeSpan.FromMinutes(2));
        host = await RestartAsync(host, downtime: TimeSpan.FromDays(9), uptime: TimeSpan.FromSeconds(20));
        host = await RestartAsync(host, downtime: TimeSpan.Zero, uptime: TimeSpan.FromMinutes(2));
        await RestartAsync(host, downtime: TimeSpan.Zero, uptime: TimeSpan.FromMinutes(3));

        var report = _notices.Where(notice => $"{notice["subject"]}".Contains("was down")).ShouldHaveSingleItem();
        $"{report["subject"]}".ShouldBe("Masterplan was down for 9 days");
        var message = $"{report["message"]}";
        message.ShouldContain("Expired: the approval 'Go ahead' for cluster 'demo'");
        message.ShouldContain("Skipped: 'evening', due at 2031-03-03 18:00. It could not start within");
        message.ShouldContain("Started late: 'morning', due at 2031-03-04 07:00.");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_heartbeat_that_fails_is_logged_once_and_without_its_address()
    {
        _stage.Environment[HeartbeatAddress.Setting] = "ftp://example.org/s3same";
        var refused = (await _stage.RunAsync("serve")).ShouldExitWith(2);
        refused.Errors.ShouldContain(HeartbeatAddress.Setting);

        var receiver = _stage.Listen(context =>
        {
            context.Response.StatusCode = (int)HttpStatusCode.NotFound;
            return Task.CompletedTask;
        });
        _stage.Environment[HeartbeatAddress.Setting] = $"{receiver}/s3same";
        using var host = await ServingHost.StartAsync(_stage, Stage.Speed, Token);
        await CountBeatsAsync(minutes: 2);
        host.Stop();
        var errors = (await host.EndAsync()).ShouldSucceed().Errors;

        errors.Split('\n').Where(line => line.Contains("heartbeat")).ShouldHaveSingleItem().ShouldContain("it answered 404");
        (refused.Errors + errors).ShouldNotContain("s3same");
    }

    private static async Task<string> ReadyAsync(ServingHost host)
    {
        using var answer = await host.Http.GetAsync("health/ready", Token);
        return $"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync(Token)}";
    }

    private async Task<ServingHost> ServeAsync()
    {
        var channel = _stage.Listen(async context => _notices.Add((await JsonNode.ParseAsync(context.Request.Body))!));
        (await _stage.PipeAsync(channel, "notifications", "add", "hook", "--kind", "webhook")).ShouldSucceed();
        _stage.Environment[HeartbeatAddress.Setting] = _stage.Listen(_ =>
        {
            _beats++;
            return Task.CompletedTask;
        });
        return _stage.Own(await ServingHost.StartAsync(_stage, Stage.Speed, Token));
    }

    private async Task<ServingHost> RestartAsync(ServingHost host, TimeSpan downtime, TimeSpan uptime)
    {
        await host.KillAsync();
        _stage.Pass(downtime);
        var next = _stage.Own(await ServingHost.StartAsync(_stage, Stage.Speed, Token));
        await Task.Delay(uptime, _stage.Clock, Token);
        return next;
    }

    private Task PublishScheduleAsync(string id, object inputs)
    {
        var cron = Runbook.Step("Elsa.Cron", inputs);
        cron["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        var root = new JsonObject { ["id"] = "Flow", ["type"] = "Elsa.Flowchart", ["activities"] = new JsonArray(cron) };
        return Runbook.ImportAsync(_stage, $$"""{"definitionId": "{{id}}", "root": {{root}} }""");
    }

    private async Task<int> CountBeatsAsync(int minutes)
    {
        _beats = 0;
        await Task.Delay(TimeSpan.FromMinutes(minutes), _stage.Clock, Token);
        return _beats;
    }

    private async Task StatusShouldSayAsync(string problem)
    {
        (await _stage.RunPlainAsync("status")).ShouldSucceed().Output.ShouldMatch($"Attention: .*{problem}");
        (await _stage.RunPlainAsync("status", "demo")).ShouldSucceed().Output.ShouldMatch($"Attention: .*{problem}");
    }

    private IEnumerable<string> Subjects(string kind) =>
        _notices.Where(notice => $"{notice["kind"]}" == kind).Select(notice => $"{notice["subject"]}");
}
