using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.State;

namespace Masterplan.Rehearsal.Formats;

/// <summary>Converts the journal of the simulated cloud. The original stays beside it.</summary>
internal static class Format0Cloud
{
    public static void Convert(string journal)
    {
        if (!File.Exists(journal))
            return;
        List<JsonNode> lines;
        using (var file = new LineFile(journal))
            lines = [.. file.Lines.Select((line, index) => Parse(line.Span, journal, index))];
        var converted = lines.ConvertAll(Converted);
        if (lines.Zip(converted, JsonNode.DeepEquals).All(isSame => isSame))
            return;
        File.Copy(journal, $"{journal}.format0", overwrite: true);
        LineFile.Write(journal, converted.Select(line => JsonSerializer.SerializeToUtf8Bytes(line)));
    }

    private static JsonArray Parse(ReadOnlySpan<byte> line, string journal, int index)
    {
        try
        {
            return JsonNode.Parse(line) as JsonArray ?? throw new JsonException("It is not a list.");
        }
        catch (JsonException exception)
        {
            throw CloudState.Unreadable(journal, index, exception);
        }
    }

    private static JsonNode Converted(JsonNode line)
    {
        var entries = line.DeepClone();
        foreach (var entry in entries.AsArray())
            if (entry!["value"] is JsonObject record)
                Convert((string)entry["table"]!, record);
        return entries;
    }

    private static void Convert(string table, JsonObject record)
    {
        switch (table)
        {
            case "instance" or "template" or "elastic-ip":
                record.TryAdd("zone", Zones.Any);
                break;
            case "security-group":
                foreach (var rule in record["rules"]!.AsArray())
                    ConvertRule(rule!.AsObject());
                break;
            case "operation":
                ConvertOperation(record);
                break;
        }
    }

    private static void ConvertRule(JsonObject rule)
    {
        if (rule.Remove("icmpType", out var type))
            rule["icmp"] = new JsonObject { ["type"] = type, ["code"] = rule["icmpCode"]?.DeepClone() ?? 0 };
    }

    private static void ConvertOperation(JsonObject operation)
    {
        if (operation.Remove("isDoomed", out var willFail))
            operation["willFail"] = willFail;
        if ((string?)operation["command"] == "update-elastic-ip")
            operation["arguments"]?.AsObject().TryAdd("zone", Zones.Any);
    }
}
