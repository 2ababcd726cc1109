namespace Masterplan.Simulator.Events;

/// <summary>People steer runs, and answer their questions.</summary>
internal static class SteeringEvents
{
    public static IReadOnlyList<EventKind> All { get; } =
    [
        Steering("cancel"),
        Steering("pause"),
        Steering("retry") with { Moment = PlannedEvent.WhenWaiting },
        Deciding("approve"),
        Deciding("reject"),
    ];

    private static EventKind Steering(string action) => new(action, async (scene, random) =>
    {
        if (random.AnyOf(scene.Runs.Active) is not { } run)
            return null;
        var typed = await scene.Terminal.TypeAsync($"runs {action} {run.Id}");
        return $"A person runs {typed} for the run of {run.Workflow}.";
    })
    { NeedsHost = true };

    private static EventKind Deciding(string decision) => new(decision, async (scene, _) =>
    {
        if (await scene.Terminal.StatusAsync() is not { Approvals: [var approval, ..] })
            return null;
        var typed = await scene.Terminal.TypeAsync($"approvals {decision} {approval.Id}");
        return $"A person runs {typed}.";
    })
    { NeedsHost = true, Moment = PlannedEvent.WhenWaiting };
}
