using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class UnwaitedChildTests
{
    [Theory]
    [InlineData("ContinueWithIncidentsStrategy", "suspended", "is suspended")]
    [InlineData("FaultStrategy", "failed", "has failed")]
    public async Task Child_that_nobody_waits_for_is_a_run_of_its_own(string strategy, string status, string news)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();
        await ImportAsync(stage, Definition("phase", strategy, $"{Step("Elsa.Fault", new { message = "out of order" })}"));
        await ImportAsync(stage, Definition("child", strategy, $"{Step("Elsa.ExecuteWorkflow", new { workflowDefinitionId = "phase", waitForCompletion = true })}"));
        await PublishAsync(stage, Step("Elsa.DispatchWorkflow", new { workflowDefinitionId = "child" }), Step("Elsa.Delay"));

        (await stage.RunAsync(Run)).ShouldSucceed();

        var child = (await stage.RunAsync("runs", "--status", status)).Lines.ShouldHaveSingleItem();
        child["definition"].ShouldBe("child");
        foreach (var term in (string[])["out of order", "child", "Named child"])
            (await stage.RunAsync("runs", "--search", term)).Lines.ShouldHaveSingleItem(term)["id"].ShouldBe(child["id"]);
        (await stage.RunAsync("schedules", "run", "problem-check:Runs")).ShouldSucceed();
        await drill.ExpectAsync("problem", $"A run of 'child' {news}");
        if (status == "suspended")
            (await stage.RunAsync("runs", "retry", child["id"])).ShouldExitWith(3).Run.ShouldBe(child["id"]);
    }

    private static string Definition(string id, string strategy, string root) => $$"""
        {"definitionId": "{{id}}", "name": "Named {{id}}", "options": {"incidentStrategyType": "{{strategy}}"}, "root": {{root}} }
        """;
}
