using System.Buffers;
using System.Text.Encodings.Web;

namespace Masterplan.Runtime.Definitions;

public static class DefinitionContent
{
    /// <summary>Throws <see cref="DefinitionException"/> if the text is no JSON object. The source is for the message.</summary>
    public static JsonObject Parse(string json, string source) => DefinitionReader.Parse(json, source);

    /// <summary>
    /// The same for all versions with the same content, whatever the order of their members. Fingerprints are stored, so their
    /// calculation must never change.
    /// </summary>
    public static string Fingerprint(string json)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var document = JsonDocument.Parse(json, new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip }))
        using (var writer = new Utf8JsonWriter(buffer, new() { Encoder = JavaScriptEncoder.Default }))
            Write(writer, document.RootElement, DefinitionDocuments.VersionMembers);
        return Convert.ToHexStringLower(SHA256.HashData(buffer.WrittenSpan), 0, 8);
    }

    private static void Write(Utf8JsonWriter writer, JsonElement element, string[] ignored)
    {
        if (element.ValueKind == JsonValueKind.Object)
        {
            var names = new List<string>();
            foreach (var member in element.EnumerateObject())
                names.Add(member.Name);
            names.Sort(StringComparer.Ordinal);
            writer.WriteStartObject();
            foreach (var name in names.Where(name => !ignored.Contains(name)))
            {
                writer.WritePropertyName(name);
                Write(writer, element.GetProperty(name), []);
            }

            writer.WriteEndObject();
        }
        else if (element.ValueKind == JsonValueKind.Array)
        {
            writer.WriteStartArray();
            foreach (var item in element.EnumerateArray())
                Write(writer, item, []);
            writer.WriteEndArray();
        }
        else
            element.WriteTo(writer);
    }
}
