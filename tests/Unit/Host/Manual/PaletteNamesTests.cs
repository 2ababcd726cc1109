using System.Text.RegularExpressions;
using Masterplan.Host.Tests.Web;
using Masterplan.Runtime.Definitions;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Manual;

public sealed partial class PaletteNamesTests(SharedServer shared) : IClassFixture<SharedServer>
{
    /// <summary>Finds names in italics that spell a step's type, or its name in another case.</summary>
    [Fact]
    public void The_manual_calls_each_step_as_the_palette_does()
    {
        var steps = shared.Server.Services.GetRequiredService<IActivityRegistry>().Descriptors.Where(step => step.IsBrowsable).ToList();
        var shown = steps.SelectMany(step => step.Inputs.Select(input => input.DisplayName).Append(step.DisplayName)).ToHashSet();
        var spellings = steps.SelectMany(step => new[] { step.Name, step.DisplayName }).Select(Letters).ToHashSet();
        var pages = Directory.GetFiles(Repository.PathOf("docs"), "*.md", SearchOption.AllDirectories);

        var wrong =
            from page in pages.Append(Repository.PathOf("README.md"))
            from name in Italics().Matches(File.ReadAllText(page)).Select(match => match.Groups[1].Value)
            where !shown.Contains(name) && spellings.Contains(Letters(name))
            select $"{Path.GetFileName(page)}: {name}";

        wrong.ShouldBeEmpty();
    }

    private static string Letters(string name) => string.Concat(name.Where(char.IsLetter)).ToUpperInvariant();

    [GeneratedRegex(@"(?<![*\w])\*([A-Z][^*\n]*)\*(?!\*)")]
    private static partial Regex Italics();
}
