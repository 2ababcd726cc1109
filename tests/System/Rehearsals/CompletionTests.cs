using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

public sealed class CompletionTests
{
    [Fact]
    [Trait("Length", "long")]
    public async Task Shells_complete_the_names_of_clusters_and_help_does_not_open_the_data_folder_for_them()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 1, workers: 1);
        using var offered = new StringWriter();
        var environment = new Dictionary<string, string?> { ["MASTERPLAN_DATA"] = stage.Data, ["MASTERPLAN_KEYS"] = stage.Keys };
        await InsideProgram.RunAsync(["[suggest:7]", "status "], environment, offered, TextWriter.Null, TestContext.Current.CancellationToken);
        offered.ToString().Split('\n').ShouldContain("demo");
        var help = (await stage.RunAsync("status", "--help")).ShouldSucceed().Output;
        help.ShouldContain("<name>");
        help.ShouldNotContain("demo");
    }
}
