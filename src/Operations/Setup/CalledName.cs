using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Setup;

/// <summary>The words with which a shell starts this program: its name or path, or <c>dotnet</c> and its library.</summary>
internal sealed record CalledName(params IReadOnlyList<string> Words)
{
    /// <summary>A script that starts the program passes its own name in this variable. Tabs separate words.</summary>
    private const string Setting = "MASTERPLAN_CALLED_AS";

    /// <summary>.NET replaces the first argument with the path of the library. Linux keeps it here.</summary>
    private const string Arguments = "/proc/self/cmdline";

    public static CalledName Current { get; } = OfThisProcess();

    /// <summary>The name that shells look completions up by.</summary>
    public string Command => Words is [var only] ? Path.GetFileName(only) : "masterplan";

    /// <summary>The same program from any working directory.</summary>
    public CalledName FromAnywhere() => new([.. Words.Select(word => word.Contains('/') ? Path.GetFullPath(word) : word)]);

    public override string ToString() => Hint.Join(Words);

    private static CalledName OfThisProcess()
    {
        if (Settings.Variable(Setting) is { Length: > 0 } script)
            return new(script.Split('\t'));
        var program = Environment.ProcessPath!;
        var typed = File.Exists(Arguments) ? File.ReadAllText(Arguments).Split('\0')[0] : program;
        return Path.GetFileName(program) == "dotnet" ? new(typed, Environment.GetCommandLineArgs()[0]) : new(typed);
    }
}
