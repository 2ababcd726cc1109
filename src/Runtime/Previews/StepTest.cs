using System.Collections.ObjectModel;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;
using NamedValues = System.Collections.Generic.IReadOnlyDictionary<string, object?>;

namespace Masterplan.Runtime.Previews;

/// <summary>A step in its definition's JSON, and the values that a run would have when it gets there.</summary>
public sealed record StepTest(JsonObject Step)
{
    public NamedValues Input { get; init; } = ReadOnlyDictionary<string, object?>.Empty;

    /// <summary>By id. An unknown id declares a variable of that name.</summary>
    public NamedValues Variables { get; init; } = ReadOnlyDictionary<string, object?>.Empty;

    /// <summary>The properties that the steps around this one would have set.</summary>
    public NamedValues Properties { get; init; } = ReadOnlyDictionary<string, object?>.Empty;

    /// <summary>The outputs of other steps, by the step's id and the output's name.</summary>
    public IReadOnlyDictionary<string, NamedValues> Outputs { get; init; } = ReadOnlyDictionary<string, NamedValues>.Empty;

    /// <summary>The step becomes the only child of its workflow, so no connection leads on, and no loop repeats it.</summary>
    internal ActivityExecutionContext Arrange(WorkflowExecutionContext workflow)
    {
        var step = workflow.Graph.OwnNodes.First(node => node.Parent is not null && node.Activity.Id == $"{Step["id"]}");
        var root = workflow.AddContext(null, workflow.Graph.Root, StateOf(workflow.Graph.Root, parent: null, ActivityStatus.Running));
        workflow.InputData = Input.ToDictionary();
        workflow.Missing = new();

        for (var owner = step.Parent; owner is not null; owner = owner.Parent)
        {
            foreach (var variable in (owner.Activity as IVariableContainer)?.Variables ?? [])
                workflow.Declare(root, variable);
        }

        foreach (var other in workflow.Graph.OwnNodes.Where(node => node != step))
            SetOutputs(other, root);
        foreach (var (id, value) in Variables)
            root.SetVariable(root.Blocks.GetValueOrDefault(id)?.Variable.Name ?? id, value);
        foreach (var (name, value) in Properties)
            root.SetProperty(name, value);

        return workflow.AddContext(root, step, StateOf(step, root.Id, ActivityStatus.Pending));

        ContextState StateOf(ActivityNode node, string? parent, ActivityStatus status) => new()
        {
            Id = IdentityGenerator.NextId(),
            ParentId = parent,
            NodeId = node.NodeId,
            Status = status,
            Sequence = workflow.Instance.NextWork(),
        };
    }

    private void SetOutputs(ActivityNode step, ActivityExecutionContext root)
    {
        var workflow = root.WorkflowExecutionContext;
        var given = Outputs.GetValueOrDefault(step.Activity.Id);
        foreach (var output in step.Descriptor.Outputs)
        {
            var value = given?.GetValueOrDefault(output.Name);
            if (value is null)
            {
                workflow.Missing!.Add(step, output, root);
                continue;
            }

            workflow.Outputs.Set(step.Activity.Id, OutputRegister.Recovered, output.Name, Values.Plain(value));
            var target = (output.Of(step.Activity) as Output)?.Target;
            if (target is not null && root.FindBlock(target) is not null)
                root.Set(target, value);
        }
    }
}

/// <summary>The inputs are as a journal shows them.</summary>
public sealed record TestedStep(NamedValues Inputs, NamedValues Outputs, IReadOnlyList<string> Outcomes)
{
    /// <summary>False if the visitor has stood in for the step, or for the steps inside it.</summary>
    public bool WasExecuted { get; init; }

    /// <summary>In a run, the step would now wait, as for its next attempt.</summary>
    public bool Waits { get; init; }

    public string? Error { get; init; }

    /// <summary>See <see cref="ActivityExecutionContext.MissingOutput"/>.</summary>
    public string? MissingOutput { get; init; }
}
