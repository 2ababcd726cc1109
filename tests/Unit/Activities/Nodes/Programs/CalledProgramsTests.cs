using System.Text;
using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Programs;
using Masterplan.Activities.Nodes.Ssh;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Nodes.Programs;

/// <summary>Every script, unit, step and remedy calls only programs of the table, and needs nothing that Flatcar lacks.</summary>
public sealed partial class CalledProgramsTests
{
    private static readonly string[] Folders = [Repository.PathOf("src", "Activities"), Repository.PathOf("src", "Operations")];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void Scripts_call_listed_programs()
    {
        var scripts = Sources("*.sh").Concat(NodePrograms.All.Select(program => program.Trial)).ToList();

        var called = scripts.SelectMany(script => ShellCalls.Of(script).Programs.Concat(StartedByFunctions(script)));

        ShouldBeListed(called, including: ["iptables-save", "socat", "dig", "systemd-run", "rm", "tail"]);
        scripts.SelectMany(script => FlatcarGaps.WarningsFor(script, [])).ShouldBeEmpty();
    }

    [Fact]
    public void Units_call_listed_programs()
    {
        var lines = FlatcarTests.Units().Concat(Sources("*.cs")).SelectMany(text => Found(UnitLine(), text));

        ShouldBeListed(lines.SelectMany(line => ShellCalls.Of(line).Programs), including: ["tar", "kubelet", "modprobe", "crictl", "rm"]);
    }

    [Fact]
    public void Steps_call_listed_programs()
    {
        var commands = Sources("*.cs").SelectMany(CommandsIn).ToList();

        var calls = commands.ConvertAll(words => ShellCalls.Of(words));

        string[] expected = ["busctl", "flock", "ctr", "nsenter", "curl", "journalctl", "df", "cut", "rmdir", "sleep", "grep", "etcdutl", "mv"];
        ShouldBeListed(calls.SelectMany(call => call.Programs), expected);
        calls.SelectMany(call => call.Files).ShouldAllBe(file => !file.StartsWith("/dev/tcp") && !file.StartsWith("/dev/udp"));
    }

    [Fact]
    public void Remedies_call_listed_programs()
    {
        var code = Sources("*.cs").SelectMany(source => source.Split('\n')).Where(line => !line.TrimStart().StartsWith("//"));
        var commands = code.SelectMany(line => Found(RemedyLine(), line));

        ShouldBeListed(commands.SelectMany(line => ShellCalls.Of(line).Programs), including: ["ip", "crictl", "xargs"]);
    }

    /// <summary>A user's pod may run a program of the same name.</summary>
    [Fact]
    public void Nothing_kills_processes_by_name()
    {
        var sources = Sources("*.cs").Concat(Sources("*.sh"));

        sources.SelectMany(source => source.Split('\n')).ShouldNotContain(line => Regex.IsMatch(line, @"\b(pkill|killall)( -|"", )"));
    }

    [Fact]
    public void The_page_for_owners_calls_listed_programs_and_deletes_nothing()
    {
        var page = File.ReadAllText(Repository.PathOf("docs", "without-masterplan.md"));
        var commands = Found(ShellBlock(), page).SelectMany(block => new ShellReader(block).Commands).ToList();

        var onNodes = commands.FindAll(command => command.Words is ["on", _, _, ..]);
        var called = onNodes.SelectMany(command => ShellCalls.Of(command.Words[2..], string.Concat(command.Inputs)).Programs).ToList();

        ShouldBeListed(called, including: ["tar", "systemctl", "crictl", "etcdctl", "etcdutl", "curl", "mv", "cut"]);
        commands.Count(command => command.Words is ["ssh", ..]).ShouldBe(1, "Only the function 'on' may reach a node.");
        called.Intersect(["rm", "rmdir", "dd"]).ShouldBeEmpty();
        page.ShouldNotMatch(@"teardown|--start-empty|\]\(");
    }

    [Fact]
    public async Task The_ssh_connection_calls_listed_programs()
    {
        var session = new RecordingSession();
        var target = new NodeTarget("lab", "lab-master-1", "10.0.0.1", SshKey.Create("test"));
        using var connection = new SshConnection(target, _ => Task.FromResult<ISshSession>(session), TimeProvider.System);
        await connection.EnterAsync(Token);
        await using var node = new SshNode("lab-master-1", connection);

        await node.InspectAsync(["/a"], Token);
        await node.UploadAsync([new("/a/b", new byte[1], "0600")], Token);
        await node.ReadAsync("/a", 0, 1, Token);
        await node.WriteAsync("/a", 0, new byte[1], Token);
        await node.DeleteAsync(["/a"], Token);
        await node.FetchAsync(new("https://example.org/a", "00", "/a/b", "0755"), Token);
        await node.ClientAddressAsync(Token);

        ShouldBeListed(session.Programs, including: ["sudo", "timeout", "stat", "base64", "chown", "dd", "curl", "sha512sum"]);
    }

