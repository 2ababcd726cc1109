namespace Masterplan.Activities.Tests.Nodes.Programs;

/// <summary>What a bash script calls on its own machine, as far as its text shows. A computed name is left out.</summary>
internal sealed class ShellCalls
{
    private const int DeepestNesting = 10;

    private static readonly string[] Builtins =
        (": . [ alias break cd continue declare echo exit export false for getopts hash kill let local mapfile popd printf pushd pwd "
            + "read readarray readonly return select set shift shopt source test true type typeset ulimit umask unset wait").Split(' ');

    /// <summary>The programs and builtins that start another program, with their options that take the next word.</summary>
    private static readonly Dictionary<string, Starter> Starters = new(StringComparer.Ordinal)
    {
        ["sudo"] = new("-u -g -C -D -p -T --user --group --chdir"),
        ["env"] = new("-u -C --unset --chdir"),
        ["timeout"] = new("-k -s --kill-after --signal", Operands: 1),
        ["flock"] = new("-w -E --timeout --conflict-exit-code", Operands: 1),
        ["xargs"] = new("-a -d -E -I -L -n -P -s"),
        ["nice"] = new("-n"),
        ["ionice"] = new("-c -n"),
        ["stdbuf"] = new("-i -o -e"),
        ["nohup"] = new(""),
        ["setsid"] = new(""),
        ["watch"] = new("-n --interval"),
        ["unshare"] = new("--propagation"),
        ["nsenter"] = new("-t --target"),
        ["systemd-run"] = new("-p -u -E --property --unit --setenv --description --on-active --on-calendar --uid"),
        ["command"] = new("") { IsBuiltin = true },
        ["exec"] = new("-a") { IsBuiltin = true },
        ["time"] = new("") { IsBuiltin = true },
    };

    private readonly List<string> _programs = [];
    private readonly HashSet<string> _functions = new(StringComparer.Ordinal);

    /// <summary>Names or paths, in the order of their first use.</summary>
    public IEnumerable<string> Programs => _programs.Except(_functions);

    /// <summary>The files of redirections.</summary>
    public List<string> Files { get; } = [];

    public static ShellCalls Of(string script)
    {
        var calls = new ShellCalls();
        calls.AddScript(script, depth: 0);
        return calls;
    }

    /// <summary>For a command that runs without a shell, and so without builtins.</summary>
    public static ShellCalls Of(IReadOnlyList<string> words, string input = "")
    {
        var calls = new ShellCalls();
        calls.AddProgram([.. words], [input], depth: 0);
        return calls;
    }

    private static bool IsShell(string program) => Path.GetFileName(program) is "sh" or "bash";

    /// <summary>These options of nsenter lead to the files of a container.</summary>
    private static bool EntersOtherFiles(string option) =>
        option.Split('=')[0] is "--mount" or "--all" or "--root" || (option is ['-', not '-', ..] && option.AsSpan().ContainsAny("mar"));

    private void AddScript(string script, int depth)
    {
        if (depth > DeepestNesting)
            return;

        AddInterpreter(script, depth);
        var reader = new ShellReader(script);
        _functions.UnionWith(reader.Functions);
        foreach (var command in reader.Commands)
        {
            Files.AddRange(command.Files);
            AddCommand([.. command.Words], command.Inputs, depth);

            // Such a here-document is a program that the script writes.
            foreach (var input in command.Inputs)
                AddInterpreter(input, depth);
        }
    }

    private void AddInterpreter(string script, int depth)
    {
        if (script.TrimStart().Split('\n', 2)[0] is ['#', '!', .. var line])
            AddProgram(line.Split([' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries), [], depth + 1);
    }

    private void AddCommand(string[] words, List<string> inputs, int depth)
    {
        switch (words)
        {
            case ["command", "-v" or "-V", ..] or ["type" or "hash", ..]:
                break;
            case ["eval", .. var parts]:
                AddScript(string.Join(' ', parts), depth + 1);
                break;
            case ["trap", .. var arguments]:
                AddScript(arguments is [not ['-', ..] and var handler, _, ..] ? handler : "", depth + 1);
                break;
            case [var first, ..] when !Builtins.Contains(first):
                AddProgram(words, inputs, depth);
                break;
        }
    }

    private void AddProgram(string[] words, List<string> inputs, int depth)
    {
        if (words is not [{ Length: > 0 } program, .. var arguments] || program.Contains('$') || depth > DeepestNesting)
            return;

        var name = Path.GetFileName(program);
        var starter = Starters.GetValueOrDefault(name);
        if (starter is not { IsBuiltin: true })
            _programs.Add(program);

        if (IsShell(program))
            AddShell(arguments, inputs, depth + 1);
        else if (name == "find")
            AddActionsOfFind(arguments, depth + 1);
        else if (starter is not null)
            AddStarted(name, starter, arguments, inputs, depth + 1);
    }

    private void AddShell(string[] arguments, List<string> inputs, int depth)
    {
        var option = Array.FindIndex(arguments, word => word is ['-', not '-', ..] && word.Contains('c'));
        if (option >= 0)
            AddScript(arguments.ElementAtOrDefault(option + 1) ?? "", depth);
        else
            inputs.ForEach(input => AddScript(input, depth));
    }

    private void AddActionsOfFind(string[] arguments, int depth)
    {
        foreach (var (index, _) in arguments.Index().Where(one => one.Item is "-exec" or "-execdir"))
            AddProgram([.. arguments.Skip(index + 1).TakeWhile(word => word is not (";" or "+"))], [], depth);
    }

    private void AddStarted(string name, Starter starter, string[] arguments, List<string> inputs, int depth)
    {
        var (place, operands) = (0, starter.Operands);
        for (; place < arguments.Length; place++)
        {
            var word = arguments[place];
            if (name == "nsenter" && EntersOtherFiles(word))
                return;

            if (starter.Options.Split(' ').Contains(word))
                place++;
            else if (!word.StartsWith('-') && !word.Contains('=') && operands-- == 0)
                break;
        }

        string[] started = [.. arguments.Skip(place)];
        if (name == "watch" || (name == "flock" && arguments.ElementAtOrDefault(place - 1) == "-c"))
            AddScript(string.Join(' ', started), depth);
        else if (starter.IsBuiltin)
            AddCommand(started, inputs, depth);
        else
            AddProgram(started, inputs, depth);
    }

    /// <summary>The operands are the words between its options and the program.</summary>
    private sealed record Starter(string Options, int Operands = 0)
    {
        public bool IsBuiltin { get; init; }
    }
}
