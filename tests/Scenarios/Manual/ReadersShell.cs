using System.CommandLine;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Masterplan.Host.Commands;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Rehearsals.Harness;
using Masterplan.Tests.Support;
using Microsoft.AspNetCore.Http;

namespace Masterplan.Scenarios.Manual;

/// <summary>
/// Runs the command lines of the manual on a stage, whose network is in memory.
/// It changes the working directory and the hints of this process, so no other test may run beside it.
/// </summary>
internal sealed partial class ReadersShell : IDisposable
{
    private const string Program = "./masterplan";
    private const string ShownFolder = "/home/ada";
    private static readonly RootCommand Root = RootCommandFactory.Create();

    private readonly Stage _stage;
    private readonly string _folder;
    private readonly string _formerFolder = Environment.CurrentDirectory;
    private string _latestId = "";

    public ReadersShell(Stage stage)
    {
        _stage = stage;
        _folder = Path.GetDirectoryName(stage.Data)!;
        stage.Environment["EXAMPLES"] = Repository.PathOf("tests", "Scenarios", "Manual", "Examples");
        Directory.CreateSymbolicLink(Path.Combine(_folder, "runbooks"), Repository.PathOf("runbooks"));
        Environment.CurrentDirectory = _folder;
        Hints.Current = new CommandHints(new(Program), new(() => Root.Parse("status")));
    }

    private VirtualClock Clock => (VirtualClock)_stage.Clock;

    public void Write(string file, string content) => File.WriteAllText(Path.Combine(_folder, file), content);

    public string WithLatestId(string command) => Id().Replace(command, _latestId);

    /// <summary>Checks the exit code, and returns the lines of both output streams.</summary>
    public async Task<string[]> RunAsync(string command)
    {
        var ended = await ExecuteAsync(WithLatestId(command));
        var exitCode = ExitCode().Match(command).Groups[1];
        ended.ShouldExitWith(exitCode.Success ? Number(exitCode.Value) : 0);

        var text = $"{ended.Output}\n{ended.Errors}".Trim('\n').Replace(_folder, ShownFolder);
        if (Id().Match(text) is { Success: true } id)
            _latestId = id.Value;
        return text.Length == 0 ? [] : [.. text.Split('\n').Select(line => line.TrimEnd())];
    }

    public void Dispose() => (Environment.CurrentDirectory, Hints.Current) = (_formerFolder, null);

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static Ended Printed(string text) => new("", 0, [new(text)], "");

    private Task<Ended> ExecuteAsync(string command)
    {
        if (Assignment().Match(command) is { Success: true, Groups: var parts })
            return CaptureAsync(Words(parts[2].Value), value => _stage.Environment[parts[1].Value] = value);

        return Words(command) switch
        {
            [Program, .. var words, ">", var file] => CaptureAsync(words, text => Write(file, $"{text}\n")),
            [Program, .. var words, "<", var file] => _stage.TypeAsync(File.ReadAllText(Path.Combine(_folder, file)), words),
            [Program, "simulate" or "export" or "import", ..] words =>
                OffTheClockAsync(() => _stage.TypeAsync("", words[1..])),
            [Program, .. var words] when words[^1] != "&" => _stage.TypeAsync("", words),
            ["echo", var input, "|", Program, .. var words] => _stage.TypeAsync($"{input}\n", words),
            ["timeout", "--signal=KILL", var seconds, Program, .. var words] => KillAsync(words, Number(seconds)),
            ["kubectl", .. var words] => _stage.KubectlAsync(words),
            ["curl", .. var options, var url] => RequestAsync(options, url),
            ["cp" or "echo" or "mkdir" or "openssl" or "rm" or "sed", ..] =>
                OffTheClockAsync(() => BashAsync(command)),
            var words => PrepareAsync(words),
        };
    }

    private async Task<Ended> PrepareAsync(string[] words)
    {
        switch (words)
        {
            case [Program, .. var arguments, "&"]:
                _stage.Start(arguments);
                await Task.Delay(TimeSpan.FromSeconds(5), Clock);
                break;
            case ["export", var assignment] when assignment.Split('=', 2) is [var name, var value]:
                _stage.Environment[name] = value;
                break;
            case ["sleep", var seconds]:
                await Task.Delay(TimeSpan.FromSeconds(Number(seconds)), Clock);
                break;
            case ["listen", var port]:
                _stage.Listen(context => context.Response.WriteAsync("ok"), Number(port));
                break;
            case ["portal", "stop", var node]:
                await _stage.Own(new Portal(_stage)).PowerOffAsync(node);
                break;
            case ["portal", "delete", .. var nodes]:
                await _stage.Own(new Portal(_stage)).DeleteAsync(nodes);
                break;
            default:
                throw new NotSupportedException($"A page cannot run `{string.Join(' ', words)}`.");
        }

        return Printed("");
    }

    private async Task<Ended> KillAsync(string[] arguments, int seconds)
    {
        using var running = _stage.Type("", arguments);
        await Task.Delay(TimeSpan.FromSeconds(seconds), Clock);
        return await running.KillAsync();
    }

    private async Task<Ended> CaptureAsync(string[] arguments, Action<string> store)
    {
        var ended = await _stage.RunPlainAsync(arguments);
        store(ended.Output);
        return ended with { Lines = [] };
    }

    private async Task<Ended> RequestAsync(string[] options, string url)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        foreach (var option in options.Where(option => option != "--fail-with-body").Chunk(2))
        {
            if (option is ["-H", var header] && header.Split(": ") is [var name, var value])
            {
                request.Headers.Add(name, value);
                continue;
            }

            option[0].ShouldBe("--json");
            request.Method = HttpMethod.Post;
            request.Content = new StringContent(option[1], Encoding.UTF8, "application/json");
        }

        using var http = _stage.Http();
        http.Timeout = Timeout.InfiniteTimeSpan;
        using var answer = await http.SendAsync(request);
        if (options.Contains("--fail-with-body"))
            answer.EnsureSuccessStatusCode();
        return Printed(await answer.Content.ReadAsStringAsync());
    }

    private async Task<Ended> BashAsync(string command)
    {
        using var bash = new ChildProcess("bash", ["-euc", command], _stage.Environment);
        return await bash.EndAsync();
    }

    /// <summary>The stage's clock would race ahead of work that does not wait on it.</summary>
    private async Task<Ended> OffTheClockAsync(Func<Task<Ended>> work)
    {
        using (Clock.Hold())
            return await work();
    }

    private string[] Words(string command) =>
    [
        .. Word().Matches(command).Select(word => word.Value)
            .TakeWhile(word => word != "#")
            .Where(word => word != "\\")
            .Select(word => word.StartsWith('\'') ? word[1..^1] : Expanded(word.Trim('"'))),
    ];

    private string Expanded(string word) =>
        Variable().Replace(word, name => _stage.Environment[name.Value[1..]]!);

    [GeneratedRegex("""'[^']*'|"[^"]*"|\S+""")]
    private static partial Regex Word();

    [GeneratedRegex(@"\$[A-Z_]+")]
    private static partial Regex Variable();

    [GeneratedRegex(@"^(\w+)=\$\(\./masterplan (.+)\)$")]
    private static partial Regex Assignment();

    [GeneratedRegex(@"# exits with (\d+)")]
    private static partial Regex ExitCode();

    [GeneratedRegex(@"(?<![\w-])[0-9a-f]{8,16}(?![\w-])")]
    private static partial Regex Id();
}
