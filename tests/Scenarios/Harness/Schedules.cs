using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;

namespace Masterplan.Rehearsals.Harness;

/// <summary>Schedules that look every quarter of an hour, without the wait for it.</summary>
public static class Schedules
{
    private const int Quarter = 15 * 60;

    /// <summary>In seconds. Runs of other schedules that became due in the meantime must end first, because they may conflict with it.</summary>
    private const int Lead = 20;

    /// <summary>Skips to shortly before the schedule looks.</summary>
    /// <param name="stage">The stage.</param>
    /// <param name="minute">The minute of the quarter at which it looks.</param>
    /// <param name="beyond">So much further ahead; whole quarters.</param>
    public static void PutBeforeLook(this Stage stage, int minute, TimeSpan beyond = default)
    {
        var seconds = (int)stage.Clock.GetUtcNow().TimeOfDay.TotalSeconds;
        var left = TimeSpan.FromSeconds((((minute * 60) - Lead - seconds) % Quarter + Quarter) % Quarter);
        stage.Pass(left + beyond);
    }

    /// <summary>Serves until so many runs that the schedule dispatched for the cluster have ended.</summary>
    /// <returns>The newest one's id.</returns>
    public static async Task<string> ServeUntilDispatchedAsync(this Stage stage, string definition, int runs, CancellationToken cancellationToken)
    {
        using var host = await ServingHost.StartAsync(stage, Stage.Speed, cancellationToken);
        var run = await EndedAsync(stage, definition, runs, cancellationToken);
        host.Stop();
        (await host.EndAsync()).ShouldSucceed();
        return run;
    }

    private static async Task<string> EndedAsync(Stage stage, string definition, int count, CancellationToken cancellationToken)
    {
        await using var records = stage.Records;
        var filter = new InstanceFilter { CorrelationId = "demo", DefinitionIds = [definition], Status = WorkflowStatus.Finished };
        await stage.UntilAsync(async () => (await records.Instances.ListAsync(filter, cancellationToken)).Items.Count == count);
        return (await records.Instances.ListAsync(filter, cancellationToken)).Items[0].Id;
    }
}
