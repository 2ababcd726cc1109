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
        await using var configuration = Unnamed(Configuration(login.Hops, PathOf(key), PathOf(known)));

        string[] jump = login.Hops is [var master, _] ? ["-J", master.Node] : [];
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

    private static string Configuration(IEnumerable<SshHop> hops, string key, string known)
    {
        var hosts = string.Concat(hops.Select(hop =>
            $"Host {Word(hop.Node)}\n  HostName {Word(hop.Address)}\n  HostKeyAlias {Word(hop.Node)}\n"));
        return $"""
            User core
            IdentityFile "{key}"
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
    }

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
