using Masterplan.Server.Pages.Parts;

namespace Masterplan.Server.Pages.Runs;

public enum StepKind
{
    Work,
    Decision,

    /// <summary>No step of the workflow, but one row for steps that run side by side.</summary>
    Parallel,
}

/// <summary>One step of a workflow with all its executions. The key is the same in every rendering of the run.</summary>
public sealed record PictureStep(string Key, string Name, Status Status)
{
    /// <summary>Fewer branches are easier to read as lines.</summary>
    private const int FewestParallel = 3;

    /// <summary>For the steps before which a run failed or was cancelled.</summary>
    public static Status NotRun { get; } = Status.Idle("not run");

    public StepKind Kind { get; init; }

    public Rail Rail { get; init; } = Rail.Alone;

    /// <summary>For a step that runs more than once, such as "2 of 3".</summary>
    public string? Count { get; init; }

    public TimeSpan? Took { get; init; }

    /// <summary>The steps of its body, or of the workflow that it starts.</summary>
    public IReadOnlyList<PictureStep> Inner { get; init; } = [];

    public bool IsLeftOut => Status.Tone == Tone.Idle && Took is null;

    /// <summary>The inner steps that are shown while this one is closed.</summary>
    public IEnumerable<PictureStep> Outline => Inner
        .SelectMany(step => step.Kind == StepKind.Parallel ? step.Inner : [step])
        .Where(step => !step.IsLeftOut)
        .Where(step => step.Kind != StepKind.Decision || step.Status.Tone == Tone.Bad);

    /// <summary>Puts the branches of a wide fork into one row, and lays the rails. <c>next</c> has each step's successors.</summary>
    public static IReadOnlyList<PictureStep> Arrange(IReadOnlyList<PictureStep> steps, IReadOnlyList<IReadOnlyList<int>> next)
    {
        var before = next.SelectMany((successors, step) => successors.Select(successor => (step, successor)))
            .ToLookup(link => link.successor, link => link.step);
        var rows = Enumerable.Range(0, steps.Count)
            .GroupBy(step => MayShareARow(step) ? $"{string.Join(',', before[step])}>{string.Join(',', next[step])}" : $"{step}")
            .SelectMany(alike => alike.Chunk(alike.Count() >= FewestParallel ? steps.Count : 1))
            .OrderBy(row => row[0])
            .ToList();
        var rowOf = rows.SelectMany((row, index) => row.Select(step => (step, index))).ToDictionary();
        var rails = Rail.Lay([.. rows.Select(row => next[row[0]].Select(step => rowOf[step]).Distinct().Order().ToList())]);
        return [.. rows.Zip(rails, (row, rail) => Join([.. row.Select(step => steps[step])]) with { Rail = rail })];

        // The successors of a decision are alternatives, and steps without any connection may be too.
        bool MayShareARow(int step) => steps[step].Inner.Count == 0
            && (before[step].Any() || next[step].Count > 0)
            && before[step].All(earlier => steps[earlier].Kind != StepKind.Decision);
    }

    private static PictureStep Join(IReadOnlyList<PictureStep> steps)
    {
        if (steps is [var only])
            return only;
        var tones = steps.Select(step => step.Status.Tone).ToList();
        var isBegun = tones.Contains(Tone.Good) && tones.Contains(Tone.Pending) && tones.Min() == Tone.Good;
        var status = isBegun ? Status.Busy("running") : steps.MinBy(step => step.Status.Tone)!.Status;
        return new($"{steps[0].Key}-parallel", $"{steps.Count} steps in parallel", status)
        {
            Kind = StepKind.Parallel,
            Took = steps.Max(step => step.Took),
            Inner = steps,
        };
    }
}
