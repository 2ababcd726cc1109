using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Runbooks;

public sealed class StepNameTests
{
    private const string Id = "9df6290c7dec7b4c";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Step_that_was_added_in_Studio_keeps_its_name_in_the_diff_the_terminal_and_the_console()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var edit = JsonNode.Parse(await File.ReadAllTextAsync(Repository.PathOf("workflows", "etcd-compaction.json"), Token))!;
        edit["root"]!["activities"]!.AsArray().Add(new JsonObject { ["id"] = Id, ["name"] = "ListNodes1", ["type"] = "Masterplan.ListNodes" });
        edit["root"]!["connections"]!.AsArray().Add(new JsonObject { ["source"] = "Start", ["target"] = Id });
        await Runbook.ImportAsync(stage, $"{edit}");

        var diff = (await stage.RunPlainAsync("workflows", "diff", "etcd-compaction")).Output;
        diff.ShouldContain("Step 'ListNodes1', added by you\n+ type: Masterplan.ListNodes");
        diff.ShouldMatch(@"\+ next: .*ListNodes1");
        diff.ShouldNotContain(Id);

        var step = Runbook.Step("ListNodes");
        step["name"] = "ListNodes1";
        await Runbook.PublishAsync(stage, step);
        var run = (await stage.RunAsync(Runbook.Run)).ShouldSucceed().Run;
        (await stage.RunPlainAsync("runs", "show", run)).Output.ShouldContain("ListNodes1");

        var remote = await stage.ServeAsync(Token);
        remote.Host.Use(remote.Key!);
        var page = await remote.Host.Http.GetStringAsync($"runs/{run}", Token);
        page.ShouldContain("ListNodes1");
        page.ShouldNotContain("List nodes");
    }
}
