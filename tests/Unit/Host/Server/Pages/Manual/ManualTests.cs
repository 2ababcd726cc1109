using System.Net;
using System.Text.RegularExpressions;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Catalog;
using Masterplan.Server.Pages.Manual;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Server.Pages.Manual;

public sealed partial class ManualTests
{
    private static readonly ManualFiles Files = new(Repository.Root);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The questions are model-labelled. Tune the search on the first file only.</summary>
    [Theory]
    [InlineData("tuning-questions.txt", 90)]
    [InlineData("held-out-questions.txt", 85)]
    public void Search_has_the_right_page_among_its_first_three_for_most_questions(string file, int percent)
    {
        var questions = LinesOf(file).ConvertAll(line => line.Split(" | "));
        var missed = (
            from row in questions
            let first = Files.Search.Find(row[0]).Take(3).Select(hit => hit.Path.Split('#')[0]).ToList()
            where !first.Contains($"/docs/{row[1]}")
            select $"{row[0]}: {string.Join(", ", first)}").ToList();

        var found = questions.Count - missed.Count;
        var report = string.Join('\n', missed.Prepend($"{file}: {found} of {questions.Count}"));
        TestContext.Current.SendDiagnosticMessage(report);
        (100 * found / questions.Count).ShouldBeGreaterThanOrEqualTo(percent, report);
    }

    [Theory]
    [InlineData("Velero", "tasks/backups")]
    [InlineData("kured", "tasks/reboots")]
    [InlineData("Veler", "tasks/backups")]
    [InlineData("certifica", "tasks/certificates")]
    [InlineData("two of three masters are down, what now", "tasks/disaster-recovery")]
    public void Search_knows_what_readers_call_a_topic(string question, string page) =>
        Files.Search.Find(question)[0].Path.Split('#')[0].ShouldBe($"/docs/{page}");

    [Fact]
    public void Every_page_of_the_contents_has_keywords()
    {
        var pages = Files.Contents.Groups.SelectMany(group => group.Links).Select(link => link.Path);

        Files.Keywords.Select(line => line.Key).ShouldBe(pages.Where(path => Files.Find(path)!.File.StartsWith("docs/", StringComparison.Ordinal)), ignoreOrder: true);
    }

    [Fact]
    public void Any_text_is_a_query()
    {
        var random = new Random(103);
        string[] pieces = ["etcd", "(", "[a-", "*", "\\", "\"", " ", "\0", "é", "\ud800", "s", "<b>", "backup", "the"];
        for (var round = 0; round < 40; round++)
        {
            var query = string.Concat(random.GetItems(pieces, random.Next(6)));
            Files.Search.Find(query).ShouldAllBe(hit => Exists(hit.Path), query);
        }
    }

    /// <summary>The files beside the program are those of an archive and of the .NET tool.</summary>
    [Fact]
    public void Every_link_stays_within_the_installed_manual()
    {
        var links = Files.Pages.SelectMany(page => Links().Matches(page.Html).Select(link => link.Groups[1].Value)
            .Where(link => !link.Contains(':'))
            .Select(link => link.StartsWith('#') ? page.Path + link : link));

        links.Distinct().Where(link => !Exists(link)).ShouldBeEmpty();
    }

    [Fact]
    public void Link_to_source_code_becomes_plain_text() =>
        ManualPage.Read("README.md", "See [the `Step`](src/Step.cs) and [limits](docs/limits.md).").Html
            .ShouldBe("<p>See the <code>Step</code> and <a href=\"/docs/limits\">limits</a>.</p>\n");

    [Fact]
    public void Every_form_and_finding_has_its_page()
    {
        Operation.All.Select(operation => operation.Id).Except(ManualTopics.Operations.Keys).ShouldBeEmpty();
        ManualTopics.Operations.Values.Concat(ManualTopics.Findings.Values).Append(ManualTopics.NewCluster).ShouldAllBe(link => Exists(link));
    }

    [Fact]
    public async Task Server_shows_pages_pictures_and_results_without_a_login()
    {
        await using var server = await TestServer.StartAsync();
        using var http = new HttpClient { BaseAddress = server.Address };
        (string Path, HttpStatusCode Status, string Text)[] answers =
        [
            ("/docs", HttpStatusCode.OK, "href=\"/docs/tasks/upgrade\""),
            ("/docs/tasks/upgrade", HttpStatusCode.OK, "<h2 id=\"check-first\">"),
            ("/docs/tasks/upgrade.md", HttpStatusCode.OK, "<h2 id=\"check-first\">"),
            ("/docs/changelog", HttpStatusCode.OK, "href=\"/docs/updating\""),
            ("/docs/contributing/simulator", HttpStatusCode.OK, "<h2 id=\"the-sweep\">"),
            ("/docs/images/cluster.png", HttpStatusCode.OK, "PNG"),
            ("/docs/hello.yaml", HttpStatusCode.OK, "kind: Deployment"),
            ("/docs/..%2Fmasterplan.dll", HttpStatusCode.NotFound, "no page at this address"),
            ("/docs/search?q=drain", HttpStatusCode.OK, "<ol class=\"hits\"><li><a href=\"/docs/tasks/drains"),
            ("/docs/search?q=%22%3E%3Cxyzzy", HttpStatusCode.OK, "value=\"&quot;&gt;&lt;xyzzy\""),
            ("/docs/search?q=xyzzy", HttpStatusCode.OK, "No page has these words"),
            ("/docs/search", HttpStatusCode.OK, "Type a few words"),
            ($"/docs/search?q={new string('a', 5000)}", HttpStatusCode.BadRequest, "at most 200 characters"),
        ];

        foreach (var (path, status, text) in answers)
        {
            using var answer = await http.GetAsync(path, Token);
            answer.StatusCode.ShouldBe(status, path);
            (await answer.Content.ReadAsStringAsync(Token)).ShouldContain(text, Case.Sensitive, path);
        }
    }

    private static List<string> LinesOf(string file) =>
        [.. File.ReadLines(Repository.PathOf("tests", "Unit", "Host", "Server", "Pages", "Manual", file)).Where(line => line[0] != '#')];

    private static bool Exists(string link)
    {
        var parts = link.Split('#');
        if (Path.GetExtension(parts[0]) is ".png" or ".yaml")
            return File.Exists(Repository.PathOf(parts[0][1..]));

        return Files.Find(parts[0]) is { } page && (parts.Length == 1 || page.Sections.Any(section => section.Anchor == parts[1]));
    }

    [GeneratedRegex("(?:href|src)=\"([^\"]*)\"")]
    private static partial Regex Links();
}
