#pragma warning disable IDE0005 // The activities compile this file too, and lack the global using.
using System.Text.RegularExpressions;
#pragma warning restore IDE0005

namespace Masterplan.Runtime.Json;

/// <summary>${secret:NAME}, ${input:NAME}, ${variable:NAME} or ${output:STEP.OUTPUT}, with its place in a text.</summary>
internal sealed partial record ValueReference(string Text, int Start, string Source, string Name)
{
    /// <summary>An output needs its dot, because ${output:1} is a part of a shell's variable.</summary>
    public const string Pattern = @"\$\{(secret|input|variable|output(?=:[\w -]+\.)):(\w[\w .-]*)\}";

    public bool IsSecret => Source == "secret";

    public bool IsOutput => Source == "output";

    public bool IsAlone => Before.IsEmpty && After.IsEmpty;

    public bool IsInJsonString => EndsInString().IsMatch(Before);

    public int End => Start + ToString().Length;

    public ReadOnlySpan<char> Before => Text.AsSpan(0, Start);

    public ReadOnlySpan<char> After => Text.AsSpan(End);

    public static IEnumerable<ValueReference> In(string text) =>
        Syntax().Matches(text).Select(match => Of(text, match));

    /// <summary>Null unless the text is one reference and nothing else.</summary>
    public static ValueReference? Alone(string text) => In(text).FirstOrDefault(one => one.IsAlone);

    /// <summary>From left to right. A replacement is never searched again.</summary>
    public static string Replace(string text, Func<ValueReference, string> replace) =>
        Syntax().Replace(text, match => replace(Of(text, match)));

    /// <summary>No URL can have a reference as its host or port, so a word or a number stands for it.</summary>
    public static Uri Outline(string address)
    {
        if (Uri.TryCreate(address, UriKind.RelativeOrAbsolute, out var url))
            return url;

        var outline = Replace(address, one => one.Before.EndsWith(':') ? "0" : one.Source);
        return new(outline, UriKind.RelativeOrAbsolute);
    }

    public override string ToString() => $"${{{Source}:{Name}}}";

    private static ValueReference Of(string text, Match match) =>
        new(text, match.Index, match.Groups[1].Value, match.Groups[2].Value);

    [GeneratedRegex(Pattern)]
    private static partial Regex Syntax();

    [GeneratedRegex("""\A(?>(?:[^"]+|"(?>(?:[^"\\]+|\\.)*)")*)["]""")]
    private static partial Regex EndsInString();
}
