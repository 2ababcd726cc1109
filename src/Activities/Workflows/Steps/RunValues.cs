using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Workflows.Steps;

/// <summary>Expands references to inputs, variables and outputs in inputs that people see. A secret's reference stays text.</summary>
internal static class RunValues
{
    public static string GetText(this ActivityExecutionContext context, Input<string> input)
    {
        var text = context.Get(input) ?? "";
        return input.IsWritten() ? Expand(text, reference => context.ValueOf(reference).ToString()) : text;
    }

    /// <summary>For a plan, in which earlier steps may have left values unset. Such a text keeps its references.</summary>
    public static string GetKnownText(this ActivityExecutionContext context, Input<string> input)
    {
        try
        {
            return context.GetText(input);
        }
        catch (StepInputException)
        {
            return context.Get(input) ?? "";
        }
    }

    /// <summary>For an input that is JSON text, or an object.</summary>
    public static string GetJson(this ActivityExecutionContext context, Input<object> input)
    {
        var given = context.Get(input) ?? "";
        var text = given as string ?? JsonSerializer.Serialize(given);
        return input.IsWritten() ? Expand(text, reference => InJson(reference, context.ValueOf(reference))) : text;
    }

    /// <summary>After a wait, an Elsa server returns a variable as JSON, whatever its type was.</summary>
    public static JsonNode ValueOf(this ActivityExecutionContext context, ValueReference reference)
    {
        if (reference.IsOutput)
            return OutputOf(context, reference);

        object? value;
        if (reference.Source == "variable")
            value = context.GetVariable<object>(reference.Name);
        else
            context.TryGetWorkflowInput(reference.Name, out value);

        return JsonSerializer.SerializeToNode(value)
            ?? throw new StepInputException($"The {reference.Source} '{reference.Name}' has no value in this run.") { Value = "" };
    }

    private static JsonNode OutputOf(ActivityExecutionContext context, ValueReference reference)
    {
#if ELSA
        throw new StepInputException($"{reference} needs Masterplan's own server. Bind the output to a variable.");
#else
        return context.TryGetReferredOutput(reference.Name, out var value, out var fault)
            ? JsonSerializer.SerializeToNode(value)!
            : throw new StepInputException(fault);
#endif
    }

    private static string Expand(string text, Func<ValueReference, string> textOf) =>
        ValueReference.Replace(text, reference => reference.IsSecret ? reference.ToString() : textOf(reference));

    /// <summary>A longer string may be a spec, in which a value must not add a field.</summary>
    private static string InJson(ValueReference reference, JsonNode value)
    {
        if (!reference.IsInJsonString)
            return value.ToJsonString();

        var text = value.ToString();
        var beginsString = !(reference with { Start = reference.Start - 1 }).IsInJsonString;
        var isWholeString = beginsString && reference.After.StartsWith('"');
        if (!isWholeString && !text.All(letter => char.IsLetterOrDigit(letter) || " _./:@=+-".Contains(letter)))
            throw new StepInputException($"{reference} is part of a longer string, so it takes only letters, digits and ' _./:@=+-'.");

        return JsonSerializer.Serialize(text)[1..^1];
    }
}
