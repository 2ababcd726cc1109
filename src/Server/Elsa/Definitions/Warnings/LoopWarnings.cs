using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;

namespace Masterplan.Server.Elsa.Definitions.Warnings;

/// <summary>Finds the loops that retry, poll or spin without a pause.</summary>
internal static class LoopWarnings
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(500);

    private static readonly string[] Waits =
    [
        "Elsa.Timer", "Elsa.Cron", "Elsa.Event", "Elsa.HttpEndpoint", "Elsa.RunTask",
        "Masterplan.WaitForApproval", "Masterplan.LetSoak",
    ];

    private static readonly string[] Requests =
    [
        "Elsa.SendHttpRequest", "Elsa.FlowSendHttpRequest", "Elsa.DispatchWorkflow", "Elsa.PublishEvent",
        "Masterplan.Notify", "Masterplan.CheckHealth",
    ];

    public static IEnumerable<StepWarning> Of(WorkflowDrawing drawing)
    {
        var circling = Circling(drawing.Steps);
        foreach (var first in drawing.Steps.Where(circling.Contains))
        {
            var loop = Reached(first, circling, backwards: false);
            loop.IntersectWith(Reached(first, circling, backwards: true));
            circling.ExceptWith(loop);
            if (WarningOf([.. drawing.Steps.Where(loop.Contains)]) is { } warning)
                yield return warning;
        }

        foreach (var loop in drawing.Steps.Where(step => step.Type == "Elsa.While" && !Pauses(step)))
        {
            if (loop.Tree.FirstOrDefault(Sends) is { } sender)
                yield return Floods(sender);
        }
    }

    private static StepWarning? WarningOf(List<DrawnStep> loop)
    {
        var lines = loop.SelectMany(step => step.Next).ToList();
        var inside = loop.ToHashSet();
        if (lines.Find(line => BadPorts.IsBad(line) && IsPrompt(line) && inside.Contains(line.Target)) is { } retry)
        {
            return new(
                retry.Source.Id,
                $"After '{retry.Port}', the step '{retry.Source.Name}' runs again without a pause. "
                    + "Put a 'Delay' into the loop, and limit its rounds.");
        }

        if (loop.SelectMany(step => step.Tree).FirstOrDefault(Sends) is { } sender)
            return Floods(sender);

        var isEndless = lines.Count > 0 && lines.TrueForAll(line => line.Port == StepVerdict.Done && inside.Contains(line.Target));
        var mayBeLeft = loop.Exists(step => step.Children.Count > 0 || step.Type == "Elsa.RunJavaScript");
        return isEndless && !mayBeLeft ? new(loop[0].Id, $"The loop with the step '{loop[0].Name}' has no pause and no way out.") : null;
    }

    private static StepWarning Floods(DrawnStep sender) =>
        new(sender.Id, $"A loop repeats the step '{sender.Name}' without a pause. If it retries or polls, put a 'Delay' into it.");

    /// <summary>Leaves out the steps that lie before all loops, so that a drawing without loops is read once.</summary>
    private static HashSet<DrawnStep> Circling(IReadOnlyList<DrawnStep> steps)
    {
        var inbound = steps.ToDictionary(step => step, step => step.Previous.Count(IsPrompt));
        var outside = new Queue<DrawnStep>(steps.Where(step => inbound[step] == 0));
        while (outside.TryDequeue(out var step))
        {
            foreach (var line in step.Next.Where(IsPrompt))
            {
                if (--inbound[line.Target] == 0)
                    outside.Enqueue(line.Target);
            }
        }

        return [.. steps.Where(step => inbound[step] > 0)];
    }

    /// <summary>Contains the first step only if a way leads back to it.</summary>
    private static HashSet<DrawnStep> Reached(DrawnStep first, HashSet<DrawnStep> within, bool backwards)
    {
        var reached = new HashSet<DrawnStep>();
        var left = new Queue<DrawnStep>([first]);
        while (left.TryDequeue(out var step))
        {
            var lines = (backwards ? step.Previous : step.Next).Where(IsPrompt);
            var ends = lines.Select(line => backwards ? line.Source : line.Target);
            foreach (var next in ends.Where(within.Contains).Where(reached.Add))
                left.Enqueue(next);
        }

        return reached;
    }

    private static bool IsPrompt(DrawnLine line) => !BadPorts.IsLate(line) && !Pauses(line.Source);

    private static bool Pauses(DrawnStep step) => step.Tree.Any(inner => Waits.Contains(inner.Type) || IsDelay(inner));

    private static bool IsDelay(DrawnStep step)
    {
        if (step.Type != "Elsa.Delay")
            return false;

        // A computed duration may be long enough.
        var written = DefinitionNodes.Literal(step.Node["timeSpan"]);
        return written is null || (written != "0" && !(DurationText.Parse(written) < ShortestPause));
    }

    private static bool Sends(DrawnStep step) =>
        Requests.Contains(step.Type) || (ClusterSteps.TypeOf(step.Node) is { } type && RunbookChecks.Covers(type));
}
