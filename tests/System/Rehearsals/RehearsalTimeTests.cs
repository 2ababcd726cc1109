using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

/// <summary>The speed and the shifted calendar of an ordinary rehearsal.</summary>
public sealed class RehearsalTimeTests
{
    private const string Shift = "MASTERPLAN_CLOCK_SHIFT";
    private const string Week = "7.00:00:00";

    private const string Chart = """
        addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }
        charts: [{name: web, repository: 'https://charts.example.org', version: 1.0.0}]
        """;

    [Fact]
    [Trait("Length", "long")]
    public async Task An_unfinished_release_of_another_helm_is_waited_for_in_the_time_of_its_step()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        stage.Environment[Shift] = Week;
        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(more: Chart))).ShouldSucceed();
        (await stage.KubectlAsync("label", "secret", "sh.helm.release.v1.web.v1", "status=pending-install", "--overwrite")).ShouldSucceed();

        using (var waiting = stage.Start("bootstrap", "demo", "--speed", "2"))
        {
            var line = await waiting.NextAsync(line => line["message"].Contains("Masterplan did not start it", StringComparison.Ordinal));
            line.ShouldNotBeNull()["message"].ShouldEndWith("abandoned 11 min (5.5 min at speed 2) after its start");
            await waiting.KillAsync();
        }

        (await stage.RunAsync("bootstrap", "demo", "--speed", "300")).ShouldSucceed();
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_cluster_that_was_created_on_a_shifted_calendar_knows_its_volumes()
    {
        await using var stage = new Stage();
        stage.Environment[Shift] = Week;
        var spec = stage.Spec(more: "addOns: { coreDns: false, metricsServer: false, ingress: none, networkPolicies: false }");
        (await stage.RunAsync("bootstrap", "demo", "--spec", spec, "--speed", Stage.Speed)).ShouldSucceed();
        (await stage.KubectlAsync("apply", "-f", stage.Write(Workloads.Database))).ShouldSucceed();
        (await stage.KubectlAsync("rollout", "status", "statefulset", "database", "--timeout=120s")).ShouldSucceed();

        (await stage.RunAsync("teardown", "demo")).ShouldSucceed().Summary["warnings"].ShouldContain("(10 GiB) stays in zone");
    }
}
