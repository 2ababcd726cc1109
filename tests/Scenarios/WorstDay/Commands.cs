using System.Text.Json;
using Masterplan.Operations.Plans;
using Masterplan.Rehearsals.Harness;
using Masterplan.Simulator.Checks;

namespace Masterplan.Scenarios.WorstDay;

internal static class Commands
{
    public static async Task<Ended> SucceedAsync(this Stage stage, string command) => (await stage.RunAsync(command.Split(' '))).ShouldSucceed();

    public static async Task<string> RefuseAsync(this Stage stage, string command) => (await stage.RunAsync(command.Split(' '))).ShouldExitWith(2).Errors;

    public static async Task KubectlSucceedsAsync(this Stage stage, string command) => (await stage.KubectlAsync(command.Split(' '))).ShouldSucceed();

    /// <summary>Returns the plan.</summary>
    public static async Task<RunPreview> SucceedAsPlannedAsync(this Stage stage, string command)
    {
        var plan = (await stage.SucceedAsync($"{command} --dry-run")).Summary.Json.Deserialize<RunPreview>(JsonSerializerOptions.Web)!;
        plan.Unreached.Concat(plan.NotPreviewed).ShouldBeEmpty();
        var changes = await stage.ChangesAsync((await stage.SucceedAsync(command)).Run);
        string.Join('\n', PlanComparison.Differences(plan, changes)).ShouldBeEmpty();
        return plan;
    }
}
