using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions.Warnings;

/// <summary>Finds the paths for a failure on which the run can end as succeeded.</summary>
internal static class FailurePathWarnings
{
    /// <summary>Workflows ask whether something exists, and expect this answer.</summary>
    private const string NotFound = "404";

    public static IEnumerable<StepWarning> Of(WorkflowDrawing drawing) =>
        from step in drawing.Steps
        let ports = PathsOf(step).Where(path => path.Key != NotFound && MaySucceed([.. path], step)).Select(path => path.Key).ToList()
        where ports.Count > 0
        select new StepWarning(
            step.Id,
            $"If the step '{step.Name}' ends with {VerdictNotes.Either(ports)}, the run can still end as succeeded. "
                + "To report the failure, end that path with 'Fail run'.");

    private static ILookup<string, DrawnStep> PathsOf(DrawnStep step)
    {
        var connected = step.Next.Where(BadPorts.IsBad).Select(line => (line.Port, First: line.Target));
        var held =
            from child in step.Children
            let port = BadPorts.Holding(child)
            where port is not null
            select (Port: port, First: child);
        return connected.Concat(held).ToLookup(path => path.Port, path => path.First);
    }

    /// <summary>A way back to the failed step is a retry, and further failures have warnings of their own.</summary>
    private static bool MaySucceed(List<DrawnStep> first, DrawnStep failed)
    {
        var entered = failed.Containers.Append(failed).ToHashSet();
        var left = new HashSet<DrawnStep>();
        var leaving = new Queue<DrawnStep>();
        Enter(first);
        while (leaving.TryDequeue(out var step))
        {
            if (!left.Add(step))
                continue;

            var ways = step.Next.Where(line => !BadPorts.IsBad(line)).ToLookup(line => line.Port, line => line.Target);
            var isFork = step.Type == "Elsa.FlowFork";
            if (isFork)
                Enter([.. ways.SelectMany(way => way)]);
            else
                ways.ToList().ForEach(way => Enter([.. way]));

            var mayEndHere = ways.Count == 0 || (step.Type == "Elsa.FlowDecision" && ways.Count == 1);
            if (!mayEndHere)
                continue;
            if (step.Container is null || step.Type is "Elsa.Finish" or "Elsa.Complete")
                return true;
            leaving.Enqueue(step.Container);
        }

        return false;

        // Steps that start together end the run as failed if one of them does.
        void Enter(List<DrawnStep> steps)
        {
            if (!steps.Exists(step => steps.Count > 1 ? LeadsToFailure(step) : Fails(step)))
                steps.FindAll(entered.Add).ForEach(leaving.Enqueue);
        }
    }

    private static bool LeadsToFailure(DrawnStep first)
    {
        var seen = new HashSet<DrawnStep>();
        for (var step = first; step is not null && seen.Add(step); step = OnlySuccessorOf(step))
        {
            if (Fails(step))
                return true;
        }

        return false;
    }

    private static DrawnStep? OnlySuccessorOf(DrawnStep step) =>
        step.Next.Where(line => !BadPorts.IsBad(line)).ToList() is [var only] ? only.Target : null;

    /// <summary>A container with such a step in it gets the benefit of the doubt.</summary>
    private static bool Fails(DrawnStep step) => step.Tree.Any(inner => inner.Type is "Masterplan.FailRun" or "Elsa.Fault");
}
