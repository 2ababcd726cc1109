using Masterplan.Activities.Clusters.Specs;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Aiming;

/// <summary>A situation in which some workflows have real work.</summary>
internal sealed record Exercise(string Name, IReadOnlyList<string> Workflows, Func<Trial, Task> StartAsync)
{
    public int Masters { get; init; } = 1;

    /// <summary>Its situation gives known steps another outcome, so the sweep plays their pairs again.</summary>
    public bool RepeatsPairs { get; init; }

    public Func<ClusterSpec, ClusterSpec> Adjust { get; init; } = spec => spec;

    /// <summary>It runs before each trial, and no hazard meets it.</summary>
    public Func<Trial, Task> PrepareAsync { get; init; } = _ => Task.CompletedTask;

    /// <summary>Each gets a trial, between the undisturbed one and that with crashes.</summary>
    public IReadOnlyList<Hazard> Hazards { get; init; } = [];

    /// <summary>A clause about what a run has left undone, or null.</summary>
    public Func<Trial, string?> Missed { get; init; } = _ => null;

    /// <summary>False if it builds its own.</summary>
    public bool NeedsCluster { get; init; } = true;

    /// <summary>False if each trial needs a new cluster.</summary>
    public bool IsRepeatable { get; init; } = true;

    /// <summary>Its changes can only be undone with a backup from just before them.</summary>
    public bool NeedsBackup { get; init; }

    /// <summary>Its run is meant to suspend, so that the operator has to correct the request.</summary>
    public bool Suspends { get; init; }

    /// <summary>It is played only if no parent has run its workflow.</summary>
    public bool IsLastResort { get; init; }
}

/// <summary>A fault that meets one run of an exercise. It is set up before the run starts.</summary>
internal sealed record Hazard(Func<Trial, Task> SetUpAsync)
{
    public static Hazard None { get; } = Of(_ => { }) with { IsBenign = true };

    /// <summary>The run must reach its goal without a person's help.</summary>
    public bool IsBenign { get; init; }

    /// <summary>It runs when the runs have ended or need help.</summary>
    public Func<Trial, Task> EndAsync { get; init; } = _ => Task.CompletedTask;

    /// <summary>Whether it needs a further trial.</summary>
    public Func<bool> Repeats { get; init; } = () => false;

    public static Hazard Of(Action<Trial> setUp) => new(trial =>
    {
        setUp(trial);
        return Task.CompletedTask;
    });
}

/// <summary>What the undisturbed trial of an exercise has shown.</summary>
internal sealed class Course
{
    /// <summary>How often it added a machine, or made a <see cref="NodeChange"/> that disrupts one.</summary>
    public int Changes { get; set; }
}
