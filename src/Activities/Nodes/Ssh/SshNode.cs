using System.Diagnostics;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Ssh;

/// <summary>Content goes over standard input: every process on the node can read command lines.</summary>
internal sealed class SshNode(string name, SshConnection connection) : INode
{
    // If a script exits early, SSH.NET may end its input after the channel has closed. sshd then drops the connection.
    private const string AwaitEndOfInput = "trap 'cat >/dev/null' EXIT\n";

    /// <summary>The node itself ends a command this long after its limit.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);
    private static readonly ActivitySource Source = new("Masterplan.Nodes");

    public string Name => name;

    // Traces contain only the program: its arguments may contain secrets.
    public async Task<CommandResult> RunAsync(NodeCommand command, CancellationToken cancellationToken = default)
    {
        using var span = Begin(command.Argv[0]);
        var line = new SshCommandLine(AsRoot(Shell.Join(command.Argv), command.Limit), Input: null, $"{command}", command.Limit);
        return await connection.RunAsync(
            command.StandardInput is { } input ? line with { Input = Encoding.UTF8.GetBytes(input) } : line, cancellationToken);
    }

    public async Task<IReadOnlyDictionary<string, FileFact>> InspectAsync(
        IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default)
    {
        var script = $"""
            for path in {Shell.Join(paths)}; do [ ! -f "$path" ] || set -- "$@" "$path"; done
            [ $# -gt 0 ] || exit 0
            stat -c '%04a %U:%G %n' -- "$@" && sha256sum -- "$@"

            """;
        var lines = (await ScriptAsync("look at files", NodeLimits.Command, script, cancellationToken))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ', 3)).ToList();
        // sha256sum begins a line with a backslash if the name contains one.
        return lines.Zip(lines.Skip(lines.Count / 2)).ToDictionary(
            file => file.First[2],
            file => new FileFact(file.Second[0].TrimStart('\\'), file.First[0], file.First[1]),
            StringComparer.Ordinal);
    }

    public Task UploadAsync(IReadOnlyCollection<NodeFile> files, CancellationToken cancellationToken = default)
    {
        var script = new StringBuilder("set -e\numask 077\n");
        foreach (var file in files)
        {
            var (folder, temporary) = (Path.GetDirectoryName(file.Path)!,
                $"{Path.GetDirectoryName(file.Path)}/.{Path.GetFileName(file.Path)}.new");
            script.Append($"[ -d {Shell.Quote(folder)} ] || install -d "
                + $"-m {(file.Mode == "0600" ? "0700" : "0755")} {Shell.Quote(folder)}\n");
            script.Append($"base64 -d > {Shell.Quote(temporary)} <<'END'\n{Base64(file.Content.Span)}\nEND\n");
            script.Append($"chmod {file.Mode} {Shell.Quote(temporary)}\nchown {file.Owner} {Shell.Quote(temporary)}\nmv "
                + $"-f {Shell.Quote(temporary)} {Shell.Quote(file.Path)}\n");
        }

        return ScriptAsync($"write {string.Join(", ", files.Select(file => file.Path))}", NodeLimits.Upload, script.ToString(),
            cancellationToken);
    }

    public async Task<byte[]> ReadAsync(string path, long offset, int length, CancellationToken cancellationToken = default)
    {
        var script = $"set -e\nexec 3< {Shell.Quote(path)}\ndd bs=64K iflag=skip_bytes,count_bytes,fullblock "
            + $"skip={offset} count={length} status=none <&3 | base64\n";
        return Convert.FromBase64String(await ScriptAsync($"read {path}", NodeLimits.Upload, script, cancellationToken));
    }

    public Task WriteAsync(string path, long offset, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default)
    {
        // After a failure, the rest is read too: else the sender would wait, and never show dd's error.
        var script = $"umask 077; dd of={Shell.Quote(path)} bs=64K oflag=seek_bytes seek={offset} conv=notrunc iflag=fullblock status=none "
            + "|| { cat >/dev/null; exit 1; }";
        return ShellAsync($"write {path}", NodeLimits.Upload, $"-c {Shell.Quote(script)}", content, cancellationToken);
    }

    public Task DeleteAsync(IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default) =>
        ScriptAsync($"remove {string.Join(", ", paths)}", NodeLimits.Command,
            "set -e\n" + string.Concat(paths.Select(RemovalOf)), cancellationToken);

