namespace Masterplan.Operations.Setup;

/// <summary>Makes the commands in a message ready to paste. Messages say <c>`masterplan status`</c> or <c>Next: masterplan status</c>,
/// because they are stored and sent to other machines. Only the process that shows one knows how it was called.</summary>
internal abstract class Hints
{
    /// <summary>Null where the host is part of another program, which prints messages as they are.</summary>
    public static Hints? Current { get; set; }

    public static string Apply(string text) => Current?.Rewrite(text) ?? text;

    public static bool MayBeIn(string text) => text.Contains("masterplan ", StringComparison.Ordinal);

    public abstract string Rewrite(string text);
}
