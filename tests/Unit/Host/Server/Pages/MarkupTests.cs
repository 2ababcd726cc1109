using System.Text.RegularExpressions;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Server.Pages;

public sealed partial class MarkupTests
{
    [Fact]
    public void No_source_file_but_a_component_contains_markup() =>
        Lines("*.cs").Where(line => HasMarkup(line.Text)).Select(line => line.Place).ShouldBeEmpty();

    /// <summary>The manual's pages ship with the program, and Markdig encodes their text.</summary>
    [Fact]
    public void No_component_but_the_manual_writes_text_without_encoding_it() =>
        Lines("*.razor").Concat(Lines("*.cs")).Where(line => Unencoded().IsMatch(line.Text)).Select(line => line.Text.Trim())
            .ShouldBe(["@((MarkupString)View.Page.Html)"]);

    [Fact]
    public void No_line_of_a_component_is_longer_than_140_characters() =>
        Lines("*.razor").Where(line => line.Text.Length > 140).Select(line => line.Place).ShouldBeEmpty();

    [Theory]
    [InlineData("""return $"<b>{name}</b>";""", true)]
    [InlineData("""var link = "<a href=\"/\">";""", true)]
    [InlineData("""text.Append("<br>");""", true)]
    [InlineData("""<rect x="1" />""", true)]
    [InlineData("""var nodes = new List<Node>(); // as in <name>-master-1""", false)]
    [InlineData("""/// <summary>The <c>name</c>.</summary>""", false)]
    public void Markup_is_recognised(string line, bool isMarkup) => HasMarkup(line).ShouldBe(isMarkup);

    private static bool HasMarkup(string line) => !line.TrimStart().StartsWith("///", StringComparison.Ordinal) && Tag().IsMatch(line);

    private static IEnumerable<(string Text, string Place)> Lines(string pattern) =>
        from file in Directory.EnumerateFiles(Repository.PathOf("src"), pattern, SearchOption.AllDirectories)
        where !file.Contains("/obj/", StringComparison.Ordinal)
        from line in File.ReadLines(file).Index()
        select (line.Item, $"{file}:{line.Index + 1}");

    /// <summary>An end tag, a start tag with an attribute, or one of the usual tags that need neither.</summary>
    [GeneratedRegex("""</[a-z][a-z0-9-]*>|<[a-z][a-z0-9-]* [a-z-]+=\\?["']|<(!doctype|!DOCTYPE|br>|hr>|p>|li>|td>|th>|tr>|div>)""")]
    private static partial Regex Tag();

    [GeneratedRegex("MarkupString|AddMarkupContent")]
    private static partial Regex Unencoded();
}
