using Masterplan.Rehearsals.Harness;
using Masterplan.Runtime.Authoring;
using Masterplan.Scenarios.Meetings;
using Masterplan.Tests.Support;
using static Masterplan.Scenarios.Scheduling.Flows;

namespace Masterplan.Scenarios.Scheduling;

[Trait("Length", "long")]
public sealed class ScheduledRunbookTests
{
    [Fact]
    public async Task Staging_shrinks_at_night_and_grows_in_the_morning()
    {
        await using var stage = await StageAsync("night-scaling", """
            - {name: night, workflow: Night scaling, cron: "0 20 * * *", inputs: {Workers: 1}}
            - {name: morning, workflow: Night scaling, cron: "0 7 * * MON-FRI", inputs: {Workers: 2}}
            """);
        using var cloud = stage.Cloud();

        stage.SkipTo(20);
        await stage.ServeForAsync(minutes: 5);
        (await cloud.Instances.ListAsync()).Count.ShouldBe(2);
        (await stage.RunAsync("schedules", "run", "night@demo")).ShouldSucceed();

        stage.SkipTo(7);
        await stage.ServeForAsync(minutes: 6);
        (await stage.RunAsync("run", "night-scaling", "demo")).ExitCode.ShouldNotBe(0);
        (await cloud.Instances.ListAsync()).Count.ShouldBe(3);
        (await stage.StatusAsync())["health"].ShouldBe("healthy");
    }

    [Fact]
    public async Task Workers_older_than_30_days_are_replaced_one_in_each_window()
    {
        await using var stage = await StageAsync("old-workers", """
            - {name: renew, workflow: Replace old workers, cron: "* * * * *"}
            """);
        stage.Pass(TimeSpan.FromDays(31));
        await stage.ServeForAsync(minutes: 2);
        (await stage.RunsOfAsync("worker-replace")).ShouldBeEmpty();

        foreach (var expected in new[] { 1, 2, 2 })
        {
            stage.SkipTo(5);
            await stage.ServeForAsync(minutes: 12);
            (await stage.RunsOfAsync("worker-replace")).Length.ShouldBe(expected);
        }

        var runs = await stage.RunsOfAsync("worker-replace");
        runs.ShouldAllBe(run => run.SubStatus == WorkflowSubStatus.Finished);
        runs.Select(run => run.Input["Node"]).ShouldBeUnique();
    }

    private static async Task<Stage> StageAsync(string runbook, string triggers)
    {
        var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        var path = Repository.PathOf($"runbooks/{runbook}.json");
        await stage.ImportAsync(await File.ReadAllTextAsync(path, Token));
        (await stage.ApplyAsync(workers: 2, $"triggers:\n{triggers}")).ShouldSucceed();
        await stage.ServeForAsync(minutes: 0.3);
        return stage;
    }
}
