using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Repair;

namespace Masterplan.Activities.Tests.Health.Repair;

public sealed class ComingRepairTests
{
    private const string Worker = Snapshots.Worker;

    [Theory]
    [InlineData("", "Otherwise, a running server repairs it once it has not been Ready for 5 minutes.")]
    [InlineData("noticed", "Otherwise, its automatic repair is due at 00:05 UTC.")]
    [InlineData("noticed failed", "Otherwise, its automatic repair is due at 01:00 UTC.")]
    [InlineData("noticed limit", "No automatic repair is coming, because repair.perDay is used up.")]
    [InlineData("cordoned", "No automatic repair is coming, because somebody has cordoned it.")]
    [InlineData("paused", "No automatic repair is coming, because the schedule of repairs is paused or retracted.")]
    [InlineData("noticed running", "")]
    [InlineData("off", "")]
    public void The_finding_of_a_failed_worker_says_whether_a_repair_is_coming(string state, string expected)
    {
        var snapshot = Snapshots.Sound.WithNotReady(Worker).WithFacts(Worker, _ => null);
        var spec = snapshot.Plan.Spec;
        snapshot = snapshot with { Plan = new(spec with { Repair = spec.Repair with { Enabled = state != "off", PerDay = 1 } }) };
        snapshot.FindNode(Worker)!.Spec = new() { Unschedulable = state == "cordoned" };
        var finding = snapshot.Findings().ShouldHaveSingleItem();

        ComingRepair.AddTo(finding, snapshot, RecordOf(state, snapshot), isPaused: state == "paused").Advice.ShouldBe($"{finding.Advice} {expected}".TrimEnd());
    }

    private static RepairRecord RecordOf(string state, ClusterSnapshot snapshot)
    {
        var record = new RepairRecord { Current = state.Contains("running") ? new("run", Worker, "") : null };
        if (state.Contains("noticed"))
            record.UnhealthySince[Worker] = snapshot.At;
        if (state.Contains("failed"))
            record.Failed[Worker] = new("run", "", snapshot.At);
        if (state.Contains("limit"))
            record.Counted["run"] = snapshot.At;

        return record;
    }
}
