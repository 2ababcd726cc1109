using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;

namespace Masterplan.Server.Pages.Manual;

/// <summary>Ranks pages with SQLite's FTS5. A word counts most in a title or among the keywords, then in a heading.</summary>
internal sealed partial class ManualSearch : IDisposable
{
    public const int LongestQuery = 200;

    private const int MostCompletions = 20;

    private const string Tables = """
        CREATE VIRTUAL TABLE pages USING fts5(title, keywords, headings, text, tokenize = porter);
        CREATE VIRTUAL TABLE sections USING fts5(page UNINDEXED, heading, text, tokenize = porter);
        """;

    private const string BestPages = "SELECT rowid, title FROM pages WHERE pages MATCH ?1 ORDER BY bm25(pages, 8, 8, 3, 0.15) LIMIT 20";

    private const string BestSection = """
        SELECT rowid, snippet(sections, 2, '', '', ' … ', 36) FROM sections
        WHERE sections MATCH ?1 AND page = ?2 ORDER BY bm25(sections, 0, 8, 1) LIMIT 1
        """;

    /// <summary>Questions are full of these words. Many are rare in a manual, so they would outweigh the topic.</summary>
    private static readonly HashSet<string> Fillers =
    [
        .. "a an the this that these those some any and but or so if as at by about for from in into of on to with using".Split(' '),
        .. "i me my we us our you your it its they them their there someone somebody something anyone anything please".Split(' '),
        .. "am is are was were be been do does did have has had can could should would will want need".Split(' '),
        .. "how what when where which why now s t".Split(' '),
    ];

    private readonly SqliteConnection _index = new("Data Source=:memory:");
    private readonly Lock _lock = new();
    private readonly List<ManualPage> _pages;
    private readonly List<ManualSection> _sections = [];
    private readonly HashSet<string> _words = [];

    public ManualSearch(IEnumerable<ManualPage> pages, ManualPage contents, ILookup<string, string> keywords)
    {
        var lines = contents.Groups.SelectMany(group => group.Links).ToLookup(link => link.Path, link => link.Line);
        _pages = [.. pages];
        _index.Open();
        Query(Tables);
        foreach (var (number, page) in _pages.Index())
            Add(number, page, string.Join(' ', lines[page.Path].Append(page.Title)), string.Join(' ', keywords[page.Path]));
    }

    /// <summary>The query is only text: it has no operators.</summary>
    public IReadOnlyList<SearchHit> Find(string query)
    {
        var match = string.Join(" OR ", WordsOf(query).SelectMany(Completed).Distinct().Select(word => $"\"{word}\""));
        if (match.Length == 0)
            return [];

        lock (_lock)
            return Query(BestPages, match).ConvertAll(found => HitOf(found.Row, match));
    }

    public void Dispose() => _index.Dispose();

    private static IEnumerable<string> WordsOf(string text) =>
        Word().Matches(text).Select(word => word.Value.ToLowerInvariant()).Where(word => !Fillers.Contains(word)).Distinct();

    [GeneratedRegex(@"[\p{L}\p{N}]+")]
    private static partial Regex Word();

    /// <summary>FTS5 would compare a prefix with stems, and "certifica" begins no stem.</summary>
    private IEnumerable<string> Completed(string word)
    {
        if (_words.Contains(word))
            return [word];

        var longer = _words.Where(known => known.StartsWith(word, StringComparison.Ordinal)).OrderBy(known => known.Length);
        return longer.Take(MostCompletions).Prepend(word);
    }

    private void Add(int number, ManualPage page, string title, string keywords)
    {
        var headings = string.Join(' ', page.Sections.Skip(1).Select(section => section.Heading));
        var text = string.Join(' ', page.Sections.Select(section => section.Text));
        _words.UnionWith(WordsOf($"{title} {keywords} {headings} {text}"));
        Query("INSERT INTO pages (rowid, title, keywords, headings, text) VALUES (?1, ?2, ?3, ?4, ?5)",
            number, Once(title), Once(keywords), Once(headings), text);
        foreach (var section in page.Sections)
        {
            Query("INSERT INTO sections (rowid, page, heading, text) VALUES (?1, ?2, ?3, ?4)",
                _sections.Count, number, section.Heading, section.Text);
            _sections.Add(section);
        }

        static string Once(string words) => string.Join(' ', WordsOf(words));
    }

    /// <summary>No section matches if only the page's keywords do.</summary>
    private SearchHit HitOf(int number, string match)
    {
        var page = _pages[number];
        if (Query(BestSection, match, number) is not [var (row, excerpt)])
            return new(page.Title, null, page.Path, page.Sections[0].Text.Split(". ")[0]);

        var section = _sections[row];
        if (section == page.Sections[0])
            return new(page.Title, null, page.Path, excerpt.Trim());

        return new(page.Title, section.Heading, $"{page.Path}#{section.Anchor}", excerpt.Trim());
    }

    private List<(int Row, string Text)> Query(string sql, params object[] values)
    {
        using var command = new SqliteCommand(sql, _index);
        command.Parameters.AddRange(values.Select((value, index) => new SqliteParameter($"?{index + 1}", value)));
        using var reader = command.ExecuteReader();
        var rows = new List<(int, string)>();
        while (reader.Read())
            rows.Add((reader.GetInt32(0), reader.GetString(1)));
        return rows;
    }
}

internal sealed record SearchHit(string Title, string? Heading, string Path, string Excerpt);
