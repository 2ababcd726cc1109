using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud.Selftest;

[Activity("Masterplan", "Self-test",
    "Runs an operation on the self-test's cluster. The stage fails unless its run succeeds.",
    DisplayName = "Test operation")]
public sealed class TestOperation : StagedStep
{
    [Required]
    [Input(DisplayName = "Operation", Order = -8,
        Description = "The id of the operation's workflow, as cluster-upgrade.")]
    public Input<string> Operation { get; set; } = default!;

    [Input(DisplayName = "Inputs", Order = -7, UIHint = InputUIHints.MultiLine,
        Description = "The other inputs as a JSON object, as in {\"workers\": 2}.")]
    public Input<object> Inputs { get; set; } = new("");

    private protected override bool HasDeadline => false;

    private protected override Task<Progress> TestAsync(SelftestScope test)
    {
        var context = test.Context;
        var inputs = RunOperation.ReadInputs(context.Get(Inputs));
        return TestedOperation.AdvanceAsync(test, context.Get(Operation)!, inputs, context.Get(Deadline));
    }
}
