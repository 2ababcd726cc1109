using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Runbooks;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Rules;

/// <summary>A backup that is in use does not expire, in any of its three places.</summary>
public sealed class BackupInUseTests
{
    private const string Fields = Desk.WithVolumes + "\nsecondPerson: true\nbackup: {bucket: copies, keep: 1, keepDaily: 0, keepWeekly: 0, volumes: [{namespace: shop}]}";

    [Theory]
    [Trait("Length", "long")]
    [InlineData("restore by ID")]
    [InlineData("restore of the latest")]
    [InlineData("undelete")]
    [InlineData("Wait for approval")]
    [InlineData("Choose backup")]
    [InlineData("trigger")]
    public async Task A_backup_stays_until_its_user_is_gone(string user)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(more: Fields));
        await stage.StartDatabaseAsync();
        var backup = await stage.BackUpAsync();
        var release = await UseAsync(stage, user, backup);

        await stage.BackUpAsync();
        await stage.BackUpAsync();
        (await PlacesAsync(stage, backup)).ShouldBe(["database", "bucket", "snapshot"]);

        await release();
        await stage.BackUpAsync();
        (await PlacesAsync(stage, backup)).ShouldBeEmpty();
    }

    private static async Task<Func<Task>> UseAsync(Stage stage, string user, string backup)
    {
        if (user == "trigger")
        {
            var trigger = $"triggers: [{{name: reset, workflow: cluster-restore, cron: '0 3 1 1 *', inputs: {{backup: {backup}}}}}]";
            await stage.SucceedAsync($"bootstrap demo --spec {stage.Spec(more: $"{Fields}\n{trigger}")}");
            return () => stage.SucceedAsync($"bootstrap demo --spec {stage.Spec(more: Fields)}");
        }

        var question = Runbook.Step("WaitForApproval", new { subject = "May it run?" });
        JsonObject[] steps = user == "Choose backup"
            ? [Runbook.Step("ChooseBackup", new { backup }), question]
            : [question, Runbook.Step("RunOperation", new { operation = "cluster-restore", inputs = $$"""{"backup": "{{backup}}"}""" })];
        await Runbook.PublishAsync(stage, steps);
        var desk = await Desk.OpenAsync(stage);
        var run = await (user switch
        {
            "restore by ID" => desk.StartAsync("cluster-restore", new() { ["backup"] = backup }),
            "restore of the latest" => desk.StartAsync("cluster-restore", new() { ["backup"] = "latest" }),
            "undelete" => desk.StartAsync("object-undelete", new() { ["namespace"] = "shop", ["revertClaims"] = "data-database-0" }),
            _ => desk.StartOwnAsync(),
        });
        (await desk.QuestionAsync(run)).ShouldNotBeNull();
        return async () =>
        {
            await stage.RunAsync("runs", "cancel", run);
            await stage.UntilAsync(async () => await stage.StatusOfAsync(run) == "cancelled");
        };
    }

    private static async Task<List<string>> PlacesAsync(Stage stage, string backup)
    {
        using var cloud = stage.Cloud();
        var snapshots = await cloud.BlockStorage.ListSnapshotsAsync(Desk.Token);
        var places = new Dictionary<string, bool>
        {
            ["database"] = (await stage.BackupsAsync()).Contains(backup),
            ["bucket"] = Directory.GetFiles(stage.Data, $"*{backup}*manifest", SearchOption.AllDirectories).Length > 0,
            ["snapshot"] = snapshots.Any(snapshot => snapshot.Name.Contains(backup) && !snapshot.IsLeaving),
        };
        return [.. places.Where(place => place.Value).Select(place => place.Key)];
    }
}
