using Masterplan.Activities.Safeguards.Frames;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Simulator.Events;

/// <summary>People edit shipped workflows. All promises must still hold.</summary>
internal static class EditEvents
{
    /// <summary>'Finish' would end a run before its gate, its uncordon and its final wait.</summary>
    public static EventKind AbruptEnds { get; } = new("abrupt-ends", EndAbruptlyAsync) { NeedsHost = true };

    private static async Task<string?> EndAbruptlyAsync(Scene scene, Random random)
    {
        var definitions = scene.Host.Services.GetRequiredService<IWorkflowDefinitions>();
        foreach (var id in SafeguardRules.Turns.Keys.Union(SafeguardRules.Operations.Keys))
        {
            var published = await definitions.FindAsync(id);
            var drawing = published?.Document.ToJsonString() ?? "";
            var edited = drawing.Replace("\"Elsa.End\"", "\"Elsa.Finish\"", StringComparison.Ordinal);
            if (edited != drawing)
                await definitions.ImportAsync(edited);
        }

        return "A person replaces 'End' with 'Finish' in the workflows that change nodes.";
    }
}
