using System.Text.RegularExpressions;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>
/// Hides what only admins may read: a chart's values, a file's content and a webhook's address.
/// Runs copy specs into inputs, variables and other texts, so these fields are found by their names, at any depth.
/// </summary>
internal static partial class HiddenValues
{
    public const string Mark = "(only admins read this)";

    /// <summary>An apply has its spec in JSON, inside the JSON of its parts. A deeper text is hidden whole.</summary>
    private const int DeepestText = 4;

    private const StringComparison AnyCase = StringComparison.OrdinalIgnoreCase;

    private enum Secrecy { None, Addresses, Whole }

    /// <summary>A quick test, without parsing.</summary>
    public static bool MayBeIn(string text)
    {
        var hasAddress = Has("://") && (Has("webhook") || (Has("url") && Has("body")));
        return hasAddress || (Has("charts") && Has("values")) || (Has("files") && Has("content"));

        bool Has(string word) => text.Contains(word, AnyCase);
    }

    /// <summary>Takes any text. In YAML or JSON, everything else stays as it was written.</summary>
    public static string Hide(string text) => Hide(text, depth: 0);

    /// <summary>Changes the node itself. Returns whether it had such a value.</summary>
    public static bool Hide(JsonNode? node) => Hide(node, owner: "", Secrecy.None);

    /// <summary>Gives a spec that was read with marks the values of the stored one. The binder refuses a mark that is left.</summary>
    public static string Restore(string sent, StoredSpec stored)
    {
        if (!sent.Contains(Mark, StringComparison.Ordinal) || stored.LastKnown is null)
            return sent;

        var own = stored.ToYaml();
        if (sent.ReplaceLineEndings().Trim() == Hide(own).ReplaceLineEndings().Trim())
            return own;
        if (Document.Read(sent, depth: 0) is not { } marked)
            return sent;

        // The resolved text spells names as the cluster has them.
        var sources = new[] { own, SpecWriter.Write(stored.LastKnown) }
            .SelectMany(text => Document.Read(text, depth: 0)?.Places ?? [])
            .DistinctBy(place => place.Path)
            .ToDictionary(place => place.Path);
        var marks = marked.Places.FindAll(place => place.Value.Text == Mark && sources.ContainsKey(place.Path));

        // The original lines fit unless their surroundings have another indentation or style now.
        var asWritten = marked.Replace(marks, mark => sources[mark.Path].Written);
        var onOneLine = marked.Replace(marks, mark => mark.Introduce(SpecLayout.OnOneLine(sources[mark.Path].Value)));
        return Document.Read(asWritten, depth: 0)?.Content == Document.Read(onOneLine, depth: 0)?.Content ? asWritten : onOneLine;
    }

    private static Secrecy SecrecyOf(string owner, IEnumerable<string> fields, string field)
    {
        if ((owner, field) is ("charts", "values") || ((owner, field) is ("files", "content") && Has("path")))
            return Secrecy.Whole;

        // These are the inputs of the step 'Notify webhook', and the fields of the event that starts it.
        var isOfNotice = field == "url" && Has("key") && Has("body");
        return field == "webhook" || isOfNotice ? Secrecy.Addresses : Secrecy.None;

        bool Has(string name) => fields.Any(one => SpecSpellings.AreSameField(one, name));
    }

    private static bool IsAddress(string text, Secrecy secrecy) => secrecy == Secrecy.Addresses && text.Contains("://", AnyCase);

    private static string Hide(string text, int depth)
    {
        if (!MayBeIn(text))
            return text;
        if (depth > DeepestText)
            return Mark;
        if (Document.Read(text, depth) is not { } document)
            return HiddenField().IsMatch(text) ? Mark : text;

        var places = document.Places.FindAll(place => place.Value.Text != Mark);
        return places.Count == 0 ? text : document.Replace(places, place => place.Introduce($"\"{Mark}\""));
    }

    private static bool Hide(JsonNode? node, string owner, Secrecy secrecy)
    {
        if (node is null || (secrecy == Secrecy.Whole && node.ToJsonString() is "{}" or "\"\""))
            return false;
        if (secrecy == Secrecy.Whole)
            return Replace(Mark);

        var hasChanged = false;
        if (node is JsonObject fields)
        {
            var names = fields.Select(field => field.Key).ToList();
            foreach (var name in names)
            {
                var field = SpecSpellings.OfField(name);
                hasChanged |= Hide(fields[name], field, Stricter(secrecy, SecrecyOf(owner, names, field)));
            }
        }
        else if (node is JsonArray items)
        {
            for (var index = 0; index < items.Count; index++)
                hasChanged |= Hide(items[index], owner, secrecy);
        }
        else if (node.GetValueKind() == JsonValueKind.String)
        {
            var text = node.ToString();
            var shown = IsAddress(text, secrecy) ? Mark : Hide(text);
            hasChanged = shown != text && Replace(shown);
        }

        return hasChanged;

        bool Replace(string shown)
        {
            node.ReplaceWith(shown);
            return true;
        }
    }

    private static Secrecy Stricter(Secrecy one, Secrecy other) => one > other ? one : other;

    /// <summary>For a text that cannot be parsed, such as a spec with a mistake or one that was cut off.</summary>
    [GeneratedRegex(
        """
        charts [\\"']* \s* : (\s|\#.*\n)* [\[-] (?s:.*) values [\\"']* \s* :
        | files [\\"']* \s* : (\s|\#.*\n)* [\[-] (?s:.*) content [\\"']* \s* :
        | webhook [\\"']* \s* [:=] [\s\\"']* https?://
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex HiddenField();
}
