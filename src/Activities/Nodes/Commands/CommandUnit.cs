using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Ssh;

namespace Masterplan.Activities.Nodes.Commands;

/// <summary>One execution of a user's command on a node. command.sh is its other half.</summary>
internal sealed class CommandUnit(INode node, string id, CancellationToken cancellationToken)
{
    private static readonly string Runner = ReadRunner();

    /// <summary>The same for every attempt and retry of a step.</summary>
    public static string IdOf(string instance, string execution)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{instance} {execution}"));
        return Convert.ToHexStringLower(hash)[..20];
    }

    /// <summary>Every value is quoted, so bash never interprets it. All values are in the first line.</summary>
    public static string ScriptOf(
        string command, IEnumerable<string> arguments, IReadOnlyDictionary<string, string> variables)
    {
        var assignments = Shell.Join(variables.Select(variable => $"{variable.Key}={variable.Value}"));
        var values = $"export {assignments}; set -- {Shell.Join(arguments)}".Replace("\n", @"'$'\n''");
        return $"{values}\n{command.ReplaceLineEndings("\n")}\n";
    }

    /// <summary>The script may contain secrets, so it stays in the node's memory.</summary>
    public async Task StartAsync(string script, TimeSpan timeout)
    {
        await node.UploadAsync([FileOf("script", script), FileOf("runner", Runner)], cancellationToken);
        await CallAsync("start", $"{timeout.TotalSeconds:0}");

        NodeFile FileOf(string name, string text) =>
            new($"/run/masterplan/commands/{id}/{name}", Encoding.UTF8.GetBytes(text), "0600");
    }

    public async Task<CommandState> ReadAsync()
    {
        var lines = (await CallAsync("read")).Split('\n', 2);
        var words = lines[0].Split(' ');
        if (!Enum.TryParse<CommandPhase>(words[0], ignoreCase: true, out var phase))
            throw new NodeException($"Node '{node.Name}' did not report its command.", isTransient: true);

        var exitCode = phase == CommandPhase.Ended ? int.Parse(words[1], CultureInfo.InvariantCulture) : -1;
        return new(phase, exitCode, lines[^1], IsRehearsed: words.Contains("rehearsed"));
    }

    /// <summary>Also forgets the command, so that it can start again.</summary>
    public Task StopAsync() => CallAsync("stop");

    private static string ReadRunner()
    {
        var assembly = typeof(CommandUnit).Assembly;
        using var reader = new StreamReader(assembly.GetManifestResourceStream("Nodes/Commands/command.sh")!);
        return reader.ReadToEnd();
    }

    private Task<string> CallAsync(string action, params string[] more)
    {
        var command = new NodeCommand(["bash", "-s", "masterplan-command", action, id, .. more], Runner);
        return node.MustRunAsync(command, cancellationToken);
    }
}

internal sealed record CommandState(CommandPhase Phase, int ExitCode, string Output, bool IsRehearsed);

internal enum CommandPhase
{
    Absent,
    Running,
    Ended,
    Timeout,

    /// <summary>It has started, and a reboot or a person has stopped it.</summary>
    Lost,
}
