using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Monitoring.Support;

/// <summary>Removes secrets from a text: those that are known, and whatever looks like one.</summary>
internal sealed class Redactor(IEnumerable<string> known)
{
    public const string Mark = "[redacted]";

    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.NonBacktracking;

    /// <summary>Without its last line, it extends over all characters that a key or its escaped line ends can have.</summary>
    private static readonly Regex PrivateKey = new(@"-----BEGIN [A-Z ]*PRIVATE KEY-----[a-z0-9+/=\s\\]*", Options);

    private static readonly Regex Named = new(
        """((?:password|passwd|secret|token|api[-_]?key|authorization|auth)\\?["']?(?:=|: ?)\\?["']?(?:Bearer |Basic )?)[^\s"',\\]+""",
        Options);

    private static readonly Regex Credentials = new(@"((?:Bearer|Basic) )[a-z0-9+/=._-]{16,}", Options);
    private static readonly Regex Login = new("""(://)[^/\s"]*@""", Options);
    private static readonly Regex Query = new("""([a-z]://[^\s"'?]*\?)([^\s"']+)""", Options);

    /// <summary>Kubernetes' clients add this query to their calls.</summary>
    private static readonly Regex Timeout = new("^timeout=[0-9ms]+$", Options);
    private static readonly Regex WebToken = new(@"eyJ[a-z0-9_-]+\.[a-z0-9_-]+\.[a-z0-9_-]*", Options);
    private static readonly Regex Encoded = new("[a-z0-9+/_-]{40,}={0,2}", Options);

    private readonly SecretMask _known = new(known, Mark);

    public string Clean(string text)
    {
        text = _known.Hide(text);
        text = PrivateKey.Replace(text, Mark);
        text = WebToken.Replace(text, Mark);
        text = Login.Replace(text, $"$1{Mark}@");
        text = Query.Replace(text, match => Timeout.IsMatch(match.Groups[2].Value) ? match.Value : match.Groups[1].Value + Mark);
        text = Credentials.Replace(text, $"$1{Mark}");
        text = Named.Replace(text, $"$1{Mark}");
        return Encoded.Replace(text, run => IsRandom(run.Value) ? Mark : run.Value);
    }

    /// <summary>Cleans the strings one by one, so that the document stays valid.</summary>
    public JsonNode? Clean(JsonNode? node) => node switch
    {
        JsonObject fields => new JsonObject(fields.Select(field => KeyValuePair.Create(field.Key, Clean(field.Value)))),
        JsonArray items => new JsonArray([.. items.Select(Clean)]),
        JsonValue value when value.GetValueKind() == JsonValueKind.String => Clean(value.ToString()),
        _ => node?.DeepClone(),
    };

    /// <summary>Paths, ids and hashes have few capitals, and keys in base64 have many.</summary>
    private static bool IsRandom(string run) => run.Count(char.IsAsciiLetterUpper) * 5 > run.Length && run.Any(char.IsAsciiLetterLower);
}