    /// <summary>The known programs prove that the search still finds each way to write a command.</summary>
    private static void ShouldBeListed(IEnumerable<string> called, string[] including)
    {
        var names = called.Select(program => Path.GetFileName(program)).Distinct().ToList();

        including.Except(names).ShouldBeEmpty();
        names.Where(name => NodePrograms.Find(name) is null).ShouldBeEmpty("Add it to NodePrograms, with its package in flatcar/scripts.");
    }

    private static IEnumerable<string> Sources(string pattern) =>
        from folder in Folders
        from file in Directory.EnumerateFiles(folder, pattern, SearchOption.AllDirectories)
        where !Path.GetRelativePath(folder, file).Split('/').Any(part => part is "bin" or "obj")
        select File.ReadAllText(file);

    /// <summary>In probe.sh, gives and send take two words and a command, which may begin with the way into a pod.</summary>
    private static IEnumerable<string> StartedByFunctions(string script) =>
        from command in new ShellReader(script).Commands
        let words = command.Words is ["gives" or "send", _, _, .. var started] ? started : command.Words
        where words != command.Words || words is ["${}", ..]
        from program in ShellCalls.Of([.. words.SkipWhile(word => word.StartsWith('$') && word != "$BASH")]).Programs
        select program;

    /// <summary>Each list of words that becomes a command. A constant of the same file is replaced by its text.</summary>
    private static IEnumerable<string[]> CommandsIn(string source)
    {
        var constants = Constant().Matches(source).ToLookup(match => match.Groups["name"].Value, match => match.Groups["it"].Value);
        var lists = Found(CommandWords(), source);
        if (CallsNode().IsMatch(source))
            lists = lists.Concat(Found(NamedWords(), source));

        return lists.Select(list => Word().Matches(list).Select(WordOf).ToArray());

        string WordOf(Match word) => word.Groups["it"].Success
            ? word.Groups["it"].Value.Replace("{NodePaths.Binaries}", "/opt/bin").Replace("{", "${")
            : constants[word.Value].FirstOrDefault("$computed").Replace("{NodePaths.Downloads}", "/opt");
    }

    private static IEnumerable<string> Found(Regex regex, string text) => regex.Matches(text).Select(match => match.Groups["it"].Value);

    [GeneratedRegex("""(^\s*|"|\\n)Exec(Start|Stop|Reload|Condition)\w*=[-+!@:]*(\{NodePaths.Binaries\})?(?<it>[^"\n{]+)""", RegexOptions.Multiline)]
    private static partial Regex UnitLine();

    [GeneratedRegex("""(NodeCommand\(|NodeCommand \w+(\([^)]*\))? =>?\s*new\(|\.(Run|Ask)Async\(\s*new\(|[^.\w]NumberAsync\(|(?<=return )new\((?="sync")|\.MustRunAsync\(\s*[\w.]*[tT]oken,|\.EnterAsync\((?=\[)|SystemdRun\(\w+, \w+,)\s*\[?\s*(?<it>((\$?"[^"]*"|[\w.]+|\.\. \w+)\s*,?\s*)+)""")]
    private static partial Regex CommandWords();

    /// <summary>Parts of commands, such as a prefix that several of them share.</summary>
    [GeneratedRegex("""string\[\] (argv|command|container|timer|move|Locked) =\s*\[\s*(?<it>((\$?"[^"]*"|[\w.]+)\s*,?\s*)+)""")]
    private static partial Regex NamedWords();

    [GeneratedRegex(@"\bnode\.(Must)?RunAsync\(")]
    private static partial Regex CallsNode();

    [GeneratedRegex("""\$?"(?<it>[^"]*)"|\.\. \w+|[\w.]+""")]
    private static partial Regex Word();

    [GeneratedRegex(""""const string (?<name>\w+) =\s*\$?("""(?<it>.*?)"""|"(?<it>[^"]*)";)"""", RegexOptions.Singleline)]
    private static partial Regex Constant();

    [GeneratedRegex("""(\bOn\([\w.!\[\]]+, |OnNode\(\w+, \w+, )(\$?"(?<it>[\w-]+) )|\bsudo (?<it>[a-z][\w-]*)""")]
    private static partial Regex RemedyLine();

    [GeneratedRegex("^```sh\n(?<it>.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex ShellBlock();

    private sealed class RecordingSession : ISshSession
    {
        public List<string> Programs { get; } = [];

        public bool IsConnected => true;

        public Task<CommandResult> RunAsync(string commandLine, ReadOnlyMemory<byte>? input)
        {
            var script = Encoding.UTF8.GetString(input.GetValueOrDefault().Span);
            Programs.AddRange(ShellCalls.Of($"{commandLine} <<'END OF INPUT'\n{script}").Programs);
            return Task.FromResult(new CommandResult(0, "", ""));
        }

        public Task<bool> AnswersAsync() => Task.FromResult(true);

        public void Dispose()
        {
        }
    }
}
