using Masterplan.Activities.Safeguards.Frames;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>How the body of 'For each node' has ended for one node. The program is its last command or Job.</summary>
internal sealed record NodeResult(string Node, string? Error, ProgramResult? Program)
{
    private const string ProgramKey = "Program";

    /// <summary>Does nothing outside 'For each node'.</summary>
    public static void NoteProgram(ActivityExecutionContext step, ProgramResult program)
    {
        if (step.Activity is NodeTurn)
            step.SetProperty(ProgramKey, JsonSerializer.Serialize(program));
        else if (step.ParentActivityExecutionContext is { } owner)
            NoteProgram(owner, program);
    }

    /// <summary>Each node has a property of its own in the loop, so that no turn parses the results of the others.</summary>
    public static void Store(ActivityExecutionContext turn, string node, string? error)
    {
        var result = new NodeResult(node, error, Read<ProgramResult>(turn, ProgramKey));
        turn.ParentActivityExecutionContext!.SetProperty(KeyOf(node), JsonSerializer.Serialize(result));
    }

    /// <summary>Nodes that have not had their turn are left out.</summary>
    public static List<NodeResult> ListOf(ActivityExecutionContext loop, IEnumerable<string> nodes) =>
        [.. nodes.Select(node => Read<NodeResult>(loop, KeyOf(node))).OfType<NodeResult>()];

    public Dictionary<string, object?> ToFields() => new()
    {
        ["node"] = Node,
        ["succeeded"] = Error is null,
        ["error"] = Error ?? "",
        ["exitCode"] = Program is { Interruption: null } ? Program.ExitCode : null,
        ["output"] = Program?.Output ?? "",
    };

    private static string KeyOf(string node) => $"Result of {node}";

    private static T? Read<T>(ActivityExecutionContext context, string key) where T : class =>
        context.GetProperty<string>(key) is { } json ? JsonSerializer.Deserialize<T>(json) : null;
}
