using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Manual;

/// <summary>UPDATE_GOLDEN=1 rewrites the outputs that differ, and PAGES=repair,status selects pages.</summary>
public sealed class TaskPageTests
{
    private const string DefaultSpec = "{}";

    public static TheoryData<string> Pages => [.. Names];

    public static TheoryData<string, int> Parts =>
        [.. Names.SelectMany(name => new TaskPage(name).Parts.Select((_, index) => (name, index)))];

    private static IEnumerable<string> Names => Environment.GetEnvironmentVariable("PAGES")?.Split(',') ?? TaskPage.Names;

    [Theory]
    [MemberData(nameof(Pages))]
    public void A_page_begins_with_its_purpose_and_a_command_with_its_output(string name)
    {
        var sections = new TaskPage(name).Text.Split("\n## ");

        sections[0].ShouldMatch(
            @"\A# .+\n\n(?!```|[-|#<]|\d\.).{30,}\.\s",
            "A sentence must follow the title.");
        string.Concat(sections.Take(2)).ShouldMatch(
            @"```console\n(\$ (.*\\\n)*.*[^\\\n]\n|…\n)+(?!\$ |```|…\n).",
            "The introduction or the first section must show a command with its output.");
    }

    [Theory(DisableParallelization = true)]
    [MemberData(nameof(Parts))]
    [Trait("Length", "long")]
    public async Task Commands_print_what_the_page_shows(string name, int part)
    {
        var page = new TaskPage(name);
        await using var stage = new Stage { SaysYes = false };
        await stage.BootstrapWithBackupAsync(stage.Write(DefaultSpec));
        using var shell = new ReadersShell(stage);

        var (differences, text) = await TaskPage.FollowAsync(page.Parts[part], shell);

        if (differences.Count > 0 && Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
            page.Save(part, text);
        else
            differences.ShouldBeEmpty($"docs/tasks/{name}.md is out of date. UPDATE_GOLDEN=1 rewrites it.");
    }
}
