using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Setup;

/// <summary>Shows a proposed command ready to paste. Only the process that prints one knows how it was called.</summary>
internal abstract class Hints
{
    /// <summary>Null where the host is part of another program.</summary>
    public static Hints? Current { get; set; }

    public static string Line(Hint hint) => Current?.LineOf(hint) ?? hint.Line;

    public static string Line(params IReadOnlyList<string> arguments) => Line(new Hint(arguments));

    /// <summary>For the middle of a sentence.</summary>
    public static string Code(params IReadOnlyList<string> arguments) => $"`{Line(arguments)}`";

    public static string Show(HintedText text) => text.ToString(Line);

    public abstract string LineOf(Hint hint);
}
