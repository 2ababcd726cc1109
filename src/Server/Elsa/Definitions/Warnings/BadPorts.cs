using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Server.Elsa.Definitions.Warnings;

/// <summary>The ports that say that a step has not done its work. A person's no is not among them.</summary>
internal static class BadPorts
{
    /// <summary>A step takes these ports only after it has waited.</summary>
    private static readonly string[] Late = ["Timed out", "Timeout", "Not met", "Silent"];

    private static readonly string[] Prompt = [IMayFail.Port, "Worse", "Failed to connect", "Unmatched status code"];

    /// <summary>The ports of these steps have names of the author's choice.</summary>
    private static readonly string[] Choices = ["Elsa.FlowSwitch", "Elsa.FlowFork"];

    public static bool IsBad(DrawnLine line) =>
        !Choices.Contains(line.Source.Type) && (IsLate(line) || Prompt.Contains(line.Port) || line.Port is ['4' or '5', _, _]);

    public static bool IsLate(DrawnLine line) => Late.Contains(line.Port);

    /// <summary>The name of the port, if a container runs this step only after a failure.</summary>
    public static string? Holding(DrawnStep step) => step.Slot switch
    {
        "failedToConnect" => "Failed to connect",
        "timeout" => "Timeout",
        "unmatchedStatusCode" => "Unmatched status code",
        "childFaulted" => "Child Faulted",
        "expectedStatusCodes" when $"{step.Node.Parent!["statusCode"]}" is ['4' or '5', _, _] status => status,
        _ => null,
    };
}
