using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Meetings;

public sealed class SoakReservationTests
{
    [Fact]
    public async Task A_soak_keeps_its_emulation_and_does_not_end_in_a_freeze()
    {
        const string Freeze = "maintenance: { freezes: [2031-03-04..2031-03-05] }";
        await using var stage = new Stage();
        (await stage.ApplyAsync(1, Freeze)).ShouldSucceed();
        await stage.SoakAsync(Meeting.Minor, "--soak", "1d");
        var ending = await stage.ApplyAsync(1, $"{Freeze}\nkubernetes: {{ apiServer: {{ flags: {{ emulated-version: '1.37' }} }} }}");
        ending.ShouldExitWith(2).Errors.ShouldContain("kubernetes.apiServer.flags.emulated-version");
        stage.Pass(TimeSpan.FromHours(25));

        using var upgrade = stage.Start("upgrade", "demo", "--to", Meeting.Minor, "--soak", "1d");

        (await upgrade.NextAsync(line => line["message"].Contains("waits for the end of the freeze"))).ShouldNotBeNull();
        upgrade.Stop();
        await upgrade.EndAsync();
        stage.Pass(TimeSpan.FromDays(2));
        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Minor, "--soak", "1d")).ShouldSucceed();
    }

    [Fact]
    public async Task A_spec_that_emulates_a_version_cannot_go_to_the_next_one()
    {
        await using var stage = new Stage();
        (await stage.ApplyAsync(1, "kubernetes: { apiServer: { flags: { emulated-version: '1.36' } } }")).ShouldSucceed();

        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Minor)).ShouldExitWith(2).Errors.ShouldContain("emulated-version");
    }

    [Fact]
    [Trait("Needs", "time")]
    public async Task A_rejected_soak_asks_again_although_health_has_recovered()
    {
        await using var stage = new Stage();
        var status = 200;
        var shop = stage.Answer(() => status);
        (await stage.ApplyAsync(1, $"health: {{ toleranceSeconds: 30, http: [{{ name: shop, url: '{shop}' }}] }}")).ShouldSucceed();
        using var first = stage.Start("upgrade", "demo", "--to", Meeting.Minor, "--soak", "5m");
        await first.NextAsync(line => line.Event == "Completed" && line["activity"] == "LetSoak");
        status = 500;
        (await stage.RunAsync("approvals", "reject", await QuestionAsync(stage))).ShouldSucceed();
        var run = (await first.EndAsync(commands: 2)).ShouldExitWith(3).Run;
        status = 200;

        using var retry = stage.Start("runs", "retry", run);

        var question = await QuestionAsync(stage);
        (await stage.UpgradeStatusAsync())["phase"].ShouldBe("soaking");
        (await stage.RunAsync("approvals", "approve", question)).ShouldSucceed();
        (await retry.EndAsync()).ShouldSucceed();
    }

    [Theory]
    [InlineData("--approval")]
    [InlineData("--webhook", "ftp://example.org")]
    public async Task The_check_refuses_the_options_that_the_upgrade_refuses(params string[] options)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        string[] upgrade = ["upgrade", "demo", "--to", Meeting.Patch, .. options];

        var refusal = (await stage.RunAsync(upgrade)).ShouldExitWith(2).Errors;

        (await stage.RunAsync([.. upgrade, "--check"])).ShouldExitWith(2).Errors.ShouldBe(refusal);
    }

    private static async Task<string> QuestionAsync(Stage stage)
    {
        await stage.UntilAsync(async () => (await OpenAsync()).Length > 0);
        return await OpenAsync();

        async Task<string> OpenAsync() => (await stage.RunAsync("approvals")).ShouldSucceed().Summary["id"];
    }
}
