using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Backups;

public sealed class SavedAuditLogTests
{
    [Theory]
    [Trait("Length", "long")]
    [InlineData("master-replace demo master-1", "demo-master-1")]
    [InlineData("rotate demo --leak demo-master-1", "demo-master-1")]
    public async Task Log_of_a_deleted_master_can_be_read_until_the_teardown(string command, string master)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);

        await stage.SucceedAsync(command);

        var log = (await stage.SucceedAsync("audit saved demo")).Lines.ShouldHaveSingleItem()["log"];
        log.ShouldEndWith(master);
        (await stage.SucceedAsync($"audit saved demo {log}")).Summary["user"].ShouldContain("username");
        (await stage.RefuseAsync("audit saved demo other")).ShouldContain($"It has: {log}.");

        await stage.SucceedAsync("teardown demo");
        await using var records = stage.Records;
        records.Secrets().ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Master_that_hangs_is_replaced_without_its_log()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3, workers: 1);
        await stage.HangAsync("demo-master-2");

        var replaced = await stage.SucceedAsync("master-replace demo master-2");

        replaced.Output.ShouldContain("was not saved");
        (await stage.SucceedAsync("audit saved demo")).Lines.ShouldBeEmpty();
    }
}
