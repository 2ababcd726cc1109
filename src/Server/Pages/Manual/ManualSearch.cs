using System.Text.RegularExpressions;

namespace Masterplan.Server.Pages.Manual;

/// <summary>Ranks pages with BM25F: a word counts most in a title or among the keywords, then in a heading, then in the text.</summary>
internal sealed partial class ManualSearch
{
    public const int LongestQuery = 200;

    private const int MostResults = 20;
    private const int ExcerptLength = 220;
    private const double TitleWeight = 8;
    private const double HeadingWeight = 3;

    /// <summary>BM25's k1 and b.</summary>
    private const double Saturation = 6, LengthEffect = 0.75;

    /// <summary>Questions are full of these words. Many are rare in a manual, so they would outweigh the topic.</summary>
    private static readonly HashSet<string> Fillers =
    [
        .. "a an the this that these those some any and but or so if as at by about for from in into of on to with using".Split(' '),
        .. "i me my we us our you your it its they them their there someone somebody something anyone anything please".Split(' '),
        .. "am is are was were be been do does did have has had can could should would will want need".Split(' '),
        .. "how what when where which why s t".Split(' '),
    ];

    private static readonly string[] Endings = "ability ations ation ating able ated ates ate ing ers ies ied er ed es ly e s y".Split(' ');

    private readonly List<Entry> _entries;

    public ManualSearch(IEnumerable<ManualPage> pages, ManualPage contents, ILookup<string, string> keywords)
    {
        var lines = contents.Groups.SelectMany(group => group.Links).ToLookup(link => link.Path, link => link.Line);
        var texts = pages.Select(page => (Page: page, Words: WordsOf(string.Join(' ', page.Sections.Select(one => one.Text))))).ToList();
        var usualLength = texts.Average(text => text.Words.Count);
        _entries = texts.ConvertAll(text =>
        {
            var weights = new Dictionary<string, double>(StringComparer.Ordinal);
            Add(text.Words, 1 / (1 - LengthEffect + (LengthEffect * text.Words.Count / usualLength)));
            Add(text.Page.Sections.Skip(1).SelectMany(section => WordsOf(section.Heading)).Distinct(), HeadingWeight);
            Add(lines[text.Page.Path].Append(text.Page.Title).SelectMany(WordsOf).Distinct(), TitleWeight);
            Add(keywords[text.Page.Path].SelectMany(WordsOf).Distinct(), TitleWeight);
            return new Entry(text.Page, weights);

            void Add(IEnumerable<string> words, double weight)
            {
                foreach (var word in words)
                    weights[word] = weights.GetValueOrDefault(word) + weight;
            }
        });
    }

    /// <summary>The query is only text: it has no operators.</summary>
    public IReadOnlyList<SearchHit> Find(string query)
    {
        var words = WordsOf(query).Distinct().ToDictionary(word => word, RarityOf);
        return
        [
            .. _entries
                .Select(entry => (entry.Page, Score: words.Sum(word => word.Value * Saturated(entry.Weights.GetValueOrDefault(word.Key)))))
                .Where(found => found.Score > 0)
                .OrderByDescending(found => found.Score)
                .Take(MostResults)
                .Select(found => HitOf(found.Page, words)),
        ];
    }

    private static double Saturated(double weight) => weight / (weight + Saturation);

    private static List<string> WordsOf(string text) =>
        [.. Word().Matches(text).Select(word => word.Value.ToLowerInvariant()).Where(word => !Fillers.Contains(word)).Select(Stem)];

    /// <summary>Crude, but the same for the query and the text: "rotate", "rotating" and "rotation" all become "rot".</summary>
    private static string Stem(string word)
    {
        var ending = Array.Find(Endings, Fits);
        var stem = word[..^(ending?.Length ?? 0)];
        return stem is [.., _, _, var last, var same] && last == same ? stem[..^1] : stem;

        bool Fits(string one) => word.EndsWith(one, StringComparison.Ordinal) && word.Length - one.Length >= (one == "s" ? 2 : 3);
    }

    private static SearchHit HitOf(ManualPage page, Dictionary<string, double> words)
    {
        var best = page.Sections.MaxBy(section =>
        {
            var (heading, text) = (WordsOf(section.Heading), WordsOf(section.Text));
            return words.Sum(word => word.Value * Saturated((heading.Count(word.Key.Equals) * TitleWeight) + text.Count(word.Key.Equals)));
        })!;
        var isTop = best == page.Sections[0];
        return new(page.Title, isTop ? null : best.Heading, isTop ? page.Path : $"{page.Path}#{best.Anchor}", ExcerptOf(best.Text, words));
    }

    /// <summary>Begins with the sentence that has the rarest word of the query.</summary>
    private static string ExcerptOf(string text, Dictionary<string, double> words)
    {
        var found = Word().Matches(text).MaxBy(word => words.GetValueOrDefault(Stem(word.Value.ToLowerInvariant())))?.Index ?? 0;
        var sentence = text[..found].LastIndexOf(". ", StringComparison.Ordinal) is var end and >= 0 ? end + 2 : 0;
        var start = found - sentence < ExcerptLength / 2 ? sentence : found;
        if (text.Length - start <= ExcerptLength)
            return text[start..];

        var excerpt = text.Substring(start, ExcerptLength);
        return $"{excerpt[..Math.Max(excerpt.LastIndexOf(' '), 1)]} …";
    }

    [GeneratedRegex(@"[\p{L}\p{N}]+")]
    private static partial Regex Word();

    private double RarityOf(string word)
    {
        var pages = _entries.Count(entry => entry.Weights.ContainsKey(word));
        return Math.Log(1 + ((_entries.Count - pages + 0.5) / (pages + 0.5)));
    }

    private sealed record Entry(ManualPage Page, Dictionary<string, double> Weights);
}

internal sealed record SearchHit(string Title, string? Heading, string Path, string Excerpt);
