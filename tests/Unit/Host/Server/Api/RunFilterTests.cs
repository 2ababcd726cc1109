using System.Net;
using System.Text.Json.Nodes;
using CsCheck;
using Masterplan.Host.Tests.Server.Pages;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Api;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Api;

public sealed class RunFilterTests
{
    private static readonly DateTimeOffset Noon = new(2027, 1, 4, 12, 0, 0, TimeSpan.Zero);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("12h", "2027-01-04 00:00:00Z")]
    [InlineData(" 1d12h ", "2027-01-03 00:00:00Z")]
    [InlineData("2027-01-02", "2027-01-02 00:00:00Z")]
    [InlineData("2027-01-02 18:30", "2027-01-02 18:30:00Z")]
    [InlineData("2027-01-02 18:30 UTC", "2027-01-02 18:30:00Z")]
    [InlineData("2027-01-02T18:30:15Z", "2027-01-02 18:30:15Z")]
    [InlineData("2027-01-02T18:30:15.1234567+01:00", "2027-01-02 17:30:15Z")]
    [InlineData("12", null)]
    [InlineData("18:00", null)]
    [InlineData("18:00:00", null)]
    [InlineData("-2h", null)]
    [InlineData("01/02/2027", null)]
    [InlineData("2027-02-30", null)]
    [InlineData("999999d", null)]
    [InlineData("0001-01-01T00:00+02:00", null)]
    public void A_time_is_a_date_or_an_age(string text, string? expected) =>
        (PastTime.Parse(text, Noon)?.ToString("u")).ShouldBe(expected);

    [Fact]
    public Task Every_time_is_read_as_the_api_writes_it() =>
        Gen.Select(Gen.Long[0, 1L << 55], Gen.Int[-14 * 60, 14 * 60], (ticks, minutes) => Noon.AddTicks(ticks).ToOffset(TimeSpan.FromMinutes(minutes)))
            .HoldsAsync(200, time => PastTime.Parse($"{time:O}", Noon).ShouldBe(time), time => $"{time:O}");

    [Fact]
    public Task Any_text_gives_a_time_in_utc_or_none() =>
        Gen.OneOf<string>("2027", "0001", "9999", "-", "01", "31", "T", " ", ":", "+", "Z", "d", "w", "P", ".", "999999999").Array[0, 12]
            .Select(string.Concat)
            .HoldsAsync(500, text => (PastTime.Parse(text, Noon)?.Offset ?? TimeSpan.Zero).ShouldBe(TimeSpan.Zero), text => text);

    [Theory]
    [InlineData("ada", "Ada", true)]
    [InlineData("ada (command line)", "ada", true)]
    [InlineData("adam", "ada", false)]
    [InlineData("key ci", "ci", true)]
    [InlineData("ci", "key ci", false)]
    [InlineData("a schedule", "schedule", true)]
    [InlineData("trigger night@demo", "schedule", true)]
    [InlineData("trigger night@demo", "night@demo", true)]
    [InlineData(null, "ada", false)]
    public void A_starter_is_found_by_whole_words(string? who, string wanted, bool matches) =>
        RunOrigins.Matches(who, wanted).ShouldBe(matches);

    [Fact]
    public async Task Runs_are_filtered_by_time_and_starter_before_they_are_cut_into_pages()
    {
        await using var server = await TestServer.StartAsync();
        await server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync("""
            {"definitionId": "report", "root": {"id": "Cron", "type": "Elsa.Cron", "customProperties": {"canStartWorkflow": true},
             "cronExpression": {"expression": {"type": "Literal", "value": "0 3 * * *"}}}}
            """, Token);
        var runs = new List<string>();
        foreach (var role in new[] { AccessRole.Operator, AccessRole.Admin, AccessRole.Operator })
            runs.Add((await server.SubmitAsync("/schedules/report/run", role, ("start", "yes"))).Location!.Split('/')[^1]);
        var skip = new StartRequest("report") { IsSkipped = true };
        skip.Input[ScheduleFiring.InputKey] = new ScheduleFiring(Noon, Noon, IsLate: true) { SkippedBecause = "Too late." };
        var skipped = await server.Services.GetRequiredService<IWorkflowRuntime>().StartAsync(skip, Token);
        var second = await server.Services.GetRequiredService<IWorkflowInstances>().GetAsync(runs[1], Token);
        var time = Uri.EscapeDataString($"{second.CreatedAt:O}");

        (await IdsAsync(server, "startedBy=operator")).ShouldBe([runs[2], runs[0]]);
        (await IdsAsync(server, "startedBy=operator&pageSize=1&page=1")).ShouldBe([runs[0]]);
        (await IdsAsync(server, "startedBy=schedule")).ShouldBe([skipped]);
        (await IdsAsync(server, "startedBy=nobody")).ShouldBeEmpty();
        (await IdsAsync(server, "status=skipped")).ShouldBe([skipped]);
        (await IdsAsync(server, $"since={time}")).ShouldBe([skipped, runs[2], runs[1]]);
        (await IdsAsync(server, $"since=1d&until={time}")).ShouldBe([runs[0]]);
        (await server.PageAsync("/runs?startedBy=admin&since=1d")).Text().ShouldMatch("1 run .* report .* UTC Admin");
        (await server.PageAsync($"/runs/{skipped}")).Text().ShouldContain("due 2027-01-04 12:00 UTC , and was skipped. Too late.");
    }

    [Fact]
    public async Task Wrong_times_are_refused_together()
    {
        await using var server = await TestServer.StartAsync();

        var wrong = await ListAsync(server, "since=lately&until=18:00", HttpStatusCode.BadRequest);
        var swapped = await ListAsync(server, "since=1h&until=2h", HttpStatusCode.BadRequest);

        wrong["errors"]!.AsObject().Select(error => error.Key).ShouldBe(["since", "until"]);
        $"{swapped["detail"]}".ShouldContain("'2h' is not later than '1h'");
        (await server.PageAsync("/runs?since=lately")).Text().ShouldContain("since: 'lately' is not a time");
    }

    private static async Task<IEnumerable<string>> IdsAsync(TestServer server, string query) =>
        (await ListAsync(server, query, HttpStatusCode.OK))["runs"]!.AsArray().Select(run => $"{run!["id"]}");

    private static async Task<JsonNode> ListAsync(TestServer server, string query, HttpStatusCode expected)
    {
        using var answer = await server.SendAsync(HttpMethod.Get, $"/api/runs?{query}", token: await server.TokenAsync(AccessRole.Viewer));
        answer.StatusCode.ShouldBe(expected);
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync(Token))!;
    }
}
