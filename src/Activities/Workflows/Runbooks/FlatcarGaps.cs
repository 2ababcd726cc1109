using System.Text.RegularExpressions;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>
/// The usual things of other distributions that Flatcar's image lacks.
/// No list of its files is published, so a program that is not named here is assumed to exist.
/// Source: coreos-base/coreos and the profiles in flatcar/scripts, branch flatcar-4757.
/// </summary>
internal static partial class FlatcarGaps
{
    private const string UseJob = "Use 'Run Job' with an image that has it.";

    private static readonly (string Names, string Advice)[] Gaps =
    [
        ("python pip pipx perl cpan ruby gem node nodejs npm npx php java lua go gcc cc g++ make", UseJob),
        ("apt apt-get apt-cache apt-key aptitude add-apt-repository dpkg snap yum dnf microdnf rpm zypper apk pacman emerge",
            "It has no package manager. Use 'Run Job' with an image that has the software."),
        ("zsh fish dash ksh", "Use bash."),
        ("crontab at", "Use a schedule of your workflow, or a timer of systemd."),
        ("service chkconfig update-rc.d", "Use systemctl."),
        ("ufw firewall-cmd", "Use the spec's firewall rules, iptables or nft."),
        ("netplan nmcli", "Use networkctl."),
        ("killall pstree fuser", "Use pkill, ps or lsof."),
        ("telnet nmap", "Use socat or nc."),
        ("kubectl helm kubeadm", "Use the steps for Kubernetes objects, or 'Run Job'."),
        ("ansible ansible-playbook aws s3cmd exo yq psql pg_dump mysql mysqldump redis-cli sqlite mail sendmail", UseJob),
        ("htop iotop iostat sar mtr tree tmux screen nano emacs man", UseJob),
    ];

    private static readonly Dictionary<string, string> AdviceByName = Gaps
        .SelectMany(gap => gap.Names.Split(' ').Select(name => KeyValuePair.Create(name, gap.Advice)))
        .ToDictionary(StringComparer.Ordinal);

    /// <summary>One warning for each thing that the command needs. The files are those that the spec writes to the node.</summary>
    public static List<string> WarningsFor(string command, IEnumerable<string> files)
    {
        var commands = ShellPlaces.CommandsOf(ListOrPattern().Replace(command.ReplaceLineEndings("\n"), ""));
        var devices =
            from redirection in Redirection().Matches(command)
            select $"The command needs {redirection.Groups["device"]}, which Flatcar's bash lacks. Use socat, nc or curl.";

        // /opt/bin is in the command's PATH. A command that checks for a program has another way.
        var installed = files.Concat(OwnProgram().Matches(command).Select(path => path.Value));
        var known = SoughtOrDefined().Matches(command).Select(found => found.Groups["name"].Value);
        var provided = installed.Where(path => OwnProgram().IsMatch(path)).Concat(known).Select(Path.GetFileName);
        var programs =
            from program in commands.Select(ProgramOf).Except(provided)
            let name = SystemFolder().Replace(program, "")
            let advice = AdviceByName.GetValueOrDefault(Version().Replace(name, ""))
            where advice is not null
            select $"The command needs {name}, which Flatcar lacks. {advice}";

        return [.. devices.Concat(programs).Distinct()];
    }

    private static string ProgramOf(IReadOnlyList<string> words) =>
        BeforeProgram().Replace($"{string.Join(' ', words)} ", "").Split(' ')[0];

    /// <summary>Keywords, assignments, and the usual programs that start another one, with their options.</summary>
    [GeneratedRegex(@"\A((-[ugI] \S+|if|then|elif|else|do|while|until|[!{]|sudo|env|timeout|nice|xargs|exec|time|\w+=\S*|[-\d]\S*) )*")]
    private static partial Regex BeforeProgram();

    /// <summary>The items of an array and the patterns of a case look like commands.</summary>
    [GeneratedRegex(@"=\([^()]*\)|(?<=(\bin|;;) +|^ *)\(?[\w|*. -]+\)", RegexOptions.Multiline)]
    private static partial Regex ListOrPattern();

    [GeneratedRegex(@"(\b(command -v|which|type|hash|function) (?<name>[\w.+-]+))|(?<![\w.+-])(?<name>[\w.+-]+) ?\(\)")]
    private static partial Regex SoughtOrDefined();

    [GeneratedRegex("[<>] *[\"']?(?<device>/dev/(tcp|udp))/")]
    private static partial Regex Redirection();

    [GeneratedRegex(@"/opt/bin/[\w.+-]+")]
    private static partial Regex OwnProgram();

    [GeneratedRegex(@"\A(/usr(/local)?)?/s?bin/")]
    private static partial Regex SystemFolder();

    /// <summary>As in python3.12.</summary>
    [GeneratedRegex(@"(?<=\A(python|pip|perl|ruby|php|lua|sqlite))[0-9.]+\z")]
    private static partial Regex Version();
}
