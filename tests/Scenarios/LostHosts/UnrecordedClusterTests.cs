using Masterplan.Operations.Setup;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Scheduling;
using Masterplan.Scenarios.WorstDay;
using Masterplan.Server.Exports;

namespace Masterplan.Scenarios.LostHosts;

public sealed class UnrecordedClusterTests
{
    [Fact]
    [Trait("Needs", "time")]
    public async Task Every_command_of_a_host_without_records_names_the_way_to_them_and_leaves_it_open()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var spec = stage.Spec();
        var elsewhere = stage.Spec(more: "zone: de-fra-1");
        var triggered = stage.Spec(more: "triggers: [{name: dump, workflow: lost, cron: '0 3 * * *'}]");
        Array.ForEach(Directory.GetFiles(stage.Data, "masterplan.db*"), File.Delete);
        var before = (await stage.MutationsAsync()).Count;
        string[] commands =
        [
            $"apply demo --spec {spec}", $"plan demo --spec {triggered}", $"bootstrap demo --spec {elsewhere}",
            "bootstrap demo", "status demo", "doctor demo", "teardown demo", "kubeconfig demo",
        ];

        foreach (var command in commands)
        {
            var refusal = await stage.RefuseAsync(command);
            refusal.ShouldMatch("(?s)import.FILE.*--fetch", command);
            refusal.ShouldNotContain("delete");
        }

        var doctor = await stage.RunAsync("doctor", "demo", "--spec", spec);
        doctor.Output.ShouldContain("lacks its state");
        (await stage.MutationsAsync()).Count.ShouldBe(before);
        await using var place = await DataPlace.OpenAsync(new(stage.Data), StoreSettings.Embedded, Flows.Token);
        (await place.HeldAsync(Flows.Token)).ShouldNotBeEmpty();
        await Should.NotThrowAsync(() => place.RefuseFullAsync(Flows.Token));
    }
}
