using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Commands;

public sealed class CloudNameTests
{
    [Fact]
    public async Task Runs_and_status_name_their_cloud_and_runs_keep_it_after_the_teardown()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("status", "demo")).ShouldSucceed().Summary["cloud"].ShouldBe("rehearsal");
        (await stage.RunAsync("status")).ShouldSucceed().Summary.Json[0].GetProperty("cloud").GetString().ShouldBe("rehearsal");

        var teardown = (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
        (teardown.Lines[0]["cloud"], teardown.Summary["cloud"]).ShouldBe(("rehearsal", "rehearsal"));
        (await stage.RunAsync("runs")).ShouldSucceed().Lines.Select(line => line["cloud"]).ShouldBe(["rehearsal", "rehearsal"]);
        var shown = (await stage.RunAsync("runs", "show", teardown.Run)).ShouldSucceed().Summary.Json;
        shown.GetProperty("run").GetProperty("cloud").GetString().ShouldBe("rehearsal");
    }
}
