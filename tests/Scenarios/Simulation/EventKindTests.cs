namespace Masterplan.Scenarios.Simulation;

/// <summary>The events of each feature reach their situation, and the promises hold there.</summary>
public sealed class EventKindTests
{
    [Theory]
    [Trait("Needs", "time")]
    [InlineData(1, "own-drain maintenance@1; own-reboot#1 worker-dies@2",
        "own-drain has succeeded | own-reboot has succeeded")]
    [InlineData(1, "scheduler-fails; add-on-stopped",
        "control plane is down | scales the add-on | bootstrap has succeeded")]
    [InlineData(3, "address-detached; binding-deleted",
        "An address is detached | bootstrap has succeeded | deletes the role binding | bootstrap has succeeded")]
    public Task People_work_on_nodes_in_their_own_ways(
        int masters, string episodes, string situation, string spec = "") =>
        Script.Of(masters, episodes, spec).ShouldReachAsync(situation);

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, "own-runbook host-killed@4; own-runbook#1 maintenance@4; cutting-command",
        "own-runbook has succeeded | cutting-command has failed")]
    [InlineData(1, "upgrade own-refusal@2 own-refusal#1@6 own-refusal#2@10 own-refusal#3@14 host-killed@16",
        "has ended when they left | own-refusal has failed | upgrade has succeeded")]
    [InlineData(1, "child-edited; child-edited host-killed", "called the version of its start | killed | called the version of its start")]
    [InlineData(1, "own-drain own-drawing@1; own-drawing host-killed",
        "stopped at the limit of depth | starts own-drawing | killed | stopped at the limit of depth")]
    [InlineData(1, "own-clean-up; own-clean-up#1; own-clean-up cancel@3; own-clean-up#1 host-killed@3",
        "cleaned up once | cleaned up once | was cancelled | cleaned up once | killed | cleaned up once")]
    [InlineData(1, "own-lone-step; own-lone-step#1; upgrade own-lone-step@4", "changed nothing | changed nothing | upgrade has succeeded")]
    [InlineData(1, "own-typo; own-typo host-killed", "its corrected input | killed | its corrected input")]
    [InlineData(3, "own-runbook#1 etcd-stops@3; own-runbook cancel@4", "own-runbook has succeeded")]
    [InlineData(1, "own-runbook worker-dies@3; own-runbook#1 worker-dies#1@4", "own-runbook has succeeded")]
    public Task A_runbook_keeps_the_promises_beside_other_events(
        int masters, string episodes, string situation, string spec = "") =>
        Script.Of(masters, episodes, spec).ShouldReachAsync(situation);

    [Theory]
    [Trait("Length", "long")]
    [InlineData("keep: 1, keepDaily: 0, keepWeekly: 0")]
    [InlineData("keep: 1, keepDaily: 0, keepWeekly: 0, everyMinutes: 15, keepHourly: 2")]
    public Task Backups_survive_litter_a_wipe_and_a_lock_of_their_bucket(string history) => Script
        .Of(
            masters: 1,
            "backup; drill; backup bucket-litter@before; backup; backup bucket-wiped@before; backup bucket-locked",
            $"backup: {{bucket: backups, {history}}}")
        .ShouldReachAsync("stray file | deleted or overwritten | may delete nothing | backup has succeeded");

    [Theory]
    [Trait("Length", "long")]
    [InlineData("bastion; upgrade bastion-away@20", "names the bastion | is away | is back | upgrade has succeeded")]
    [InlineData("bastion host-killed@9; bastion#1 bastion-away@before", "names the bastion | killed | is away | is back")]
    [InlineData("backup; bastion; masters-lost", "names the bastion | recovery has succeeded")]
    public Task A_cluster_behind_a_bastion_outlasts_its_outages(string episodes, string situation) =>
        Script.Of(masters: 3, episodes).ShouldReachAsync(situation);

    [Fact]
    [Trait("Length", "long")]
    public Task A_pipelines_key_outlasts_a_crash() => Script
        .Of(masters: 1, "own-release; own-release host-killed")
        .ShouldReachAsync("got its first answer | killed | got its first answer");

    [Fact]
    [Trait("Length", "long")]
    public Task Readings_and_queues_survive_other_runs_failed_nodes_and_crashes() => Script
        .Of(masters: 1, "own-drain own-reading@1; worker-hangs own-reading; own-queue own-reading host-killed")
        .ShouldReachAsync("has read 4 of 4 | own-drain has succeeded | has read 3 of 4 | killed | have taken turns");

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, "chart-moves; chart-moves host-killed@30; replicas-leave; replicas-leave",
        "'tools' | has succeeded | an autoscaler | bootstrap has succeeded")]
    [InlineData(1, "foreign-release; foreign-release; exported-secret; local-volume; local-volume",
        "other team's release | which ends with 2 | worker-remove has succeeded")]
    [InlineData(1, "pulls-refused; pulls-refused", "refuses all pulls | is suspended | maintenance has succeeded")]
    [InlineData(1, "lone-webhook; lone-webhook", "checks its own pods | maintenance has succeeded")]
    [InlineData(3, "backup; api-address cancel@4; masters-lost; api-address host-killed@9",
        "closes the API | was cancelled | recovery has succeeded | opens the API | bootstrap has succeeded")]
    [InlineData(1, "ingress-address; ingress-address; os-pin",
        "larger disks | bootstrap has succeeded | pins Flatcar | bootstrap has succeeded")]
    [InlineData(1, "apply-upgrade; rollback",
        "upgrade has succeeded | apply has succeeded | rollback has succeeded")]
    public Task Applications_survive_changes_of_the_spec(
        int masters, string episodes, string situation, string spec = "") =>
        Script.Of(masters, episodes, spec).ShouldReachAsync(situation);

    [Theory]
    [Trait("Length", "long")]
    [InlineData("rotation; rotation host-killed@20", "--complete | rotation has succeeded")]
    [InlineData("namespace-deleted; namespace-deleted; masters-lost; protection; protection",
        "undelete has succeeded | recovery has succeeded | wrong name | unprotect has succeeded")]
    [InlineData("data-lost; data-lost#1 host-killed@1; data-lost#2; storage-quota backup",
        "deletes its namespace | undelete has succeeded | drops a table | undelete has succeeded | backup has failed")]
    public async Task A_cluster_with_volumes_survives_its_worst_days(string episodes, string situation)
    {
        var script = Script.Of(masters: 3, episodes);
        var spec = script.Spec with { AddOns = script.Spec.AddOns with { Volumes = true } };

        var outcome = await (script with { Spec = spec }).ShouldReachAsync(situation);

        outcome.ComparedPlans.ShouldBeGreaterThan(1);
    }
}
