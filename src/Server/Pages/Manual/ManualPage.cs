using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Masterplan.Server.Pages.Manual;

/// <summary>A Markdown file as a page of the server. The file is its path in the repository.</summary>
internal sealed record ManualPage(string File, string Title, string Html, IReadOnlyList<ManualSection> Sections)
{
    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder()
        .UsePipeTables()
        .UseAutoIdentifiers(AutoIdentifierOptions.GitHub)
        .Build();

    public string Path => ManualFiles.PathOf(File);

    /// <summary>For the table of contents: each heading with the links of its lists.</summary>
    public IReadOnlyList<ManualGroup> Groups { get; private init; } = [];

    public static ManualPage Read(string file, string markdown)
    {
        var document = Markdown.Parse(markdown, Pipeline);

        // Comments hold the hidden commands of tests.
        foreach (var comment in document.Descendants<HtmlBlock>().ToList())
            comment.Parent!.Remove(comment);
        foreach (var link in document.Descendants<LinkInline>().ToList())
        {
            link.Url = ManualFiles.Resolve(file, link.Url ?? "");

            // The server has no source code, so a link to it becomes plain text.
            if (link.Url.StartsWith('/') && !link.Url.StartsWith(ManualFiles.Root, StringComparison.Ordinal))
                link.ReplaceBy(new ContainerInline());
        }

        var parts = Split(document);
        var sections = parts.ConvertAll(part => SectionOf(part.Heading, part.Blocks));
        return new(file, sections.FirstOrDefault()?.Heading ?? file, document.ToHtml(Pipeline), sections)
        {
            Groups = [.. parts.Select(part => GroupOf(part.Heading, part.Blocks)).Where(group => group.Links.Count > 0)],
        };
    }

    private static List<(HeadingBlock Heading, List<Block> Blocks)> Split(MarkdownDocument document)
    {
        var parts = new List<(HeadingBlock Heading, List<Block> Blocks)>();
        foreach (var block in document)
        {
            if (block is HeadingBlock heading)
                parts.Add((heading, []));
            else if (parts.Count > 0)
                parts[^1].Blocks.Add(block);
        }

        return parts;
    }

    private static ManualSection SectionOf(HeadingBlock heading, List<Block> blocks)
    {
        var leaves = blocks.SelectMany(block => block is LeafBlock leaf ? [leaf] : block.Descendants<LeafBlock>()).ToList();
        var prose = leaves.Where(leaf => leaf.Inline is not null).Select(leaf => TextOf(leaf.Inline!));
        var code = leaves.OfType<CodeBlock>().Select(block => block.Lines.ToString());
        return new(TextOf(heading.Inline!), heading.GetAttributes().Id ?? "", heading.Level, string.Join(' ', prose.Concat(code)));
    }

    private static ManualGroup GroupOf(HeadingBlock heading, List<Block> blocks)
    {
        var links = blocks.OfType<ListBlock>().SelectMany(list => list.Descendants<ParagraphBlock>())
            .Where(item => item.Inline?.FirstChild is LinkInline)
            .Select(item => (LinkInline)item.Inline!.FirstChild!)
            .Select(link => new ManualLink(TextOf(link), link.Url!, TextOf(link.Parent!)));
        return new(TextOf(heading.Inline!), [.. links]);
    }

    private static string TextOf(ContainerInline container) => string.Concat(container.Select(inline => inline switch
    {
        LiteralInline literal => literal.Content.ToString(),
        CodeInline code => code.Content,
        ContainerInline inner => TextOf(inner),
        _ => " ",
    }));
}

internal sealed record ManualSection(string Heading, string Anchor, int Level, string Text);

internal sealed record ManualGroup(string Title, IReadOnlyList<ManualLink> Links);

/// <summary>The line is the whole item of the table of contents, with its description.</summary>
internal sealed record ManualLink(string Label, string Path, string Line);
