using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Health;

public sealed class DriftHealthTests
{
    [Fact]
    public async Task A_missing_rule_is_a_fault_only_after_a_run_has_made_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var portal = new Portal(stage);
        var spec = (await File.ReadAllTextAsync(stage.Spec()))
            + "\naccess: {firewallRules: [{ports: ['9100'], cidrs: [192.0.2.0/24]}]}";
        using (var running = stage.Start("bootstrap", "demo", "--spec", stage.Write(spec)))
        {
            var planned = await running.NextAsync(line => line.Event == "Completed" && line["activity"] == "Plan");
            await stage.SucceedAsync($"runs cancel {planned!["run"]}");
            await running.EndAsync();
        }

        (await stage.RunAsync("plan", "demo")).Steps().ShouldContain(step => step.Contains("9100"));
        (await stage.SucceedAsync("status demo")).Summary["health"].ShouldBe("healthy");

        await stage.SucceedAsync("bootstrap demo");
        var groups = portal.Cloud.SecurityGroups;
        var workers = await groups.GetAsync((await groups.ListAsync()).Single(one => one.Name == "demo-worker").Id);
        var rule = workers.Rules.Single(one => one.StartPort == 9100);
        await portal.FinishAsync(await groups.DeleteRuleAsync(workers.Id, rule.Id));
        var status = await stage.SucceedAsync("status demo");

        status.Summary["health"].ShouldBe("degraded");
        status.Summary["advice"].ShouldContain("TCP 9100");
    }
}
