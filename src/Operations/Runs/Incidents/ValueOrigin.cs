using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Operations.Runs.Incidents;

/// <summary>Finds where a wrong value in a user's workflow came from.</summary>
internal static class ValueOrigin
{
    /// <summary>Null unless the step has refused a value.</summary>
    public static Cause? Of(ActivityExecutionContext step, Exception fault)
    {
        if (fault is FaultException { Code: FaultException.NoValue } lacking)
            return OfLacking([.. GivenInput.Of(step)], lacking.Input);
        if (fault is not MasterplanException { Cause: Cause.WrongConfiguration or Cause.WrongValue } refusal)
            return null;

        return Of([.. GivenInput.Of(step)], refusal, name => $"{step.GetWorkflowInput<object>(name)}");
    }

    /// <summary>A fault names the input, the path or the value.</summary>
    public static Cause Of(IReadOnlyList<GivenInput> inputs, MasterplanException fault, Func<string, string> valueOfRunInput)
    {
        var faults = (fault as ConfigurationException)?.Faults ?? [];
        var fields = faults.Select(one => one.Path.Split('.', '[')[0]).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var candidates = inputs.Where(input => input.Name != "Cluster").ToList();
        var named = candidates.Find(input => fields.Contains(input.Name) || input.DisplayName == fault.Input);
        if (named is not null)
            return Of(named, IsRefused);
        if (typeof(ClusterSpec).GetProperties().Any(field => fields.Contains(field.Name)))
        {
            var written = candidates.Find(input => input.Name == "Spec");
            return written is null ? new Cause.WrongSpecValue() : Of(written, IsRefused);
        }

        var holder = candidates.Find(input => input.WorkflowInputs.Any(IsRefused))
            ?? candidates.Find(input => input.Value.Trim() == fault.Value?.Trim());
        return holder is null ? new Cause.WrongValue() : Of(holder, IsRefused);

        bool IsRefused(string input) => valueOfRunInput(input).Trim() == fault.Value?.Trim();
    }

    /// <summary>The name is that of the run's input without a value. It is null for a variable or an output.</summary>
    private static Cause OfLacking(IReadOnlyList<GivenInput> inputs, string? name)
    {
        if (name is not null)
            return new Cause.WrongRunInput(name);

        var reader = inputs.FirstOrDefault(input => input.IsOfEarlierStep);
        return reader is null ? new Cause.WrongValue() : new Cause.WrongEarlierValue(reader.DisplayName);
    }

    private static Cause Of(GivenInput input, Func<string, bool> isRefused)
    {
        var refused = input.WorkflowInputs.FirstOrDefault(isRefused);
        if (refused is not null)
            return new Cause.WrongRunInput(refused);
        if (input.IsOfEarlierStep)
            return new Cause.WrongEarlierValue(input.DisplayName);
        if (input.WorkflowInputs.Count > 0)
            return new Cause.WrongRunInput(input.WorkflowInputs[0]);

        return new Cause.WrongStepInput(input.DisplayName);
    }
}
