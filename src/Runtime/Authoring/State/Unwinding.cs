namespace Masterplan.Runtime.Authoring.State;

/// <summary>The work that cancelled steps have left, besides their clean-ups. Every run that may owe a clean-up has this part.</summary>
internal sealed record Unwinding
{
    public const string PartKey = "u";

    /// <summary>How the run ends once its clean-ups are done.</summary>
    public FinishReason Ending { get; init; }

    public bool SkipsCleanUps { get; init; }

    /// <summary>Cancelled child runs that have not ended yet.</summary>
    public IReadOnlyList<string> Children { get; init; } = [];

    /// <summary>Inner bodies come first.</summary>
    public IReadOnlyList<AbandonedBody> Bodies { get; init; } = [];
}

/// <summary>An execution whose body has ended early. The programs of its steps are stopped first, and its reservations end last.</summary>
internal sealed record AbandonedBody(string Id, string NodeId, IReadOnlyList<string> Steps);

internal enum CleanUpPhase
{
    None,
    Owed,
    Running,
}
