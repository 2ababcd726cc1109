using System.Text.RegularExpressions;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Manual;

/// <summary>A page of docs/tasks. "Write documentation" in CONTRIBUTING.md describes its form.</summary>
internal sealed partial class TaskPage(string name)
{
    private const string NewCluster = "<!-- new cluster -->";
    private static readonly string Folder = Repository.PathOf("docs", "tasks");

    public static IEnumerable<string> Names =>
        Directory.GetFiles(Folder, "*.md").Select(path => Path.GetFileNameWithoutExtension(path)).Order();

    public string Text { get; } = File.ReadAllText(PathOf(name));

    /// <summary>The commands of each part begin with a new copy of the cluster.</summary>
    public string[] Parts => Text.Split(NewCluster);

    /// <summary>Returns the differences from the real outputs, and the part with those outputs.</summary>
    public static async Task<(List<string> Differences, string Text)> FollowAsync(string part, ReadersShell shell)
    {
        var differences = new List<string>();
        var examples = new Queue<string>();
        foreach (var step in Step().Matches(part).Select(match => match.Groups))
        {
            if (step["file"].Success)
                shell.Write(step["file"].Value, step["content"].Value);
            else if (step["hidden"].Success)
                await shell.RunAsync(step["hidden"].Value);
            else
                examples.Enqueue(await RunAsync(step["shown"].Value, step["output"].Value));
        }

        var text = Step().Replace(part, step => step.Groups["shown"].Success ? examples.Dequeue() : step.Value);
        return (differences, text);

        async Task<string> RunAsync(string command, string output)
        {
            var typed = shell.WithLatestId(command);
            var real = await shell.RunAsync(typed);
            var shown = new ShownOutput(output.Split('\n')[..^1]);
            var example = string.Join('\n', [$"$ {typed}", .. shown.UpdatedTo(real), ""]);
            if (!shown.Matches(real))
                differences.Add($"The page shows:\n$ {command}\n{output}\nThe real output is:\n{example}");
            return example;
        }
    }

    public void Save(int index, string text)
    {
        var parts = Parts;
        parts[index] = text;
        File.WriteAllText(PathOf(name), string.Join(NewCluster, parts));
    }

    private static string PathOf(string page) => Path.Combine(Folder, $"{page}.md");

    [GeneratedRegex("""
          ^```yaml\n \#\ (?<file>\S+\.yaml)\n (?<content>(.*\n)*?) ```
        | ^`(?<file>\S+\.json)`.*:\n\n ```json\n (?<content>(.*\n)*?) ```
        | ^<!--\ \$\ (?<hidden>.+)\ -->
        | ^\$\ (?<shown>(.*\\\n)*.+)\n (?<output>((?!\$\ |```).*\n)*)
        """, RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Step();
}
