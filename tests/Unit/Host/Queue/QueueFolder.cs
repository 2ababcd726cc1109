using System.Diagnostics;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Queue;

/// <summary>A folder of results, on which a test calls the scripts of tests/Support/Queue.</summary>
internal sealed class QueueFolder : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public QueueFolder() => Variables["TEST_COSTS"] = Write("costs.tsv", "");

    public string Root => _folder.Path;

    public Dictionary<string, string?> Variables { get; } = [];

    /// <summary>Bars become tabs, and semicolons end lines.</summary>
    public static string Table(string text) => text.Length == 0 ? "" : $"{text.Replace('|', '\t').Replace("; ", "\n")}\n";

    public string PathOf(string name) => Path.Combine(Root, name);

    public string Read(string name) => File.ReadAllText(PathOf(name));

    public string Write(string name, string table)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), Table(table));
        return PathOf(name);
    }

    public async Task<(int Code, string Output, string Errors)> CallAsync(string script, params IEnumerable<string> arguments)
    {
        var token = TestContext.Current.CancellationToken;
        var start = new ProcessStartInfo(Repository.PathOf(script), arguments)
        {
            WorkingDirectory = Root,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in Variables)
            start.Environment[name] = value;

        using var process = Process.Start(start)!;
        var texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(token), process.StandardError.ReadToEndAsync(token));
        await process.WaitForExitAsync(token);
        return (process.ExitCode, texts[0].Trim(), texts[1].Trim());
    }

    public void Dispose() => _folder.Dispose();
}
