using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Rules;
using Masterplan.Scenarios.WorstDay;
using Microsoft.Data.Sqlite;

namespace Masterplan.Scenarios.Losses;

/// <summary>Up to 0.7.0, only an apply stored its --yes. Any other run without a confirmed plan has no input about consent.</summary>
[Trait("Length", "long")]
public sealed class EarlierRunTests
{
    [Theory]
    [InlineData("worker-remove demo --node demo-worker-2")]
    [InlineData("worker-replace demo demo-worker-2")]
    public async Task A_suspended_run_without_stored_consent_asks_before_its_next_loss(string command)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        await stage.GuardAsync("demo-worker-2");
        var machine = await stage.MachineAsync("demo-worker-2");
        var run = (await stage.RunAsync(command.Split(' '))).ShouldExitWith(3).Run;
        await ForgetConsentAsync(stage);
        await stage.KubectlSucceedsAsync("delete pdb --all");
        var desk = await Desk.OpenAsync(stage);

        await desk.SteerAsync(run, "retry");

        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) != "suspended");
        var question = (await desk.QuestionAsync(run)).ShouldNotBeNull();
        question["plan"].ShouldBe("Instance 'demo-worker-2' is deleted with everything on its disk.");
        (await stage.HasInstanceAsync(machine.Id)).ShouldBeTrue();
        await desk.ApproveAsync(question);
        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) == "succeeded");
    }

    private static async Task ForgetConsentAsync(Stage stage)
    {
        await using var database = new SqliteConnection($"Data Source={Path.Combine(stage.Data, "masterplan.db")};Pooling=False");
        await database.OpenAsync(Desk.Token);
        await using var update = database.CreateCommand();
        update.CommandText = "UPDATE InstanceParts SET Json = json_remove(Json, '$.AcceptLosses') WHERE json_extract(Json, '$.AcceptLosses')";
        (await update.ExecuteNonQueryAsync(Desk.Token)).ShouldBePositive();
    }
}
