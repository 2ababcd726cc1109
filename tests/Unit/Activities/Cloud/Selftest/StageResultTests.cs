using Masterplan.Activities.Cloud.Selftest;

namespace Masterplan.Activities.Tests.Cloud.Selftest;

public sealed class StageResultTests
{
    private static readonly DateTimeOffset Noon = new(2031, 3, 3, 12, 0, 0, TimeSpan.Zero);

    /// <summary>A step is STAGE+ if it has passed, STAGE- if it has failed, and STAGE? if it has only begun.</summary>
    [Theory]
    [InlineData("", "running", "volume", "waiting")]
    [InlineData("volume?", "running", "volume", "running")]
    [InlineData("volume+", "running", "volume", "running")]
    [InlineData("volume+ upgrade?", "running", "volume", "passed")]
    [InlineData("volume+ volume-", "running", "volume", "failed")]
    [InlineData("volume+", "finished", "volume", "passed")]
    [InlineData("volume+", "finished", "upgrade", "skipped")]
    [InlineData("volume-", "finished", "upgrade", "skipped")]
    [InlineData("volume+ volume?", "finished", "volume", "failed")]
    [InlineData("volume+", "cancelled", "volume", "failed")]
    [InlineData("volume+ teardown+", "cancelled", "volume", "failed")]
    [InlineData("volume+ upgrade?", "cancelled", "volume", "passed")]
    [InlineData("volume+ upgrade?", "cancelled", "upgrade", "failed")]
    [InlineData("volume+ upgrade?", "cancelled", "reboot", "skipped")]
    [InlineData("volume-", "finished", "teardown", "waiting")]
    [InlineData("volume- teardown?", "finished", "teardown", "running")]
    [InlineData("volume- teardown+", "finished", "teardown", "passed")]
    [InlineData("teardown?", "ended", "teardown", "failed")]
    [InlineData("teardown+", "ended", "leftovers", "skipped")]
    public void Stage_passes_only_if_all_its_steps_have(string steps, string state, string stage, string status) =>
        StageResult.Of(Record(steps, state), stage, Noon).Status.ShouldBe(status);

    [Theory]
    [InlineData("", "running", "build", true)]
    [InlineData("account-", "running", "build", false)]
    [InlineData("account+", "cancelled", "build", false)]
    [InlineData("account+", "running", "teardown", false)]
    [InlineData("build-", "finished", "teardown", true)]
    [InlineData("build?", "cancelled", "teardown", true)]
    [InlineData("teardown-", "finished", "leftovers", true)]
    [InlineData("teardown+", "ended", "teardown", false)]
    public void Failure_ends_the_tests_but_not_the_teardown(string steps, string state, string stage, bool isDue) =>
        Record(steps, state).IsDue(stage).ShouldBe(isDue);

    [Fact]
    public void Stage_without_a_step_is_missed_unless_it_has_a_reason()
    {
        var test = Record("account+ ingress+", "finished");
        string[] stages = [Stages.Account, Stages.Build, Stages.Ingress];

        StageResult.FirstMissed(test, stages)!.Stage.ShouldBe(Stages.Build);
        StageResult.FirstMissed(test.Without(Stages.Build, "A reason."), stages).ShouldBeNull();
    }

    private static SelftestRecord Record(string steps, string state)
    {
        var record = new SelftestRecord("selftest-1", "", IsRehearsal: true, Noon)
        {
            AreTestsOver = state != "running",
            IsCancelled = state == "cancelled",
            EndedAt = state == "ended" ? Noon : null,
        };
        foreach (var (index, step) in steps.Split(' ', StringSplitOptions.RemoveEmptyEntries).Index())
            record = record.With(new($"{index}", step[..^1], Noon) { EndedAt = step[^1] == '?' ? null : Noon, HasFailed = step[^1] == '-' });

        return record;
    }
}