    /// <summary>With an empty name, the path of a folder would be that of its parent.</summary>
    internal static string RemovalOf(string path)
    {
        if (!path.EndsWith('/'))
            return $"rm -f -- {Shell.Quote(path)}\n";
        if (path is not ['/', .. var folder, '/'] || EmptyInputs.LacksName(folder))
            throw EmptyInputs.Refusal($"remove {path}");

        return $"rm -rf -- {Shell.Quote(path)}\n";
    }

    public async Task<bool> FetchAsync(NodeArtifact artifact, CancellationToken cancellationToken = default)
    {
        var (path, temporary) = (Shell.Quote(artifact.Path),
            Shell.Quote($"{Path.GetDirectoryName(artifact.Path)}/.{Path.GetFileName(artifact.Path)}.new"));
        var output = await ScriptAsync(
            $"fetch {artifact.Url}",
            NodeLimits.Download,
            $"""
            set -e
            if echo {Shell.Quote(artifact.Sha512 + "  ")}{path} | sha512sum --check --status 2>/dev/null; then echo kept; exit 0; fi
            install -d -m 0755 {Shell.Quote(Path.GetDirectoryName(artifact.Path)!)}
            curl --fail --silent --show-error --location --retry 3 --output {temporary} {Shell.Quote(artifact.Url)}{Login(artifact)}
            if ! echo {Shell.Quote(artifact.Sha512 + "  ")}{temporary} | sha512sum --check --status; then
              rm -f {temporary}; echo "the download does not have the pinned SHA-512" >&2; exit 1
            fi
            chmod {artifact.Mode} {temporary}
            mv -f {temporary} {path}
            echo fetched

            """,
            cancellationToken);
        return output.Contains("fetched", StringComparison.Ordinal);
    }

    /// <summary>sudo would remove the variable.</summary>
    public async Task<string?> ClientAddressAsync(CancellationToken cancellationToken = default)
    {
        const string Script = "echo \"$SSH_CLIENT\"";
        var result = await connection.RunAsync(new(Script, null, "echo", NodeLimits.Command), cancellationToken);
        return result.Output.Split(' ', StringSplitOptions.TrimEntries)[0] is { Length: > 0 } address ? address : null;
    }

    /// <summary>curl does not send it to another host that the mirror redirects to.</summary>
    private static string Login(NodeArtifact artifact) =>
        artifact.Login is { } login ? $" --config - <<'END'\nheader = \"Authorization: {login.Basic()}\"\nEND" : "";

    public ValueTask DisposeAsync()
    {
        connection.Leave();
        return ValueTask.CompletedTask;
    }

    private System.Diagnostics.Activity? Begin(string program)
    {
        var span = Source.StartActivity("ssh " + program, System.Diagnostics.ActivityKind.Client);
        span?.SetTag("masterplan.node", name);
        return span;
    }

    // .NET writes CRLF, which `base64 -d` refuses.
    private static string Base64(ReadOnlySpan<byte> content) =>
        Convert.ToBase64String(content, Base64FormattingOptions.InsertLineBreaks).ReplaceLineEndings("\n");

    private static string AsRoot(string command, TimeSpan limit) =>
        $"sudo -n -- timeout --kill-after=5 {(limit + Grace).TotalSeconds:0} {command}";

    private Task<string> ScriptAsync(string title, TimeSpan limit, string script, CancellationToken cancellationToken) =>
        ShellAsync(title, limit, "-s", Encoding.UTF8.GetBytes(AwaitEndOfInput + script), cancellationToken);

    private async Task<string> ShellAsync(
        string title, TimeSpan limit, string arguments, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        using var span = Begin("sh");
        var result = await connection.RunAsync(new(AsRoot($"sh {arguments}", limit), input, title, limit), cancellationToken);
        return result.Succeeded
            ? result.Output
            : throw new NodeException($"A change on node '{name}' ended with exit code {result.ExitCode}: {result.Error.Trim()}",
                isTransient: true);
    }
}

internal static class Shell
{
    public static string Quote(string word) => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    public static string Join(IEnumerable<string> words) => string.Join(' ', words.Select(Quote));
}
