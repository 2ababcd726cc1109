namespace Masterplan.Activities.Safeguards.Frames;

/// <summary>A step that runs a turn for each of its nodes. Each method gets the context of that turn.</summary>
internal interface INodeLoop
{
    IActivity? Body { get; }

    string TakeNode(ActivityExecutionContext turn);

    TurnRules RulesOf(ActivityExecutionContext turn);

    bool ContinuesPastFailure(ActivityExecutionContext turn);

    void NoteEnd(ActivityExecutionContext turn, ActivityExecutionContext body);
}
