using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>People start a singleton with a queue several times, and cancel one of its runs.</summary>
internal static class QueueEvents
{
    public const string Drawing = $$"""
        {"definitionId": "{{Workflow}}", "options": {"activationStrategyType": "Masterplan.QueuedSingletonStrategy"},
         "root": {"id": "Work", "type": "Elsa.Delay", "timeSpan": {"expression": {"type": "Literal", "value": "00:00:01"} } } }
        """;

    private const string Workflow = "own-queue";
    private const int Starts = 4;

    public static EventKind Started { get; } =
        new(Workflow, (scene, random) => StartAsync(scene, Drawing, random.Next(Starts))) { NeedsHost = true, IsOutside = true };

    public static async Task<string?> StartAsync(Scene scene, string drawing, int cancelled)
    {
        await scene.Host.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(drawing);
        var runs = await scene.Host.StartRunsAsync(new(Workflow), Starts);
        await scene.Host.Services.GetRequiredService<IWorkflowRuntime>().CancelAsync(runs[cancelled]);
        scene.Host.AfterWorking(seconds: 15, () => CheckAsync(scene, runs.Except([runs[cancelled]])));
        return $"A person starts {Workflow} {Starts} times, and cancels run {cancelled + 1}.";
    }

    private static async Task CheckAsync(Scene scene, IEnumerable<string> runs)
    {
        var instances = scene.Host.Services.GetRequiredService<IWorkflowInstances>();
        var lastEnd = DateTimeOffset.MinValue;
        foreach (var run in runs)
        {
            if (await instances.ExecutionsAsync(run) is not [{ CompletedAt: { } end } work, ..] || work.StartedAt < lastEnd)
            {
                scene.Break(Promise.Drawing, $"A run of {Workflow} has begun before its turn, or has never ended.");
                return;
            }

            lastEnd = end;
        }

        scene.Story.Note($"The runs of {Workflow} have taken turns.");
    }
}
