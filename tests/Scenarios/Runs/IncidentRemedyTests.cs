using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Rehearsals.Harness;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Server.Formats;

namespace Masterplan.Scenarios.Runs;

public sealed class IncidentRemedyTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("NodeException", "Node 'demo-worker-1' has no address: its instance was not launched.", "cancel r")]
    [InlineData("ExpressionException", "x is not defined", "retry --latest r")]
    [InlineData("NodeException", "The disk is full.", "retry r")]
    public void Advice_that_ends_the_run_is_not_followed_by_a_retry(string fault, string message, string verb)
    {
        var incident = OfEarlierRelease("Masterplan.ConfigureNode", message, fault);
        Closing(incident).ShouldEndWith($"runs {verb}");
    }

    [Fact]
    public void Fail_run_is_not_blamed_for_the_failure_that_it_reports()
    {
        var incident = OfEarlierRelease("Masterplan.FailRun", "", "RunFailedException");
        IncidentRemedy.Of(incident, "demo", "r").Text.ToString().ShouldContain("on purpose");
    }

    [Theory]
    [InlineData("etcd is full (database space exceeded).")]
    [InlineData("kubernetes-etcd: 0 of 3 members are healthy; it is full (NOSPACE)")]
    public void A_full_etcd_gets_its_remedy_and_no_guesses(string message)
    {
        var incident = OfEarlierRelease("Masterplan.WaitForEtcdQuorum", message, "NotInTimeException");
        IncidentRemedy.Of(incident, "demo", "r").Text.ToString().ShouldBe("To return etcd's unused space, run `masterplan compact demo`.");
    }

    [Theory]
    [InlineData("missed-stage", "In other words.", "cancel r")]
    [InlineData("not-launched", "In other words.", "cancel r")]
    [InlineData("other", "A log says: its instance was not launched.", "retry r")]
    public void The_stored_cause_chooses_the_remedy_and_not_the_message(
        string cause, string message, string verb)
    {
        var incident = new Incident("", "", "", "", "", "", "", "", message, "NodeException", null, default);

        Closing(incident with { Cause = cause }).ShouldEndWith($"runs {verb}");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("demo-worker-1", "/opt/bin/kubelet", "Last errors of kubelet.service on 'demo-worker-1'")]
    [InlineData("demo-master-1", "/var/lib/etcd/member/snap/db", "Last errors of kubernetes-etcd on 'demo-master-1'")]
    public async Task A_wait_shows_the_errors_of_what_does_not_start(string name, string lost, string heading)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        await using (var node = await stage.DoorAsync(name))
        {
            await node.DeleteAsync([lost], Token);
            (await node.RunAsync(new("systemctl", "reboot"), Token)).Succeeded.ShouldBeTrue();
        }

        await stage.UntilAsync(async () => (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary["health"] != "healthy");
        if (name == "demo-worker-1")
            (await stage.KubectlAsync("wait", $"node/{name}", "--for=condition=Ready=Unknown", "--timeout=120s")).ShouldSucceed();

        using var running = stage.Start("upgrade", "demo", "--to", "v1.37.1");
        (await running.NextAsync(line => line.Event == "Waiting" && line["message"].Contains(heading, StringComparison.Ordinal))).ShouldNotBeNull();
        var suspended = stage.Note(await running.EndAsync()).ShouldExitWith(3);
        suspended.Incidents.ShouldHaveSingleItem().ShouldContain(heading);
        suspended.Summary["next"].ShouldStartWith("Remove each blocker that `masterplan upgrade demo");
    }

    private static string Closing(Incident incident) => IncidentRemedy.Closing([incident], "r", hint => hint.Line);

    private static Incident OfEarlierRelease(string activity, string message, string fault) =>
        new("", "", "", "", "", "", activity, "", message, fault, null, default) { Cause = Causes.Write(Format11Incidents.CauseOf(message, fault, activity)) };
}
