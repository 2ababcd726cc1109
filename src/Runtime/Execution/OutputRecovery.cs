using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

/// <summary>A new version may read or bind outputs that the run has kept only in the records of its steps, or not at all.</summary>
internal sealed class OutputRecovery(WorkflowExecutionContext workflow, WorkflowGraph target)
{
    private OutputRegister Register => workflow.Outputs;

    public IEnumerable<string> Obstacles(IEnumerable<string> finished) =>
        from step in finished.Order(StringComparer.Ordinal).Select(workflow.Graph.FindByNodeId).OfType<ActivityNode>()
        from binding in NewBindings(step)
        where IsLost(step, binding.Output)
        select $"The step '{step.ShownName}' has finished without keeping its output '{binding.Output}', "
            + $"so '{binding.Variable.Name}' would have no value.";

    public async Task RunAsync(RuntimeDbContext context)
    {
        var latest = new Dictionary<string, Record>();
        var records = context.Executions
            .Where(record => record.InstanceId == workflow.Id)
            .OrderBy(record => record.CompletedAt ?? record.StartedAt)
            .Select(record => new Record(record.NodeId, record.StartedAt, record.Outputs));
        var order = 0;
        await foreach (var record in records.AsAsyncEnumerable())
            latest[record.NodeId] = record with { Order = order++ };

        foreach (var record in latest.Values.OrderBy(record => record.Order))
        {
            if (workflow.Graph.FindByNodeId(record.NodeId) is not { } step)
                continue;

            var outputs = RuntimeJson.Deserialize<Dictionary<string, object?>>(record.Outputs ?? "{}")!;
            Recover(step, outputs, name => IsInParallelLoop(step) || !LogPersistence.KeepsOutput(step, name));
            NoteLastResult(step);
            Bind(step, record.StartedAt, outputs);
        }

        // A container has no record until it ends, but a loop's child knows its current value.
        foreach (var running in workflow.Contexts.Values.Where(one => one.Children.Count > 0))
        {
            var values = running.OrderedChildren[0].Blocks.Values.ToDictionary(block => block.Variable.Name, block => block.Get());
            Recover(running.ActivityNode, values, name => IsInParallelLoop(running.ActivityNode) || !values.ContainsKey(name));
        }

        if (Register.Executions.Count > 0)
            workflow.Checkpoint.Parts[PartKeys.Outputs] = RuntimeJson.Serialize(Register);
    }

    /// <summary>The records do not say to which round they belong.</summary>
    private static bool IsInParallelLoop(ActivityNode step) =>
        step.Parent is { } parent && (parent.Activity is IRunsRoundsAtOnce || IsInParallelLoop(parent));

    private static Variable? VariableOf(ActivityNode step, string name) =>
        (step.Descriptor.Outputs.FirstOrDefault(output => output.Name == name)?.Of(step.Activity) as Output)?.Target;

    private IEnumerable<(string Output, Variable Variable)> NewBindings(ActivityNode step) =>
        from changed in new[] { target.FindByNodeId(step.NodeId) }.OfType<ActivityNode>()
        from output in changed.Descriptor.Outputs
        let variable = VariableOf(changed, output.Name)
        where variable is not null && variable.Id != VariableOf(step, output.Name)?.Id
        select (output.Name, variable);

    private bool IsLost(ActivityNode step, string name) => workflow.Graph.Records(step.NodeId, name)
        ? Register.Lost.GetValueOrDefault(workflow.Graph.KeyOf(step.Activity))?.Contains(name) == true
        : !LogPersistence.KeepsOutput(step, name);

    private bool IsNewlyRead(ActivityNode step, string name) =>
        target.Records(step.NodeId, name) && !workflow.Graph.Records(step.NodeId, name);

    private void Recover(ActivityNode step, Dictionary<string, object?> values, Func<string, bool> isLost)
    {
        var key = workflow.Graph.KeyOf(step.Activity);
        foreach (var name in step.Descriptor.Outputs.Select(output => output.Name).Where(name => IsNewlyRead(step, name)))
        {
            Register.Executions[key] = OutputRegister.Recovered;
            Register.ByActivity.TryAdd(key, []);
            Register.Lost.TryAdd(key, []);
            Register.ByActivity[key].Remove(name);
            Register.Lost[key].Remove(name);
            if (isLost(name))
                Register.Lost[key].Add(name);
            else if (values.TryGetValue(name, out var value))
                Register.ByActivity[key][name] = value;
        }
    }

    private void NoteLastResult(ActivityNode step)
    {
        var key = workflow.Graph.KeyOf(step.Activity);
        if (workflow.Graph.RecordsOutputs || !target.RecordsOutputs)
            return;

        if (Register.Lost.GetValueOrDefault(key)?.Contains(OutputRegister.Result) == true)
            Register.LastResultLostBy = step.ShownName;
        else if (Register.ByActivity.GetValueOrDefault(key)?.TryGetValue(OutputRegister.Result, out var result) == true)
            (Register.LastResult, Register.LastResultLostBy) = (result, null);
    }

    /// <summary>A variable that has a value keeps it. One in a loop's body gets no output of an earlier round.</summary>
    private void Bind(ActivityNode step, DateTimeOffset startedAt, Dictionary<string, object?> recorded)
    {
        var kept = Register.ByActivity.GetValueOrDefault(workflow.Graph.KeyOf(step.Activity)) ?? [];
        foreach (var (name, variable) in NewBindings(step))
        {
            var value = recorded.GetValueOrDefault(name)
                ?? (workflow.Graph.Records(step.NodeId, name) ? kept.GetValueOrDefault(name) : null);
            var owners = workflow.Contexts.Values.Where(owner => Declares(owner, variable)).ToList();
            if (value is null || owners is not [var owner] || owner.StartedAt > startedAt)
                continue;
            if (owner.Blocks.GetValueOrDefault(variable.Id) is not { Json: not "null" })
                Assign(owner, variable, value);
        }
    }

    private bool Declares(ActivityExecutionContext owner, Variable variable) =>
        target.FindByNodeId(owner.NodeId)?.Activity is IVariableContainer container && container.Variables.Contains(variable);

    private void Assign(ActivityExecutionContext owner, Variable variable, object value)
    {
        try
        {
            workflow.Declare(owner, variable);
            workflow.SetBlock(owner.Blocks[variable.Id], value);
        }
        catch (FormatException wrongType)
        {
            workflow.RootContext.AddExecutionLogEntry("Warning", $"The variable '{variable.Name}' keeps its default. {wrongType.Message}");
        }
    }

    private sealed record Record(string NodeId, DateTimeOffset StartedAt, string? Outputs)
    {
        public int Order { get; init; }
    }
}
