namespace Masterplan.Scenarios.Simulation;

/// <summary>The database is lost, rewound or doubled in a run, and the remedies end in a healthy cluster.</summary>
[Trait("Length", "long")]
public sealed class HostEventsTests
{
    private const string Lost = "The host is lost | --fetch";
    private const string Older = "is restored from a copy | --fetch";
    private const string Repaired = "The operator runs `masterplan bootstrap demo`";

    [Theory]
    [InlineData(1, "bootstrap host-lost@25; backup; restore host-lost@12; teardown host-lost@1",
        $"{Lost} | {Repaired} | {Lost} | {Repaired} | {Lost}")]
    [InlineData(1, "hooks; worker-replace host-lost@7; own-drain host-lost@2; rotation host-lost@20",
        $"{Lost} | {Repaired} | {Lost} | {Repaired} | {Lost}")]
    [InlineData(1, "upgrade host-lost@20; rollback host-lost@12",
        $"{Lost} | upgrade has succeeded | {Lost} | rollback has succeeded")]
    [InlineData(3, "master-replace host-lost@9; master-remove host-lost@9; spec-masters host-lost@28",
        $"{Lost} | {Lost} | {Lost}")]
    [InlineData(3, "backup; masters-lost#2 host-lost@5", $"{Lost} | master-replace has succeeded")]
    public Task A_new_host_completes_the_work_of_a_lost_run(int masters, string episodes, string situation) =>
        Script.Of(masters, episodes).ShouldReachAsync(situation);

    [Theory]
    [InlineData(1, "rotation; rotation older-copy@20", Older)]
    [InlineData(1, "upgrade second-copy@10", "are behind | A second host | --fetch")]
    public Task Only_the_newest_copy_changes_the_cluster(int masters, string episodes, string situation) =>
        Script.Of(masters, episodes).ShouldReachAsync(situation);

    [Fact]
    public Task A_damaged_key_is_repaired_also_in_a_rotation() => Script
        .Of(masters: 3, "key-damaged; key-damaged rotate-key")
        .ShouldReachAsync($"wrong encryption key | {Repaired} | wrong encryption key | rotation has succeeded");
}
