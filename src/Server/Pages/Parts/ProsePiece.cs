using System.Text.RegularExpressions;

namespace Masterplan.Server.Pages.Parts;

internal sealed partial record ProsePiece(string Text, bool IsCode = false, DateTimeOffset? At = null)
{
    /// <summary>A split puts the matches between the other pieces, so they have the odd indexes.</summary>
    public static IEnumerable<ProsePiece> Split(string text) =>
        CommandOrTime().Split(text).Select((piece, index) => index % 2 == 0 ? new ProsePiece(piece) : Read(piece));

    private static ProsePiece Read(string match)
    {
        if (match.StartsWith('`'))
            return new(match.Trim('`'), IsCode: true);
        var time = match.Replace(" UTC", "Z", StringComparison.Ordinal);
        return DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var at) ? new(match, At: at) : new(match);
    }

    [GeneratedRegex(@"(`[^`\n]+`|\d{4}-\d\d-\d\d \d\d:\d\d(?::\d\d)?(?: UTC|Z))")]
    private static partial Regex CommandOrTime();
}
