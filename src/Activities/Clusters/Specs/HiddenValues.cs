using System.Text.RegularExpressions;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Specs;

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

    /// <summary>A value that is hidden, or a mark. Its characters begin after the key, if it has one.</summary>
    private sealed record Place(string Path, SpecNode? Key, SpecNode Value, string Text)
    {
        public int Start => Key?.End ?? Value.Start;

        public int End { get; } = SpecLayout.EndWithComments(Text, Key, Value);

        public string Written => Text[Start..End];

        public string Introduce(string value) => Key is null ? value : $": {value}";
    }

    /// <summary>A text without aliases, which could repeat a hidden value from any other place.</summary>
    private sealed class Document(string text, List<SpecNode> roots, int depth)
    {
        public List<Place> Places => field ??= [.. roots.SelectMany(root => PlacesIn(root, key: null, path: "", owner: "", Secrecy.None))];

        /// <summary>The same for two texts that differ only in their layout.</summary>
        public string Content => string.Join('\n', roots.Select(SpecLayout.OnOneLine));

        /// <summary>Null unless the text consists of mappings or lists.</summary>
        public static Document? Read(string text, int depth)
        {
            try
            {
                text = text.TrimStart(SpecText.ByteOrderMark);
                var roots = SpecParser.Documents(text, SpecLimits.OfStoredText).FindAll(root => !root.IsNull);
                if (roots.Exists(root => root.Kind == SpecNodeKind.Scalar))
                    return null;
                if (!roots.Exists(SpecLayout.HasRepetitions))
                    return new(text, roots, depth);

                text = string.Join("---\n", roots.Select(SpecLayout.Expanded));
                return new(text, SpecParser.Documents(text, SpecLimits.OfStoredText), depth);
            }
            catch (ConfigurationException)
            {
                return null;
            }
        }

        public string Replace(List<Place> places, Func<Place, string> replacement)
        {
            var (result, done) = (new StringBuilder(), 0);
            foreach (var place in places)
            {
                result.Append(text.AsSpan(done..place.Start)).Append(replacement(place));
                done = place.End;
            }

            return result.Append(text.AsSpan(done)).ToString();
        }

        /// <summary>An item's name or path survives a new order of its list.</summary>
        private static string IdentityOf(SpecNode item, int index) => (item.Field("name") ?? item.Field("path"))?.Text ?? $"{index}";

        private static string Below(string path, string step) => $"{path}/{Uri.EscapeDataString(step)}";

        private IEnumerable<Place> PlacesIn(SpecNode node, SpecNode? key, string path, string owner, Secrecy secrecy)
        {
            if (IsHidden(node, secrecy))
                return [new(path, key, node, text)];

            var names = node.Entries.Select(entry => entry.Key.Text);
            var inFields =
                from entry in node.Entries
                let name = SpecSpellings.OfField(entry.Key.Text)
                from place in PlacesIn(entry.Value, entry.Key, Below(path, name), name, Stricter(secrecy, SecrecyOf(owner, names, name)))
                select place;
            var inItems = node.Items.SelectMany((item, index) =>
                PlacesIn(item, key: null, Below(path, IdentityOf(item, index)), owner, secrecy));
            return inFields.Concat(inItems);
        }

        private bool IsHidden(SpecNode node, Secrecy secrecy)
        {
            var isEmpty = node.IsNull || node is { Text: "", Entries: [], Items: [] };
            if (secrecy == Secrecy.Whole)
                return !isEmpty;

            return node.Text == Mark || IsAddress(node.Text, secrecy) || Hide(node.Text, depth + 1) != node.Text;
        }
    }
}
