using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Host.Commands;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests;

public sealed partial class DocumentationTests
{
    private const int LongestReadme = 120;
    private const int LongestParagraph = 6;
    private const int MostHandWrittenWords = 69_000;
    private static readonly System.CommandLine.RootCommand Root = RootCommandFactory.Create();

    public static TheoryData<string> Pages => [.. PackedPages()];

    [Fact]
    public void The_readme_is_short() => File.ReadAllLines(Repository.PathOf("README.md")).Length.ShouldBeLessThanOrEqualTo(LongestReadme);

    /// <summary>Counts as `wc -w` does, with examples and the bars of tables. To add a page, shorten another.</summary>
    [Fact]
    public void The_hand_written_manual_stays_within_its_budget_of_words()
    {
        // This page is generated as a whole, so it has no comments that mark a part.
        var pages = ManualPages().Append("README.md").Except(["docs/reference/node-programs.md"]);
        var handWritten = pages.Select(page => GeneratedParts().Replace(Text(page), ""));

        var words = handWritten.Sum(text => text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Length);

        words.ShouldBeLessThanOrEqualTo(MostHandWrittenWords);
    }

    /// <summary>Other tests run the task pages.</summary>
    [Fact]
    public void The_output_in_the_readme_is_that_of_task_pages()
    {
        var tested = WithoutIds(Text("docs/tasks/retries.md") + Text("docs/tasks/http-api.md") + Text("docs/tasks/schedules.md"));
        var shown = Text("README.md").Split("```console").Skip(1).SelectMany(block => block.Split("```")[0].Split('\n', '…')).ToList();

        shown.ShouldNotBeEmpty();
        shown.Select(WithoutIds).Where(piece => !tested.Contains(piece)).ShouldBeEmpty();

        static string WithoutIds(string text) => string.Concat(text.Where(letter => !char.IsAsciiHexDigitLower(letter)));
    }

    [Fact]
    public void The_json_in_the_readme_is_that_of_a_shipped_workflow()
    {
        var shown = Text("README.md").Split("```json\n")[1].Split("```")[0].Split('\n').Select(line => line.Trim(' ', ','));

        shown.ShouldAllBe(line => Text("workflows/upgrades/node-upgrade.json").Contains(line));
    }

    [Fact]
    public void The_table_of_pages_lists_every_page()
    {
        var listed = Links().Matches(Text("docs/README.md")).Select(link => $"docs/{link.Groups[1].Value}");
        ManualPages().Except(listed).ShouldBe(["docs/README.md"]);
    }

    [Theory]
    [MemberData(nameof(Pages))]
    public void Paragraphs_are_short(string page) =>
        Code().Replace(Text(page), "").Split("\n\n").Where(block => !block.StartsWith('|') && !block.StartsWith('-') && !block.StartsWith("1. ", StringComparison.Ordinal))
            .Where(block => block.TrimEnd().Split('\n').Length > LongestParagraph).ShouldBeEmpty();

    [Theory]
    [MemberData(nameof(Pages))]
    public void Links_lead_somewhere(string page)
    {
        var folder = Path.GetDirectoryName(Repository.PathOf(page))!;
        foreach (var link in Links().Matches(Text(page)).Select(match => match.Groups[1].Value).Where(link => !link.Contains("://", StringComparison.Ordinal)))
        {
            var parts = link.Split('#');
            var target = parts[0].Length == 0 ? Repository.PathOf(page) : Path.GetFullPath(Path.Combine(folder, parts[0]));
            Path.Exists(target).ShouldBeTrue($"{page}: {link}");
            if (parts.Length > 1)
                Headings().Matches(File.ReadAllText(target)).Select(heading => Anchor(Links().Replace(heading.Groups[1].Value, ""))).ShouldContain(parts[1], $"{page}: {link}");
        }
    }

    /// <summary>An archive and the server have the manual, but no source code.</summary>
    [Fact]
    public void The_manual_links_only_to_files_that_are_packed_with_it()
    {
        var packed = PackedPages().Select(page => Repository.PathOf(page)).ToList();
        var docs = Repository.PathOf("docs") + Path.DirectorySeparatorChar;
        var outside =
            from page in ManualPages()
            from link in Links().Matches(Text(page)).Select(match => match.Groups[1].Value.Split('#')[0])
            where link.Length > 0 && !link.Contains("://", StringComparison.Ordinal)
            let target = Path.GetFullPath(link, Path.GetDirectoryName(Repository.PathOf(page))!)
            where !target.StartsWith(docs, StringComparison.Ordinal) && !packed.Contains(target)
            select $"{page}: {link}";

        outside.ShouldBeEmpty();
    }

