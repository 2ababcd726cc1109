using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Definitions;

/// <summary>Finds the references to outputs that no run could give a value.</summary>
internal sealed partial class OutputReferences(WorkflowDrawing drawing, WorkflowGraph graph)
{
    private readonly ILookup<string, DrawnStep> _drawn = drawing.Steps.ToLookup(step => step.Id);

    public IEnumerable<(string ActivityId, string Reason)> Faults() =>
        from step in graph.OwnNodes
        where step.Activity.Type is not ("Elsa.RunJavaScript" or "Elsa.RunCSharp")
        from text in OutputPath.WrittenTexts(step)
        from match in NearReference().Matches(text).DistinctBy(match => match.Value)
        let reason = FaultOf(match, step)
        where reason is not null
        select (step.Activity.Id, reason);

    private string? FaultOf(Match match, ActivityNode reader)
    {
        if (ValueReference.Alone(match.Value) is { } reference)
        {
            var fault = FaultOf(OutputPath.Parse(reference.Name), reader);
            return fault is null ? null : $"{reference} has no value. {fault}";
        }

        // A shell's ${output:0:5} is no reference.
        var namesStep = OutputPath.Parse(match.Groups["name"].Value.Trim()).FindSteps(graph.Root).Count > 0;
        return namesStep ? $"'{match}' is misspelt. Write ${{output:STEP.OUTPUT}}, and add fields or items as in .Objects.0.kind." : null;
    }

    private string? FaultOf(OutputPath path, ActivityNode reader)
    {
        var steps = path.FindSteps(graph.Root);
        if (steps.Count > 1)
            return $"Several steps are called '{path.Step}'. Use one of their names: {Listed(steps.Select(NameOf))}.";
        if (steps is not [var source])
        {
            var known = graph.OwnNodes.Where(step => step.Descriptor.Outputs.Count > 0 && _drawn.Contains(step.Activity.Id))
                .Where(step => MayPrecede(step, reader));
            return $"The workflow has no step '{path.Step}'. Earlier steps with outputs: {Listed(known.Select(NameOf))}.";
        }

        if (path.FindOutput(source) is not { } output)
            return $"That step has no output '{path.Output}'. Its outputs: {Listed(source.Descriptor.Outputs.Select(one => one.Name))}.";
        if (path.Fields.Contains(""))
            return "A field's name is empty.";
        if (path.Fields.Length > 0 && (output.Type == typeof(string) || output.Type.IsPrimitive))
            return $"'{output.Name}' is a single value, which has no fields.";

        return MayPrecede(source, reader) ? null : $"The step '{path.Step}' does not run before this step.";
    }

    /// <summary>A step around the reader has begun, and may have set an output, as a loop does.</summary>
    private bool MayPrecede(ActivityNode source, ActivityNode reader)
    {
        var (toSource, toReader) = (WayTo(source), WayTo(reader));
        if (toSource.Zip(toReader).FirstOrDefault(pair => pair.First != pair.Second) is not ({ } first, { } second))
            return toSource.Count < toReader.Count;

        return first.Container!.Type is not ("Elsa.Flowchart" or "Elsa.Sequence") || Leads(first, second);
    }

    private static bool Leads(DrawnStep from, DrawnStep to)
    {
        var reached = new HashSet<DrawnStep>();
        var pending = new Queue<DrawnStep>([from]);
        while (!reached.Contains(to) && pending.TryDequeue(out var step))
        {
            foreach (var target in step.Next.Select(line => line.Target).Where(reached.Add))
                pending.Enqueue(target);
        }

        return reached.Contains(to);
    }

    /// <summary>From the root down to the step. It is empty for a step that no definition contains.</summary>
    private List<DrawnStep> WayTo(ActivityNode step) =>
        [.. _drawn[step.Activity.Id].Take(1).SelectMany(drawn => drawn.Containers.Reverse().Append(drawn))];

    private static string NameOf(ActivityNode step) => step.Activity.Name is { Length: > 0 } name ? name : step.Activity.Id;

    private static string Listed(IEnumerable<string> names) => string.Join(", ", names.DefaultIfEmpty("none"));

    [GeneratedRegex(@"\$\{\s*outputs?\s*[:.](?<name>[^}]*)\}", RegexOptions.IgnoreCase)]
    private static partial Regex NearReference();
}
