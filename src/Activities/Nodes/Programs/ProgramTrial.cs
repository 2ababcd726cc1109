using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Nodes.Programs;

/// <summary>Tries programs on a node, with one command. trial.sh is its other half.</summary>
internal static class ProgramTrial
{
    public const string Name = "masterplan-programs";
    public const string End = "tried";

    public static string Script { get; } = ReadScript();

    public static NodeCommand CommandOf(IEnumerable<NodeProgram> programs)
    {
        var trials = programs.SelectMany(program => new[] { program.Name, program.SoundOutput, program.Trial });
        return new(["bash", "-s", Name, .. trials], Script);
    }

    public static List<ProgramFault> FaultsIn(CommandResult result)
    {
        var lines = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (!lines.Contains(End))
            return [ProgramFault.OfLaunch("bash", result)];

        const string Prefix = $"{ProgramFault.Key} ";
        return
        [
            .. from line in lines
               where line.StartsWith(Prefix, StringComparison.Ordinal)
               select ProgramFault.Parse(line[Prefix.Length..]),
        ];
    }

    /// <summary>The control of a reading that looks bad. Null if its programs work, so that the reading counts.</summary>
    public static async Task<ProgramFault?> FindFaultAsync(
        INode node, CancellationToken cancellationToken, params string[] programs)
    {
        var command = CommandOf(programs.Select(name => NodePrograms.Find(name)!));
        return FaultsIn(await node.RunAsync(command, cancellationToken)).FirstOrDefault();
    }

    /// <summary>Throws a transient fault that names a program which does not work.</summary>
    public static async Task RequireAsync(INode node, CancellationToken cancellationToken, params string[] programs)
    {
        if (await FindFaultAsync(node, cancellationToken, programs) is { } fault)
            throw fault.ToException(node.Name);
    }

    private static string ReadScript()
    {
        using var reader = new StreamReader(typeof(ProgramTrial).Assembly.GetManifestResourceStream("Programs/trial.sh")!);
        return reader.ReadToEnd();
    }
}
