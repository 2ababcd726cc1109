using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Selftest;

[Activity("Masterplan", "Self-test",
    "Tries what Exoscale's documentation leaves open about snapshots, on small volumes of its own. "
    + "The answers go into the report, and fail no stage.",
    DisplayName = "Ask about snapshots")]
public sealed class AskAboutSnapshots : SelftestStep
{
    private protected override string StageOf(ActivityExecutionContext context) => Stages.Questions;

    private protected override async Task<Progress> TestAsync(SelftestScope test)
    {
        var scope = await test.OfClusterAsync();
        if (!scope.Plan.Spec.AddOns.Volumes)
            return Progress.Skipped;

        return await CloudActivity.ConvergeAsync(scope, async () =>
        {
            var trials = await SnapshotTrials.ReadAsync(test, scope);
            return await trials.NextAsync();
        });
    }
}
