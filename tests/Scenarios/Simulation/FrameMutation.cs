using System.Reflection;
using System.Text.Json.Nodes;
using Masterplan.Activities.Safeguards.Frames;
using Masterplan.Runtime.Authoring;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Scenarios.Simulation;

/// <summary>Takes a step out of a workflow's frames, to prove that the simulator notices. The product has no switch for that.</summary>
internal static class FrameMutation
{
    private const string Property = "lacksSafeguard";

    /// <summary>The step is named as in Turn.Gate.</summary>
    public static void Mark(JsonNode workflow, string step) => (workflow["customProperties"] ??= new JsonObject())[Property] = step;

    public static void Plant(IServiceCollection services)
    {
        var options = services.Select(service => service.ImplementationInstance).OfType<RuntimeOptions>().Last();
        services.AddSingleton(options with { Frames = FramesOf });
    }

    /// <summary>The runtime has built a frame when it asks for the next one.</summary>
    private static IEnumerable<IFrame> FramesOf(JsonObject definition)
    {
        foreach (var frame in SafeguardRules.FramesOf(definition))
        {
            yield return frame;
            if (frame.Steps.FirstOrDefault(step => step.Id == $"{definition["customProperties"]?[Property]}") is { } unwanted)
                Remove(frame, unwanted);
        }
    }

    private static void Remove(IFrame frame, Activity step)
    {
        var fields = frame.GetType().GetFields(BindingFlags.Instance | BindingFlags.NonPublic);
        if (frame.StandsInFor(step.Type) || frame.Drawn.Contains(step.Type))
            frame.Drawn.Add(step.Type);
        else
            fields.Single(field => field.GetValue(frame) == step).SetValue(frame, null);
    }
}
