using System.Text.Json.Nodes;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Simulator;
using Masterplan.Simulator.Aiming;
using Masterplan.Tests.Support;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Simulation;

[Trait("Length", "long")]
public sealed class CannedTrialTests
{
    private static WorkflowFile Report =>
        WorkflowFolder.Read(new(Repository.PathOf("runbooks")), "runbooks").Single(file => file.Name == "disk-report.json");

    [Fact]
    public Task Cases_of_the_disk_report_reach_all_its_steps() => ShouldReachAllAsync(Report);

    [Fact]
    public async Task Run_that_differs_from_its_case_is_found()
    {
        var (broken, _) = await AimAsync(Report with { Json = Report.Json.Replace(">= limit", "< limit") });

        broken.ShouldNotBeNull().Violation!.How.ShouldEndWith("the case 'all is well': it reached 'Send report'.");
    }

    [Fact]
    public Task Paths_for_failure_are_reached_without_a_file()
    {
        var always = Step("Always", null, Step("RunJob", new { image = "busybox" }));
        always["cleanUp"] = Say();

        return ShouldReachAllAsync(new("mine.json", Chain((always, "Failed"), (Say(), ""))));

        static JsonObject Say() => Step("Notify", new { subject = "Look" });
    }

    private static async Task ShouldReachAllAsync(WorkflowFile file)
    {
        var (broken, count) = await AimAsync(file);

        broken.ShouldBeNull(broken?.Told());
        count.Unreached.ShouldBeEmpty();
        count.Struck.ShouldBe(count.Reached, ignoreOrder: true);
    }

    private static async Task<(Outcome? Broken, WorkflowCount Count)> AimAsync(WorkflowFile file)
    {
        var setup = new SimulationSetup(Simulating.Setup().Program, [file]);
        var broken = await Task.Run(() => new Aim(setup, seed: 1, given: null).PlayAsync((_, _) => { }));
        return (broken, setup.Tally.Counts.Single());
    }
}
