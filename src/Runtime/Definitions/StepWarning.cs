namespace Masterplan.Runtime.Definitions;

/// <summary>What is probably a mistake in a step, but does not prevent publishing.</summary>
public sealed record StepWarning(string StepId, string Text);

public static class StepWarnings
{
    public static List<string> Texts(this IEnumerable<StepWarning> warnings) => [.. warnings.Select(warning => warning.Text)];
}