    /// <summary>Commands of pages that tests cannot run, for want of an account or a server, are at least understood.</summary>
    [Theory]
    [MemberData(nameof(Pages))]
    public void Commands_are_ones_that_the_program_takes(string page)
    {
        foreach (var command in Commands().Matches(Outputs().Replace(Text(page), "")).Select(match => match.Groups[1].Value))
        {
            var words = Words().Matches(command.Split(" #")[0]).Select(word => word.Value.Trim('\'', '"')).TakeWhile(word => word is not ("|" or "||" or ">" or "<" or "&" or "-->" or "…")).ToArray();
            Root.Parse(words).Errors.Select(error => error.Message).ShouldBeEmpty($"{page}: {command}");
        }
    }

    /// <summary>A YAML example is a spec if it begins with one of a spec's fields.</summary>
    [Theory]
    [MemberData(nameof(Pages))]
    [Trait("Needs", "system")]
    public void Examples_of_specs_are_valid(string page)
    {
        var fields = JsonNode.Parse(ClusterSpecSchema.Generate())!["properties"]!.AsObject();
        var examples = Yaml().Matches(Text(page)).Select(match => match.Groups[1].Value);
        foreach (var spec in examples.Where(example => fields.ContainsKey(example.Split(':')[0])))
            Should.NotThrow(() => ClusterSpecReader.Read(spec, "demo"), $"{page}: {spec}");
    }

    [Fact]
    public void The_example_of_an_activity_compiles() =>
        Text("CONTRIBUTING.md").ShouldContain(Text("tests/Unit/Activities/Kubernetes/WaitForLabel.cs").Split("namespace Masterplan.Activities.Tests.Kubernetes;\n\n")[1]);

    /// <summary>Words that make readers stop: the field has plainer ones.</summary>
    [Fact]
    public void Texts_that_people_see_are_plain()
    {
        var code = Directory.GetFiles(Repository.PathOf("src"), "*.cs", SearchOption.AllDirectories).Where(path => !path.Contains("/obj/", StringComparison.Ordinal))
            .SelectMany(path => File.ReadLines(path).Where(line => !line.TrimStart().StartsWith("//", StringComparison.Ordinal)).SelectMany(line => Strings().Matches(line).Select(text => text.Value)));
        var workflows = Repository.Workflows.SelectMany(File.ReadLines);
        code.Concat(workflows).Concat(Pages.Select(page => page.Data).SelectMany(page => Text(page).Split('\n'))).Where(text => text.Contains(' ') && Stumbling().IsMatch(text)).ShouldBeEmpty();
    }

    private static IEnumerable<string> PackedPages() =>
        ["README.md", "CONTRIBUTING.md", "CHANGELOG.md", "benchmarks/README.md", .. PagesIn("contributing"), .. ManualPages()];

    private static IEnumerable<string> ManualPages() => PagesIn("docs");

    private static IEnumerable<string> PagesIn(string folder) =>
        Directory.GetFiles(Repository.PathOf(folder), "*.md", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Repository.Root, path));

    private static string Text(string page) => File.ReadAllText(Repository.PathOf(page));

    private static string Anchor(string heading) => new([.. heading.ToLowerInvariant().Where(letter => char.IsLetterOrDigit(letter) || letter is ' ' or '-').Select(letter => letter == ' ' ? '-' : letter)]);

    [GeneratedRegex(@"(?<!\\)""(?:[^""\\]|\\.)*""")]
    private static partial Regex Strings();

    [GeneratedRegex(@"\b(tells?|told|go(es|ing)? on|went on|anew|mend(s|ed)?|wished|looks? for|(give|gives|gave|given|giving) (\w+ )?back|needs a person)\b", RegexOptions.IgnoreCase)]
    private static partial Regex Stumbling();

    [GeneratedRegex("```yaml\n(?:# [^\n]*\n)?(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Yaml();

    [GeneratedRegex(@"^(?<=^\$ .*\n)((?!\$ |```).*\n)+", RegexOptions.Multiline)]
    private static partial Regex Outputs();

    [GeneratedRegex("<!-- Generated from the code.*?<!-- End of the generated part. -->", RegexOptions.Singleline)]
    private static partial Regex GeneratedParts();

    [GeneratedRegex("```.*?```", RegexOptions.Singleline)]
    private static partial Regex Code();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Links();

    [GeneratedRegex(@"^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Headings();

    [GeneratedRegex(@"(?:\./masterplan|^masterplan(?:ctl)?) ([^`)\n]+)", RegexOptions.Multiline)]
    private static partial Regex Commands();

    [GeneratedRegex("""'[^']*'|"[^"]*"|\S+""")]
    private static partial Regex Words();
}
