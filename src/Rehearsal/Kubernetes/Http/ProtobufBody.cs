using System.Globalization;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Http;

/// <summary>Turns a protobuf request into the JSON that its client would have sent. Clients accept JSON as the answer.</summary>
internal static class ProtobufBody
{
    private static readonly Dictionary<string, Dictionary<long, Member>> Messages = ReadTable();

    private static ReadOnlySpan<byte> Magic => "k8s\0"u8;

    public static JsonObject Read(byte[] body)
    {
        if (!body.AsSpan().StartsWith(Magic))
            throw ApiException.BadRequest("provided data does not appear to be a protobuf message");

        try
        {
            var envelope = new ProtobufWire(0, 0, body[Magic.Length..]);
            var (version, kind) = (envelope[1][1].Text, envelope[1][2].Text);
            if (!Messages.ContainsKey(kind))
                throw new ApiException(415, "UnsupportedMediaType", $"a rehearsal reads the kind '{kind}' only as JSON or YAML");

            return Fill(new() { ["apiVersion"] = version, ["kind"] = kind }, kind, envelope[2]);
        }
        catch (Exception exception) when (exception is FormatException or EndOfStreamException or ArgumentException or JsonException)
        {
            throw ApiException.BadRequest($"the protobuf message is damaged: {exception.Message}");
        }
    }

    private static JsonObject Fill(JsonObject target, string message, ProtobufWire wire)
    {
        foreach (var field in wire.Fields())
        {
            if (!Messages[message].TryGetValue(field.Number, out var member))
                continue;

            var (name, type, mark) = member;
            if (name.Length == 0)
                Fill(target, type, field);
            else if (mark == "[]")
                (target[name] ??= new JsonArray()).AsArray().Add(Value(type, field));
            else if (mark == "{}")
                (target[name] ??= new JsonObject())[field[1].Text] = Value(type, field[2]);
            else if (mark == "!" || Messages.ContainsKey(type) || field.Varint != 0 || field.Bytes.Length > 0)
                target[name] = Value(type, field);
        }

        return target;
    }

    private static JsonNode? Value(string type, ProtobufWire field) => type switch
    {
        "text" => field.Text,
        "texts" => Json.Texts(field.Fields().Select(item => item.Text)),
        "flag" => field.Varint != 0,
        // A parsed number converts to every numeric type, like those of other requests.
        "number" => JsonNode.Parse(field.Varint.ToString(CultureInfo.InvariantCulture)),
        "bytes" => Convert.ToBase64String(field.Bytes),
        "time" => $"{DateTimeOffset.FromUnixTimeSeconds(field[1].Varint):s}Z",
        "quantity" => field[1].Text,
        "port" => field[1].Varint == 0 ? Value("number", field[2]) : field[3].Text,
        "json" => Json.ParseFully(field[1].Bytes),
        _ => Fill([], type, field),
    };

    private static Dictionary<string, Dictionary<long, Member>> ReadTable()
    {
        using var table = new StreamReader(typeof(ProtobufBody).Assembly.GetManifestResourceStream("protobuf-fields.txt")!);
        return table.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => !line.StartsWith('#'))
            .Select(line => line.Split(' '))
            .ToDictionary(words => words[0], words => words[1..].Select(ReadMember).ToDictionary());
    }

    private static (long Number, Member Member) ReadMember(string word)
    {
        var parts = word.Split(':');
        var type = parts[2].TrimEnd('[', ']', '{', '}', '!');
        return (long.Parse(parts[0], CultureInfo.InvariantCulture), new(parts[1], type, parts[2][type.Length..]));
    }

    private sealed record Member(string Name, string Type, string Mark);
}
