using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Apply;

public sealed class RevisionTests
{
    [Fact]
    public async Task Each_stored_spec_can_be_listed_compared_and_printed_and_a_stale_file_says_whose_change_it_undoes()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var stale = stage.Spec();
        var remote = await stage.ServeAsync(TestContext.Current.CancellationToken);
        var changed = stage.Write(File.ReadAllText(stale) + "\nhealth: {watchMinutes: 5}\n");
        var run = (await remote.RunAsync("bootstrap", "demo", "--spec", changed)).ShouldSucceed().Run;
        await stage.SucceedAsync("bootstrap demo");

        var history = (await stage.SucceedAsync("spec demo --history")).Lines;
        history.Select(line => line["number"]).ShouldBe(["2", "1"]);
        (history[0]["author"], history[0]["run"]).ShouldBe(("key test-operator", run));
        (await stage.RunPlainAsync("spec", "demo", "--diff", "1")).Output.ShouldBe("health.watchMinutes: 30 -> 5");
        (await stage.SucceedAsync("spec demo --revision 1")).Summary["spec"].ShouldBe(File.ReadAllText(stale));

        var plan = await stage.RunPlainAsync("apply", "demo", "--spec", stale, "--dry-run");
        plan.Output.ShouldMatch(@"This undoes revision 2 by key test-operator \(.+ UTC\): health.watchMinutes\.");
    }

    [Theory]
    [InlineData("--revision 7", "It has no revision 7. The newest is 1.")]
    [InlineData("--diff 0", "It has no revision 0")]
    [InlineData("--revision -1", "It has no revision -1")]
    [InlineData("--history --diff 1", "goes with no other option")]
    public async Task Wrong_revision_is_named(string options, string message)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        (await stage.RunAsync(["spec", "demo", .. options.Split(' ')])).ShouldExitWith(2).Errors.ShouldContain(message);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Spec_of_an_earlier_release_becomes_the_first_revision_and_a_teardown_ends_the_history()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        stage.ChangeDatabase("DELETE FROM Revisions");
        (await stage.SucceedAsync("spec demo --history")).Summary["author"].ShouldBeEmpty();

        await stage.SucceedAsync("worker-add demo --workers 2");

        (await stage.RunPlainAsync("spec", "demo", "--diff", "1")).Output.ShouldBe("workers.count: 1 -> 2");
        await stage.SucceedAsync("teardown demo --yes");
        await using var records = stage.Records;
        await records.Clusters.AcceptAsync("demo", "", TestContext.Current.CancellationToken);
        (await stage.SucceedAsync("spec demo --history")).Lines.ShouldHaveSingleItem();
    }
}
