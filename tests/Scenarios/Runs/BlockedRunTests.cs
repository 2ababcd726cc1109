using System.Net;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsals.Harness;
using Microsoft.Data.Sqlite;

namespace Masterplan.Scenarios.Runs;

/// <summary>An upgrade holds the lock and a cordon, and then a release no longer has one of its activities.</summary>
public sealed class BlockedRunTests
{
    private const string WithDns = "addOns: { metricsServer: false, ingress: none, volumes: false, networkPolicies: false }";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_command_line_says_to_cancel_the_run_and_that_frees_the_cluster()
    {
        await using var stage = new Stage();
        var run = await BlockAsync(stage, "WaitForNodesReady");

        (await stage.RunAsync("runs", "show", run)).ShouldSucceed().Summary["blocked"].ShouldContain("'Masterplan.Removed' is unknown");
        var rejoined = (await stage.RunAsync("upgrade", "demo", "--to", "v1.37.1")).ShouldExitWith(3);
        rejoined.Incidents.ShouldContain(incident => incident.Contains("workflow 'node-upgrade' cannot be loaded"));
        rejoined.Summary["next"].ShouldContain($"runs cancel {run}");
        (await stage.RunAsync("runs")).ShouldSucceed().Lines[0]["status"].ShouldBe("suspended");
        (await stage.RunAsync("runs", "retry", run)).ShouldExitWith(3);
        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed();

        await stage.ShouldBeAsPlannedAsync();
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_command_line_cancels_a_child_and_follows_its_parent()
    {
        await using var stage = new Stage();
        var run = await BlockAsync(stage, "WaitForNodesReady");
        await using var records = stage.Records;
        var tree = await records.TreeAsync(run);
        var child = tree.Single(one => one is { DefinitionId: "node-upgrade", FinishedAt: null }).Id;

        var parent = (await stage.RunAsync("runs", "cancel", child)).ShouldSucceed().Summary;
        (parent["run"], parent["status"], parent["blocked"]).ShouldBe((run, "suspended", ""));
        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed();
        await stage.ShouldBeAsPlannedAsync();
    }

    [Theory]
    [InlineData("runs/RUN/cancel")]
    [InlineData("elsa/api/cancel/workflow-instances/RUN")]
    [Trait("Length", "long")]
    public async Task A_server_shows_the_run_and_cancels_it(string route)
    {
        await using var stage = new Stage();
        var run = await BlockAsync(stage, "FinishUpgrade");
        var remote = await stage.ServeAsync(Token);
        remote.Host.Use(remote.Key!);

        (await remote.Host.Http.GetStringAsync($"runs/{run}", Token)).ShouldContain("Cancel the run");
        (await remote.Host.Http.GetStringAsync($"elsa/api/workflow-instances/{run}", Token)).ShouldContain(run);
        var answer = await remote.Host.Http.PostAsync(route.Replace("RUN", run), null, Token);
        if (answer.Headers.Location is { } page)
            answer = await remote.Host.Http.GetAsync(page, Token);
        answer.StatusCode.ShouldBe(HttpStatusCode.OK);

        (await remote.Host.Http.GetStringAsync($"api/runs/{run}/events", Token)).ShouldContain("\"status\":\"cancelled\"");
        (await remote.RunAsync("upgrade", "demo", "--to", "v1.37.1")).ShouldExitWith(2).Errors.ShouldContain("shipped version");
        await remote.StopAsync();
        await stage.ShouldBeAsPlannedAsync();
    }

    private static async Task<string> BlockAsync(Stage stage, string activity)
    {
        await stage.BootstrapAsync(stage.Spec(1, 1, WithDns));
        using var running = stage.Start("upgrade", "demo", "--to", "v1.37.1", "--faults", FaultNames.PdbBlocks);
        var draining = await running.NextAsync(line => line["message"].Contains("Draining", StringComparison.Ordinal));
        await running.KillAsync();
        (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary["nodes"].ShouldContain("cordoned");

        await using var database = new SqliteConnection($"Data Source={Path.Combine(stage.Data, "masterplan.db")};Pooling=false");
        await database.OpenAsync(Token);
        await using var command = database.CreateCommand();
        command.CommandText = "UPDATE Definitions SET Json=replace(Json, @type, 'Masterplan.Removed')";
        command.Parameters.AddWithValue("@type", $"Masterplan.{activity}");
        await command.ExecuteNonQueryAsync(Token);
        return draining!["run"];
    }
}
