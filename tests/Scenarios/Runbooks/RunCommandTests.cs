using Masterplan.Rehearsals.Harness;
using Microsoft.AspNetCore.Http;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class RunCommandTests
{
    [Fact]
    public async Task A_reboot_leaves_the_outcome_to_a_person_whose_retry_runs_the_command_again()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var commands = await WatchCommandsAsync(stage);
        await PublishAsync(stage, Step("RunCommand", new { node = "worker-1", command = "sleep 60\nexit 7" }));
        using var running = stage.Start(Run);
        using var portal = new Portal(stage);
        var worker = await stage.MachineAsync("demo-worker-1");
        await stage.UntilAsync(() => Task.FromResult(worker.Disk.Exists("/var/lib/masterplan/commands")));

        await portal.RebootAsync("demo-worker-1");

        var ended = (await running.EndAsync()).ShouldExitWith(3);
        ended.Incidents.ShouldHaveSingleItem().ShouldContain("unknown outcome");
        commands.ShouldBeEmpty();
        (await stage.RunAsync("runs", "retry", ended.Run)).Incidents.ShouldHaveSingleItem().ShouldContain("exit code 7");
        commands.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_rehearsal_and_its_plan_warn_of_what_flatcar_lacks()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(stage, Step("RunCommand", new { node = "worker-1", command = ": </dev/tcp/db/5432\nsudo apt update | jq ." }));

        foreach (var arguments in new[] { [.. Run, "--dry-run"], Run })
        {
            var output = (await stage.RunPlainAsync(arguments)).Output;

            output.ShouldContain("needs /dev/tcp, which Flatcar's bash lacks");
            output.ShouldContain("needs apt, which Flatcar lacks");
            output.ShouldNotContain("needs jq");
        }
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_cancel_stops_the_command()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await PublishAsync(stage, Step("ForEachNode", null, Command("sleep 300")));
        using var running = stage.Start(Run);
        var run = (await running.NextAsync(line => line["step"] == "Run command"))!["run"];
        var disk = (await stage.MachineAsync("demo-worker-1")).Disk;
        await stage.UntilAsync(() => Task.FromResult(disk.Exists("/var/lib/masterplan/commands")));

        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed();

        await running.EndAsync();
        disk.List("/var/lib/masterplan/commands").ShouldBeEmpty();
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldNotContain("cordoned");
    }

    [Fact]
    public async Task A_secret_reaches_its_target_but_no_record_and_no_caller()
    {
        const string Secret = "marker-4711";
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.PipeAsync(Secret, "secrets", "set", "demo", "token")).ShouldSucceed();
        var commands = await WatchCommandsAsync(stage);
        var requests = new List<string>();
        var echo = stage.Listen(context =>
        {
            requests.Add($"{context.Request.Path} {context.Request.Headers.Authorization}");
            return context.Response.WriteAsync(requests[^1]);
        });
        await PublishAsync(
            stage,
            Step("RunCommand", new { node = "worker-1", command = "login \"${secret:token}\"" }),
            Step("RunCommand", new { node = "worker-1", command = "echo \"${input:Text}\"", arguments = "=[getInput('Text')]" }),
            Step("Elsa.SendHttpRequest", new { url = echo.TrimEnd('/') + "/${secret:token}", authorization = "Bearer ${secret:token}" }),
            Step("Elsa.SendHttpRequest", new { url = echo, authorization = "='Bearer ' + getInput('Text')" }),
            Step("ApplyObjects", new { manifest = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {b: '${secret:token}'}}" }),
            Step("GetObjects", new { kind = "cm", objectName = "a" }));

        var ended = (await stage.RunAsync([.. Run, "--input", "Text=${secret:token}"])).ShouldSucceed();

        commands.Select(command => command.Script.Contains(Secret)).ShouldBe([true, false]);
        requests.ShouldBe([$"/{Secret} Bearer {Secret}", "/ Bearer ${secret:token}"]);
        ended.Output.ShouldNotContain(Secret);
        var files = Directory.GetFiles(stage.Data, "masterplan.db*");
        files.ShouldNotBeEmpty();
        files.ShouldAllBe(file => !File.ReadAllText(file).Contains(Secret));
    }
}
