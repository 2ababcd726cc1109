using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Finds the places of hidden values in a YAML text, and replaces them.</summary>
internal static partial class HiddenValues
{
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
