namespace Masterplan.Activities.Clusters.Specs;

/// <summary>JSON objects in a row, as jq prints them. YAML has neither such rows nor JSON's surrogate pairs.</summary>
internal static class JsonDocuments
{
    /// <summary>Each with its first line. Null if the text is not such JSON.</summary>
    public static List<(long Line, JsonNode Root)>? Read(string text)
    {
        if (!text.AsSpan().TrimStart().StartsWith('{'))
            return null;

        try
        {
            return Read(Encoding.UTF8.GetBytes(text));
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static List<(long Line, JsonNode Root)> Read(ReadOnlySpan<byte> json)
    {
        var documents = new List<(long, JsonNode)>();
        var reader = new Utf8JsonReader(json, new() { AllowMultipleValues = true });
        var (line, counted) = (1, 0);
        while (reader.Read())
        {
            var start = (int)reader.TokenStartIndex;
            line += json[counted..start].Count((byte)'\n');
            counted = start;
            reader.Skip();

            var document = json[start..(int)reader.BytesConsumed];
            if (JsonNode.Parse(document, null, new() { AllowDuplicateProperties = false }) is not { } root)
                continue;

            // Half a surrogate pair would throw wherever its string is first read.
            _ = root.ToJsonString();
            documents.Add((line, root));
        }

        return documents;
    }
}
