using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Plan;

/// <summary>The tests on real Kubernetes accept failed requests only after these announcements.</summary>
public sealed class AnnouncedGapsTests
{
    [Fact]
    public async Task Plans_say_when_requests_to_the_API_can_fail()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);
        await stage.SucceedAsync("backup demo");

        (await EffectsAsync("restore demo")).ShouldContain("The API is unavailable");
        (await EffectsAsync("master-replace demo master-2")).ShouldContain("Requests to the API can fail");
        (await EffectsAsync("master-remove demo --masters 1")).ShouldNotContain("the API");

        async Task<string> EffectsAsync(string command) =>
            string.Join('\n', (await stage.SucceedAsync($"{command} --dry-run")).Texts("effects"));
    }
}
