using System.Text.Unicode;

namespace Masterplan.Server.Elsa.Requests;

/// <summary>
/// The parser accepts half of a surrogate pair, and bytes that are not UTF-8. They would throw wherever the string is first read.
/// </summary>
internal static class JsonBody
{
    /// <summary>Reads a body to its end, and checks its strings.</summary>
    /// <param name="request">Its body can be read again afterwards.</param>
    /// <param name="encoding">UTF-8 if unset.</param>
    public static async Task CheckAsync(HttpRequest request, Encoding? encoding = null)
    {
        var copy = new MemoryStream();
        await request.Body.CopyToAsync(copy, request.HttpContext.RequestAborted);
        copy.Position = 0;
        request.Body = copy;
        var bytes = copy.GetBuffer().AsMemory(0, (int)copy.Length);
        Check(encoding is null or UTF8Encoding ? bytes.Span : Encoding.UTF8.GetBytes(encoding.GetString(bytes.Span)));
    }

    /// <summary>Leaves faults of syntax to the parser.</summary>
    public static void Check(ReadOnlySpan<byte> json)
    {
        if (json.StartsWith(Encoding.UTF8.Preamble))
            json = json[Encoding.UTF8.Preamble.Length..];
        if (FirstBrokenString(json) is not { } start)
            return;
        var before = json[..start];
        var (line, column) = (before.Count((byte)'\n') + 1, start - before.LastIndexOf((byte)'\n'));
        throw new RequestRefusedException(RequestRefusedException.General,
            $"The JSON string at line {line}, byte {column} is not valid Unicode. "
                + @"Send UTF-8, and write escapes from \ud800 to \udfff only in pairs.");
    }

    private static int? FirstBrokenString(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
        try
        {
            while (reader.Read())
                if (reader.ValueIsEscaped || !Utf8.IsValid(reader.ValueSpan))
                    _ = reader.GetString();
            return null;
        }
        catch (InvalidOperationException)
        {
            return (int)reader.TokenStartIndex;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
