namespace Masterplan.Activities.Workflows.Steps;

/// <summary>
/// The short time in which a step has stopped a program and not yet started its successor. A cancel or a pause
/// waits for its end, but not for long: the node may have failed, and a recovery may be the one that cancels.
/// </summary>
internal sealed class ServiceGap(ActivityExecutionContext context)
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(3);

    private readonly StepTimer _timer = new(context, "GapOpenedAt");

    /// <summary>Also true if the run holds a cancel back for another reason, such as a trial of new settings.</summary>
    public bool IsHeld => SafePoint.IsLeft(context);

    /// <summary>Done once a checkpoint has stored the hold. Only then may the program be stopped.</summary>
    public Progress Open(string reason)
    {
        if (IsHeld)
            return Progress.Done;

        _timer.Restart();
        return SafePoint.Leave(context, $"{reason}.", reason);
    }

    /// <summary>The program has just been stopped. The time before that does not count, because the step may have had to wait.</summary>
    public void NoteStop()
    {
        if (_timer.IsRunning)
            _timer.Restart();
    }

    public void Close()
    {
        if (!_timer.IsRunning)
            return;

        _timer.Reset();
        SafePoint.Reach(context);
    }

    /// <summary>The step opens a new gap before it stops another program.</summary>
    public void CloseIfOverdue()
    {
        if (_timer.Elapsed > Longest)
            Close();
    }
}
