using Masterplan.Activities.Safeguards.Frames;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>How the body of 'For each node' has ended for one node. The program is its last command or Job.</summary>
internal sealed record NodeResult(string Node, string? Error, ProgramResult? Program)
{
    private static readonly JsonProperty<ProgramResult> LastProgram = new("Program");

    /// <summary>Does nothing outside 'For each node'.</summary>
    public static void NoteProgram(ActivityExecutionContext step, ProgramResult program)
    {
        if (step.Activity is NodeTurn)
            step.Set(LastProgram, program);
        else if (step.ParentActivityExecutionContext is { } owner)
            NoteProgram(owner, program);
    }

    /// <summary>Each node has a property of its own in the loop, so that no turn parses the results of the others.</summary>
    public static void Store(ActivityExecutionContext turn, string node, string? error)
    {
        var result = new NodeResult(node, error, turn.Get(LastProgram));
        turn.ParentActivityExecutionContext!.Set(KeyOf(node), result);
    }

    /// <summary>Nodes that have not had their turn are left out.</summary>
    public static List<NodeResult> ListOf(ActivityExecutionContext loop, IEnumerable<string> nodes) =>
        [.. nodes.Select(node => loop.Get(KeyOf(node))).OfType<NodeResult>()];

    public Dictionary<string, object?> ToFields() => new()
    {
        ["node"] = Node,
        ["succeeded"] = Error is null,
        ["error"] = Error ?? "",
        ["exitCode"] = Program is { Interruption: null } ? Program.ExitCode : null,
        ["output"] = Program?.Output ?? "",
    };

    private static JsonProperty<NodeResult> KeyOf(string node) => new($"Result of {node}");
}
