using System.Text.RegularExpressions;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>A user's file is UTF-8, unless its byte order mark says UTF-16 or UTF-32.</summary>
internal static partial class UserText
{
    /// <summary>The reader puts it in the place of each byte that it cannot decode.</summary>
    public const char Undecodable = '\uFFFD';

    public static string Read(byte[] content)
    {
        using var reader = new StreamReader(new MemoryStream(content));
        return reader.ReadToEnd();
    }

    public static string Refusal(long line) => $"A value at line {line} has a byte that is not UTF-8. Save the file as UTF-8.";

    /// <summary>Null unless a value that was read from the text has an undecodable byte. In a comment, such a byte does no harm.</summary>
    public static string? FaultOf(JsonNode? values, string text)
    {
        if (!text.Contains(Undecodable) || !HasUndecodable(values))
            return null;

        var beforeComment = BeforeComment().Match(text);
        var position = beforeComment.Success ? beforeComment.Index : text.IndexOf(Undecodable);
        return Refusal(line: text[..position].ReplaceLineEndings("\n").Count('\n') + 1);
    }

    private static bool HasUndecodable(JsonNode? node) => node switch
    {
        JsonObject fields => fields.Any(field => field.Key.Contains(Undecodable) || HasUndecodable(field.Value)),
        JsonArray items => items.Any(HasUndecodable),
        _ => $"{node}".Contains(Undecodable),
    };

    [GeneratedRegex(@"(?<![^\r\n])[^#\r\n]*\uFFFD")]
    private static partial Regex BeforeComment();
}
