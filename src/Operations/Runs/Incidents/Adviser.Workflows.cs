using Masterplan.Activities.Health.Notifications;
using static Masterplan.Operations.Runs.Incidents.Way;

namespace Masterplan.Operations.Runs.Incidents;

/// <summary>The advice for a mistake in a workflow, or in the inputs of its run.</summary>
internal sealed partial class Adviser
{
    private const string ThenLatest = "in Studio, publish the workflow, and retry with the latest version";

    private Advice InStudio(string correction) => new(new Note($"{correction} {ThenLatest}."), CancelRun) { NeedsCorrection = true };

    private Advice NotApproved() =>
        Say($"The plan was not approved. To be asked again, repeat the command. {Status} shows whether something is left to roll back.");

    private static Advice HookFails()
    {
        var advice = Say("Remove the cause that the message names, or publish a corrected workflow for the hook. A retry runs it again.");
        return advice with { SkipText = "A skip continues without it." };
    }

    private static Advice StepFails()
    {
        var retry = new Note("Remove the cause that the message names. A retry runs the step again.");
        return new(retry, new Note($"You can also correct the step or connect its outcome {ThenLatest}.")) { SkipText = SkipContinues };
    }

    private Advice MissingStep()
    {
        var correct = new Note("The step has changed nothing. Correct the workflow in Studio as the message says, and publish it.");
        return new(correct, new Note("Then cancel this run, and start a new one."), CancelRun) { EndsRun = true };
    }

    /// <summary>A called workflow gets its inputs from a step of its caller.</summary>
    private Advice WrongRunInput(string input)
    {
        if (incident.InstanceId != incident.RootInstanceId)
        {
            var origin = new Note($"The value is the input '{input}', which the calling workflow has passed on.");
            return new(origin, new Note("If it is wrong, cancel the run, and start it again with a corrected input or call."), CancelRun);
        }

        var note = new Note($"The value comes from the run's input '{input}'. If it is wrong, correct it and continue the run.");
        var retry = new Run(Remedy.InputIsWrong, Lead: null, IncidentRemedy.RetryWith([input], run));
        return new(note, retry, CancelRun) { WrongInput = input };
    }

    private Advice WrongEarlierValue(string input) => InStudio(
        $"The step's input '{input}' gets its value from a variable or an earlier step, which a retry does not repeat. "
        + "Correct that source, and start a new run. Or give this step another value");

    private Advice WrongSpecValue()
    {
        var correct = CorrectSpec("The value is in the cluster's spec. Correct it, and");
        return new(correct, new Note("Then start the workflow again.")) { EndsRun = true };
    }

    private Advice WrongValue() => new(
        new Note("Remove the cause that the message names. If an input of the run is wrong, retry with a corrected one."),
        new Note($"If the step is wrong, correct it {ThenLatest}."),
        CancelRun);
}
