using Masterplan.Activities.Notifications;
using static Masterplan.Operations.Runs.Incidents.Advice;

namespace Masterplan.Operations.Runs.Incidents;

/// <summary>The advice for a wrong value, by its origin.</summary>
internal static class ValueAdvice
{
    private const string InStudio = "in Studio, publish the workflow, and retry with the latest version";

    private static readonly Remedy CancelRun = Remedy.Run(Remedy.Always, Cancel);

    /// <summary>A called workflow gets its inputs from a step of its caller.</summary>
    public static Advice Of(ValueOrigin origin, bool isCalled) => origin.Kind switch
    {
        ValueOrigin.RunInput when isCalled => new(
            $"The value is the input '{origin.Name}', which the calling workflow has passed on. "
                + "If it is wrong, cancel the run, and start it again with a corrected input or call.",
            CancelRun),
        ValueOrigin.RunInput => new(
            $"The value comes from the run's input '{origin.Name}'. If it is wrong, correct it and continue the run.",
            Remedy.Run(Remedy.InputIsWrong, $"{Retry} --input {origin.Name}=VALUE"),
            CancelRun)
        {
            WrongInput = origin.Name,
        },
        ValueOrigin.StepInput => new($"The value is written in the step's input '{origin.Name}'. Correct it {InStudio}.", CancelRun)
        {
            NeedsCorrection = true,
        },
        ValueOrigin.EarlierStep => new(
            $"The step's input '{origin.Name}' gets its value from a variable or an earlier step, which a retry does not repeat. "
                + $"Correct that source, and start a new run. Or give this step another value {InStudio}.",
            CancelRun)
        {
            NeedsCorrection = true,
        },
        ValueOrigin.Spec => new(
            $"The value is in the cluster's spec. Cancel this run, and correct the spec with `masterplan apply {Name} --spec FILE`. "
                + "Then start the workflow again.",
            ApplySpec)
        {
            EndsRun = true,
        },
        _ => new(
            "Remove the cause that the message names. If an input of the run is wrong, retry with a corrected one. "
                + $"If the step is wrong, correct it {InStudio}.",
            CancelRun),
    };
}
