using System.ComponentModel;
using System.Diagnostics;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Monitoring.Nodes;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

/// <summary>Runs OpenSSH's client on this terminal. On Linux, it reads its files through /proc, so no crash leaves the key.</summary>
internal static class OpenSsh
{
    public static async Task<int> RunAsync(NodeLogin login, string command, CancellationToken cancellationToken)
    {
        var hostKeys = login.Hops.SelectMany(hop => hop.HostKeys.Select(hostKey => $"{hop.Node} {hostKey}\n"));
        await using var key = Unnamed(login.PrivateKey!.TrimEnd() + "\n");
        await using var known = Unnamed(string.Concat(hostKeys));
        await using var bastionKey = Unnamed(login.Hops[0].PrivateKey ?? "");
        var hosts = login.Hops.Select(hop => HostOf(hop, PathOf(hop.PrivateKey is null ? key : bastionKey)));
        await using var configuration = Unnamed(Configuration(string.Concat(hosts), PathOf(known)));

        string[] jump = login.Hops.Count > 1 ? ["-J", string.Join(',', login.Hops.SkipLast(1).Select(hop => hop.Node))] : [];
        string[] words = command.Length > 0 ? [command] : [];
        try
        {
            using var ssh = Process.Start("ssh", ["-F", PathOf(configuration), .. jump, "--", login.Hops[^1].Node, .. words]);
            await using var stopping = cancellationToken.Register(ssh.Kill);
            await ssh.WaitForExitAsync(CancellationToken.None);
            return ssh.ExitCode;
        }
        catch (Win32Exception)
        {
            throw new CommandException("The program 'ssh' was not found. Install OpenSSH's client.", ExitCodes.BadInput);
        }
    }

    private static string HostOf(SshHop hop, string key) => $"""
        Host {Word(hop.Node)}
          HostName {Word(hop.Address)}
          HostKeyAlias {Word(hop.Node)}
          Port {hop.Port}
          User {Word(hop.User)}
          IdentityFile "{key}"

        """;

    private static string Configuration(string hosts, string known) => $"""
        IdentitiesOnly yes
        BatchMode yes
        UserKnownHostsFile "{known}"
        GlobalKnownHostsFile /dev/null
        StrictHostKeyChecking yes
        CheckHostIP no
        UpdateHostKeys no
        ConnectTimeout 30
        ServerAliveInterval 15
        {hosts}
        """;

    private static string Word(string value) => ConfigText.Word(value, "ssh_config");

    private static string PathOf(FileStream file) =>
        Platform.IsLinux ? $"/proc/{Environment.ProcessId}/fd/{file.SafeFileHandle.DangerousGetHandle()}" : file.Name;

    private static FileStream Unnamed(string text)
    {
        var options = Platform.PrivateFile(FileAccess.ReadWrite);
        if (!Platform.IsLinux)
            (options.Options, options.Share) = (FileOptions.DeleteOnClose, FileShare.ReadWrite | FileShare.Delete);

        var file = new FileStream(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), options);
        if (Platform.IsLinux)
            File.Delete(file.Name);
        file.Write(Encoding.UTF8.GetBytes(text));
        return file;
    }
}
