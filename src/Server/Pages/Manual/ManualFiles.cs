namespace Masterplan.Server.Pages.Manual;

/// <summary>The manual of this version. Its files lie beside the program as in the repository, so their links work.</summary>
internal sealed class ManualFiles
{
    public const string Root = "/docs";

    private const string Folder = "docs/";
    private const string ContributorsFolder = "contributing/";
    private const string ContentsFile = $"{Folder}README.md";
    private const string KeywordsFile = $"{Folder}keywords.txt";

    private static readonly Dictionary<string, string> Others = new(StringComparer.Ordinal)
    {
        [ContentsFile] = Root,
        ["README.md"] = $"{Root}/readme",
        ["CHANGELOG.md"] = $"{Root}/changelog",
        ["CONTRIBUTING.md"] = $"{Root}/contributing",
        ["LICENSE"] = $"{Root}/license",
        ["benchmarks/README.md"] = $"{Root}/benchmarks",
    };

    private readonly Dictionary<string, ManualPage> _pages;

    public ManualFiles(string directory)
    {
        string[] folders = [Folder, ContributorsFolder];
        _pages = folders
            .SelectMany(folder => Directory.EnumerateFiles(Path.Combine(directory, folder), "*.md", SearchOption.AllDirectories))
            .Select(path => Path.GetRelativePath(directory, path))
            .Union(Others.Keys)
            .Select(file => ManualPage.Read(file, File.ReadAllText(Path.Combine(directory, file))))
            .ToDictionary(page => page.Path, StringComparer.Ordinal);
        Keywords = ReadList(directory, KeywordsFile).ToLookup(line => line.Path, line => line.Value);

        var searched = _pages.Values.Where(page => page.File.StartsWith(Folder, StringComparison.Ordinal) && page != Contents);
        Search = new(searched, Contents, Keywords);
    }

    public IEnumerable<ManualPage> Pages => _pages.Values;

    public ManualPage Contents => _pages[Root];

    /// <summary>What readers may call the topics of a page, by its path.</summary>
    public ILookup<string, string> Keywords { get; }

    public ManualSearch Search { get; }

    public static string PathOf(string file)
    {
        if (Others.TryGetValue(file, out var path))
            return path;

        var name = file.EndsWith(".md", StringComparison.Ordinal) ? file[..^".md".Length] : file;
        return file.StartsWith(ContributorsFolder, StringComparison.Ordinal) ? $"{Root}/{name}" : $"/{name}";
    }

    /// <summary>The server's address for a link in this file.</summary>
    public static string Resolve(string file, string link)
    {
        if (link.StartsWith('#') || link.Contains(':'))
            return link;

        var target = new Uri(new Uri($"http://repository/{file}"), link);
        return PathOf(target.AbsolutePath[1..]) + target.Fragment;
    }

    public ManualPage? Find(string path) => _pages.GetValueOrDefault(PathOf(path.Trim('/')));

    /// <summary>Each line has a page, a colon and a value.</summary>
    private static IEnumerable<(string Path, string Value)> ReadList(string directory, string file) =>
        File.ReadLines(Path.Combine(directory, file))
            .Where(line => !line.StartsWith('#'))
            .Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries))
            .Select(parts => ($"{Root}/{parts[0]}", parts[^1]));
}
