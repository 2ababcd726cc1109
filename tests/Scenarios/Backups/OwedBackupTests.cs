using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Backups;

/// <summary>No server runs here.</summary>
public sealed class OwedBackupTests
{
    [Fact]
    public async Task A_bootstrap_ends_with_the_first_backup_and_takes_no_second()
    {
        await using var stage = new Stage();
        await stage.BootstrapWithBackupAsync(stage.Spec());
        (await CountAsync(stage)).ShouldBe(1);

        await stage.SucceedAsync("bootstrap demo");

        (await CountAsync(stage)).ShouldBe(1);
    }

    [Theory]
    [InlineData("bootstrap demo")]
    [InlineData("worker-add demo --workers 3")]
    [InlineData("worker-remove demo --workers 1")]
    [InlineData("worker-replace demo worker-1")]
    [InlineData("maintenance demo --now")]
    [InlineData("certificates demo --renew --all")]
    [InlineData("certificates demo --rotate-encryption-key")]
    [InlineData("rotate demo")]
    [Trait("Length", "long")]
    public async Task A_command_that_changes_the_cluster_takes_the_overdue_backup(string command)
    {
        await using var stage = new Stage();
        await stage.BootstrapWithBackupAsync(stage.Spec(workers: 2));
        stage.Pass(TimeSpan.FromDays(2));
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain("is healthy, but its backup is overdue:");

        await stage.SucceedAsync(command);

        (await CountAsync(stage)).ShouldBeGreaterThan(1);
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain("is healthy:");
    }

    private static async Task<int> CountAsync(Stage stage) => (await stage.SucceedAsync("backup demo --list")).Lines.Count;
}
