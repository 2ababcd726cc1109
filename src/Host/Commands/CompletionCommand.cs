using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal static class CompletionCommand
{
    private static readonly Argument<string> Shell = new("shell") { Description = "bash, zsh or fish." };

    public static Command Create()
    {
        Shell.AcceptOnlyFromAmong("bash", "zsh", "fish");
        var name = CalledName.Current;
        var command = new Command("completion",
            $"Print a script that completes commands, clusters and runs. For bash: source <({name} completion bash)") { Shell };
        command.SetAction(parsed =>
            Console.WriteLine(parsed.GetValue(Shell) switch { "zsh" => Zsh(name), "fish" => Fish(name), _ => Bash(name) }));
        return command;
    }

    // For a command with a path, all three shells use the completion of its last part.
    private static string Bash(CalledName name) => $$"""
        _masterplan() {
          local line="${COMP_LINE#*"${COMP_WORDS[0]}" }"
          local IFS=$'\n'
          local place=$((COMP_POINT - ${#COMP_LINE} + ${#line}))
          COMPREPLY=($(compgen -W "$({{name.FromAnywhere()}} "[suggest:$place]" "$line" 2>/dev/null)" -- "${COMP_WORDS[COMP_CWORD]}"))
        }
        complete -F _masterplan {{Hint.Quote(name.Command)}}
        """;

    private static string Zsh(CalledName name) => $$"""
        _masterplan() {
          local line="${BUFFER#*"${words[1]}" }"
          compadd -- ${(f)"$({{name.FromAnywhere()}} "[suggest:${#line}]" "$line" 2>/dev/null)"}
        }
        compdef _masterplan {{Hint.Quote(name.Command)}}
        """;

    private static string Fish(CalledName name) => $"""
        function _masterplan
          set -l line (string join " " -- (commandline -opc)[2..] (commandline -ct))
          {name.FromAnywhere()} "[suggest:"(string length -- "$line")"]" "$line"
        end
        complete -c {Hint.Quote(name.Command)} -f -a '(_masterplan)'
        """;

    public static IEnumerable<string> Clusters(ParseResult parsed) => Read(parsed, async host =>
        (await host.GetAsync<IReadOnlyList<ClusterLine>>("api/clusters", CancellationToken.None)).Select(cluster => cluster.Name));

    public static IEnumerable<string> Runs(ParseResult parsed) =>
        Read(parsed, async host => (await host.GetAsync<RunList>("api/runs", CancellationToken.None)).Runs.Select(run => run.Id));

    /// <summary>A shell shows no errors while somebody types.</summary>
    private static IEnumerable<string> Read(ParseResult parsed, Func<HostClient, Task<IEnumerable<string>>> read) => Task.Run(async () =>
    {
        try
        {
            await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.None, CancellationToken.None);
            return await read(host);
        }
        catch (Exception exception) when (exception is MasterplanException or HttpRequestException)
        {
            return [];
        }
    }).GetAwaiter().GetResult();
}
