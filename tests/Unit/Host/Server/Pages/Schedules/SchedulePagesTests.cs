using System.Net;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Schedules;
using Masterplan.Runtime.Definitions;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Pages.Schedules;

public sealed class SchedulePagesTests
{
    private const string Own = """
        {"definitionId":"5f1c","name":"Nightly backup","root":{"id":"flow","type":"Elsa.Flowchart","version":1,"activities":[
          {"id":"Cron","type":"Elsa.Cron","version":1,"customProperties":{"canStartWorkflow":true},
           "cronExpression":{"typeName":"String","expression":{"type":"Literal","value":"0 30 2 * * *"}}},
          {"id":"BackUp","type":"Masterplan.BackupEtcd","version":1,
           "cluster":{"typeName":"String","expression":{"type":"Literal","value":"prod"}}}],
          "connections":[{"source":{"activity":"Cron","port":"Done"},"target":{"activity":"BackUp"}}]}}
        """;

    [Fact]
    public async Task Operators_pause_resume_and_start_a_schedule_and_viewers_only_see_it()
    {
        await using var server = await TestServer.StartAsync();
        await server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("prod", "", TestContext.Current.CancellationToken);
        await server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(Own, TestContext.Current.CancellationToken);

        var page = await server.PageAsync("/schedules");
        page.Text().ShouldContain("Nightly backup prod Daily at 02:30 UTC");
        page.ShouldNotContain("/schedules/5f1c/pause");
        foreach (var action in new[] { "pause", "resume", "run" })
            (await server.SubmitAsync($"/schedules/5f1c/{action}", AccessRole.Viewer)).Status.ShouldBe(HttpStatusCode.Forbidden);

        (await server.SubmitAsync("/schedules/5f1c/pause", AccessRole.Operator)).Location.ShouldBe("/schedules");
        (await server.PageAsync("/schedules", AccessRole.Operator)).Text().ShouldContain("never paused Run now Resume");
        await server.SubmitAsync("/schedules/5f1c/resume", AccessRole.Operator);
        (await server.PageAsync("/schedules", AccessRole.Operator)).Text().ShouldContain("02:30 UTC Run now Pause");

        var started = await server.SubmitAsync("/schedules/5f1c/run", AccessRole.Operator, ("start", "yes"));
        (await server.PageAsync(started.Location!)).Text().ShouldMatch("Nightly backup prod .* Started by Operator");
        (await server.SubmitAsync("/schedules/none/run", AccessRole.Operator)).Status.ShouldBe(HttpStatusCode.NotFound);
    }

    [Theory]
    [InlineData("0 */15 * * * * UTC", "Every 15 minutes")]
    [InlineData("0 7-59/15 * * * * UTC", "Every 15 minutes")]
    [InlineData("5 * * * * UTC", "Every hour")]
    [InlineData("0 5 4 * * * Europe/Zurich", "Daily at 04:05 Europe/Zurich")]
    [InlineData("0 */7 * * * * UTC", null)]
    [InlineData("0 0 4 * * MON UTC", "Every Monday at 04:00 UTC")]
    [InlineData("every 00:10:00", "Every 10 minutes")]
    [InlineData("every 1.12:00:00", "Every 36 hours")]
    [InlineData("15 * * * * * UTC", "Every minute")]
    [InlineData("*/10 * * * * * UTC", "Every 10 seconds")]
    [InlineData("0 0 */6 * * ? UTC", "Every 6 hours")]
    [InlineData("30 6,18 * * 1-5 UTC", "Every Monday to Friday at 06:30, 18:30 UTC")]
    [InlineData("0 0 3 1 * * UTC", "On day 1 of each month at 03:00 UTC")]
    [InlineData("0 20-59/15 * * * * UTC", null)]
    [InlineData("0 0 3 * * MON#2 UTC", null)]
    public void Usual_rules_are_put_into_words(string rule, string? words) => ScheduleWords.Of(rule).ShouldBe(words);
}
