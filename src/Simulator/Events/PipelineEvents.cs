using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>
/// A pipeline starts a release, which waits for an event. Another cluster's pipeline publishes that event from a workflow.
/// Later, the first pipeline repeats its request, and sends its key with another one.
/// </summary>
internal static class PipelineEvents
{
    private const string Release = "own-release";
    private const string Signal = "own-signal";

    private const string ReleaseDrawing = $$"""
        {"definitionId": "{{Release}}", "inputs": [{"name": "Cluster", "type": "String"}, {"name": "Build", "type": "String"}],
         "root": {"id": "Wait", "type": "Elsa.Event", "eventName": {"expression": {"type": "Literal", "value": "{{Signal}}"} } } }
        """;

    private const string SignalDrawing = $$"""
        {"definitionId": "{{Signal}}",
         "root": {"id": "Send", "type": "Elsa.PublishEvent", "eventName": {"expression": {"type": "Literal", "value": "{{Signal}}"} } } }
        """;

    public static EventKind Started { get; } =
        new(Release, (scene, _) => StartAsync(scene, otherCluster: "elsewhere")) { NeedsHost = true, IsOutside = true };

    /// <summary>With a suffix, the later requests have another key than the first.</summary>
    public static async Task<string?> StartAsync(Scene scene, string otherCluster, string laterSuffix = "")
    {
        var definitions = scene.Host.Services.GetRequiredService<IWorkflowDefinitions>();
        await definitions.ImportAsync(ReleaseDrawing);
        await definitions.ImportAsync(SignalDrawing);

        var key = $"build-{scene.Clock.GetUtcNow().UtcTicks}";
        var pipeline = await Pipeline.CreateAsync(scene, $"pipeline-{key}", scene.Name);
        if (await pipeline.DispatchAsync(Release, InputOf(scene, key), key) is not { } first)
            return $"A pipeline starts {Release}, and is refused.";

        await SignalFromAsync(scene, otherCluster, key, first.Id);
        scene.Host.AfterWorking(seconds: 15, () => RepeatAsync(scene, pipeline, key, key + laterSuffix, first.Id));
        return $"A pipeline starts {Release}.";
    }

    private static async Task SignalFromAsync(Scene scene, string cluster, string key, string run)
    {
        var (instances, runtime) = (Get<IWorkflowInstances>(scene), Get<IWorkflowRuntime>(scene));
        await scene.Clock.WhenIdle();
        var other = await Pipeline.CreateAsync(scene, "other-pipeline", cluster);
        if (await other.DispatchAsync(Signal, [], key) is { } signal)
            await runtime.WaitAsync(signal.Id);

        await runtime.PauseAsync(run);
        if ((await runtime.WaitAsync(run)).FinishedAt is not null || (await instances.BookmarksAsync(run)).Count == 0)
            scene.Break(Promise.Rights, "The event of a key for another cluster has continued a run.");
        await runtime.CancelAsync(run);
    }

    private static async Task RepeatAsync(Scene scene, Pipeline pipeline, string build, string key, string run)
    {
        var repeated = await pipeline.DispatchAsync(Release, InputOf(scene, build), key);
        var other = await pipeline.DispatchAsync(Release, InputOf(scene, "another build"), key);
        if (repeated is not null && repeated != new PipelineRun(run, IsReplay: true))
            scene.Break(Promise.Answer, "A repeated request was not answered with a replay of its run.");
        else if (other is not null)
            scene.Break(Promise.Answer, "Another request with a used key was accepted.");
        else if (repeated is not null)
            scene.Story.Note("The pipeline's repeated request got its first answer.");
    }

    private static JsonObject InputOf(Scene scene, string build) => new() { ["Cluster"] = scene.Name, ["Build"] = build };

    private static T Get<T>(Scene scene) where T : notnull => scene.Host.Services.GetRequiredService<T>();
}
