namespace Masterplan.Activities;

// In the root namespace, it hides Elsa's interface of the same name.
/// <summary>Only our runtime uses it. Elsa finds the steps of an activity in its public properties.</summary>
internal interface IComposite
{
    IEnumerable<IActivity> Steps { get; }

    bool Supplies(IActivity step, string input);

    ValueTask ScheduleAsync(ActivityExecutionContext context);
}

internal interface IFrame : IComposite
{
    const string IsLateKey = "HasLateFrames";

    bool RunsInBatches { get; }

    bool StandsInFor(string type);
}
