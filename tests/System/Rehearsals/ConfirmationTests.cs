using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

/// <summary>Commands that destroy something ask in a terminal, which `script` provides.</summary>
public sealed class ConfirmationTests
{
    private const string Pod = """
        apiVersion: v1
        kind: Pod
        metadata: { name: lonely, namespace: default }
        spec:
          nodeName: demo-worker-1
          containers: [{ name: lonely, image: registry.example/lonely:1 }]
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_terminal_shows_the_losses_and_starts_only_what_is_confirmed()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.KubectlAsync("apply", "-f", stage.Write(Pod))).ShouldSucceed();
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        var backup = (await stage.RunAsync("backup", "demo", "--list")).ShouldSucceed().Lines[0];
        backup["reason"].ShouldBe("manual");
        using var serving = await ServingHost.StartAsync(stage, Stage.Speed, Token);

        var removal = (await AnswerAsync(stage, "worker-remove demo --workers 0", "n")).ShouldExitWith(14).Output;
        removal.ShouldContain("Pod 'default/lonely' on 'demo-worker-1' has no controller");
        var restore = (await AnswerAsync(stage, "restore demo", "")).ShouldExitWith(14).Output;
        restore.ShouldMatch($@"{backup["id"]} \(.* UTC, Kubernetes {backup["version"]}, manual\)");
        (await AnswerAsync(stage, "teardown demo", "y")).ShouldExitWith(14).Output.ShouldContain("Type 'demo' to continue");
        await stage.ShouldBeAsPlannedAsync();

        (await AnswerAsync(stage, "teardown demo", "demo")).ShouldSucceed();
        await stage.ShouldBeEmptyAsync();
    }

    [Fact]
    public async Task A_schedule_shows_its_plan_in_a_terminal_and_asks_as_its_operation_does()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var spec = stage.Spec(more: "triggers: [{name: end, workflow: cluster-teardown, cron: '0 0 1 1 *'}]");
        (await stage.RunAsync("bootstrap", "demo", "--spec", spec)).ShouldSucceed();

        var refused = (await AnswerAsync(stage, "schedules run end@demo", "y")).ShouldExitWith(14).Output;
        refused.ShouldMatch("(?s)Lost for good:.*Type 'demo' to continue");
        await stage.ShouldBeAsPlannedAsync();

        (await AnswerAsync(stage, "schedules run end@demo", "demo")).ShouldSucceed();
        await stage.ShouldBeEmptyAsync();
    }

    private static Task<Ended> AnswerAsync(Stage stage, string command, string answer) =>
        stage.BashAsync($"echo '{answer}' | TERM=dumb script --quiet --return --command './masterplan {command}' /dev/null");
}
