using System.Text.RegularExpressions;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Operations.Runs.Incidents;

/// <summary>
/// Where a wrong value in a user's workflow came from. An incident stores it as its cause, such as <c>run-input:Node</c>.
/// The name is that of the run's input, or else that of the step's.
/// </summary>
internal sealed record ValueOrigin(string Kind, string Name = "")
{
    public const string RunInput = "run-input";
    public const string StepInput = "step-input";
    public const string EarlierStep = "earlier-step";
    public const string Spec = "spec";
    public const string Unknown = "unknown";

    /// <summary>A shorter value, such as 1, occurs in many messages.</summary>
    private const int ShortestValue = 3;

    /// <summary>Null for any other cause.</summary>
    public static ValueOrigin? Parse(string? cause) => cause?.Split(':', 2) is [var kind, var name] ? new(kind, name) : null;

    /// <summary>Null unless the step has refused a value, and its fault has no cause of its own.</summary>
    public static ValueOrigin? Of(ActivityExecutionContext step, Exception fault)
    {
        var isOfValue = fault is ConfigurationException or StepInputException or FaultException { Code: FaultException.NoValue };
        if (!isOfValue || Causes.Of(fault) != Causes.Other)
            return null;

        return Of([.. GivenInput.Of(step)], fault, name => $"{step.GetWorkflowInput<object>(name)}");
    }

    /// <summary>The path of a fault says which value is wrong. Without one, it is the value or the name that the message quotes.</summary>
    public static ValueOrigin Of(IReadOnlyList<GivenInput> inputs, Exception fault, Func<string, string> valueOfRunInput)
    {
        var faults = (fault as ConfigurationException)?.Faults ?? [];
        var fields = faults.Select(one => one.Path.Split('.', '[')[0]).ToHashSet(StringComparer.OrdinalIgnoreCase);

        // Nearly every message names the cluster.
        var candidates = inputs.Where(input => input.Name != "Cluster").ToList();
        var atPath = candidates.Find(input => fields.Contains(input.Name));
        if (atPath is not null)
            return Of(atPath, IsQuoted);
        if (typeof(ClusterSpec).GetProperties().Any(field => fields.Contains(field.Name)))
        {
            var written = candidates.Find(input => input.Name == "Spec");
            return written is null ? new(Spec) : Of(written, IsQuoted);
        }

        var quoted = candidates.Find(input => Names(fault, input.Value) || input.WorkflowInputs.Any(IsQuoted))
            ?? candidates.Find(input => fault.Message.Contains($"'{input.DisplayName}'", StringComparison.Ordinal));
        return quoted is null ? new(Unknown) : Of(quoted, IsQuoted);

        bool IsQuoted(string input) =>
            Names(fault, valueOfRunInput(input)) || fault.Message.Contains($"input '{input}'", StringComparison.Ordinal);
    }

    public override string ToString() => $"{Kind}:{Name}";

    private static ValueOrigin Of(GivenInput input, Func<string, bool> isQuoted)
    {
        var quoted = input.WorkflowInputs.FirstOrDefault(isQuoted);
        if (quoted is not null)
            return new(RunInput, quoted);
        if (input.IsOfEarlierStep)
            return new(EarlierStep, input.DisplayName);

        return input.WorkflowInputs.Count > 0 ? new(RunInput, input.WorkflowInputs[0]) : new(StepInput, input.DisplayName);
    }

    private static bool Names(Exception fault, string value) =>
        value.Length >= ShortestValue && value.Length <= fault.Message.Length
        && Regex.IsMatch(fault.Message, $@"(?<![\w.]){Regex.Escape(value)}(?![\w-]|\.\w)");
}
