using System.Collections.Concurrent;
using System.Reflection;

namespace Masterplan.Activities.Workflows.Steps;

/// <summary>A variable without a value yields an empty name, which many servers take for "all".</summary>
internal static class EmptyInputs
{
    private static readonly ConcurrentDictionary<Type, PropertyInfo[]> RequiredTexts = new();

    /// <summary>Null if every required text of the step has a value. Publishing a workflow checks only its literals.</summary>
    public static ConfigurationException? FaultOf(ActivityExecutionContext context)
    {
        foreach (var property in RequiredTexts.GetOrAdd(context.Activity.GetType(), FindRequiredTexts))
        {
            var input = (Input<string>?)property.GetValue(context.Activity);
            if (!string.IsNullOrWhiteSpace(context.Get(input)))
                continue;
            if (context.Activity is DurableActivity step && step.HasDefault(context, property.Name))
                continue;

            var name = property.GetCustomAttribute<InputAttribute>()?.DisplayName ?? property.Name;
            var problem = $"The required input '{name}' is empty. Check its expression and the inputs of the run.";
            return new("The step", "", problem) { Input = name };
        }

        return null;
    }

    /// <summary>Whether a path, without its leading slash, has a part that names nothing.</summary>
    public static bool LacksName(string path) => path.Split('/').Any(part => part.Trim() is "" or "." or "..");

    public static ConfigurationException Refusal(string request) =>
        new($"The request '{request}'", "", "A name in it is empty, so it was not sent.");

    /// <summary>The definition contains the value. Any other value may come from a caller.</summary>
    public static bool IsWritten(this Input? input) =>
        input?.Expression?.Type is null or "Literal" or "Object";

    private static PropertyInfo[] FindRequiredTexts(Type activity) => Array.FindAll(
        activity.GetProperties(),
        property => property.PropertyType == typeof(Input<string>) && property.IsDefined(typeof(RequiredAttribute)));
}
