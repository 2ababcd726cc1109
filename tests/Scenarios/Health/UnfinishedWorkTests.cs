using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Health;

[Trait("Length", "long")]
public sealed class UnfinishedWorkTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("upgrade demo --to v1.36.9", "demo-worker-2")]
    [InlineData("worker-add demo --workers 3", "Issue its certificates")]
    public async Task Overview_shows_a_cancelled_operation_until_it_is_repeated(string command, string step)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        using var running = stage.Start(command.Split(' '));
        var halfway = await running.NextAsync(line => line.Text.Contains(step));
        await stage.RunAsync("runs", "cancel", halfway!["run"]);
        (await running.EndAsync()).ShouldExitWith(14);
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        var remote = await stage.ServeAsync(Token);
        remote.Host.Use(remote.Key!);

        (await IsShownAsync()).ShouldBeTrue();

        (await remote.RunAsync(command.Split(' '))).ShouldSucceed();
        await stage.UntilAsync(async () => !await IsShownAsync());

        async Task<bool> IsShownAsync() => (await remote.Host.Http.GetStringAsync("", Token)).Contains("stopped halfway");
    }

    [Theory]
    [InlineData("upgrade demo --to v1.36.9", "demo-worker-2", "backup demo", "rollback demo")]
    [InlineData("worker-replace demo demo-worker-2", "Issue its certificates", "backup demo", "worker-remove demo --workers 1")]
    [InlineData("certificates demo --rotate-encryption-key", "RewriteSecrets", "bootstrap demo", "runs dismiss RUN")]
    public async Task Status_shows_a_cancelled_operation_until_it_is_settled(string command, string step, string other, string settling)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(workers: 2);
        using var running = stage.Start(command.Split(' '));
        var run = (await running.NextAsync(line => line.Text.Contains(step)))!["run"];
        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed();
        (await running.EndAsync()).ShouldExitWith(14);

        var succeeded = (await stage.RunAsync(other.Split(' '))).ShouldSucceed().Run;
        (await stage.RunAsync("runs", "dismiss", succeeded)).Errors.ShouldContain("cannot be asked to dismiss");
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain($"runs dismiss {run}");

        (await stage.RunAsync(settling.Replace("RUN", run).Split(' '))).ShouldSucceed();
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldNotContain("Attention");
    }
}
