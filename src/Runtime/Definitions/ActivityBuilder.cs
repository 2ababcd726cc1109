using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions.Assemblies;
using Masterplan.Runtime.Definitions.Expressions;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Definitions;

internal sealed class ActivityBuilder(DefinitionReader reader, DefinitionScope scope)
{
    private ActivityNode? _parent;
    private WorkflowDrawing? _drawing;

    public DefinitionScope Scope { get; } = scope;

    /// <summary>Returns null and records the faults if the activity cannot be built.</summary>
    public Activity? Build(JsonNode? node, string path)
    {
        if (node is not JsonObject json)
        {
            Scope.Fault(path, "An activity is missing here.");
            return null;
        }

        var type = References.Text(json["type"]);
        var used = type is null || reader.Registry.Find(type) is { WorkflowDefinitionId: null } ? null : reader.Workflows.Resolve(json);
        if ((used?.Descriptor ?? (type is null ? null : reader.Registry.Find(type))) is not { } descriptor)
        {
            RefuseType(type, $"{path}.type");
            return null;
        }

        var activity = descriptor.Create();
        ReadIdentity(activity, json, path);
        var parent = _parent;
        _parent = new ActivityNode(activity, descriptor, parent);
        parent?.Children.Add(_parent);
        ReadMembers(activity, descriptor, json, path);
        NoteIgnoredInputs(activity, descriptor, json, path);
        AddOwnSteps(_parent, path);
        if (activity is IGivesVerdict judging && Drawn(json) is { } drawn)
            _parent.Handling = new(drawn, judging.Verdict);
        if (activity is WorkflowDefinitionActivity user && used is { } found)
        {
            (user.Type, user.Version) = (descriptor.TypeName, descriptor.Version);
            user.DeclaredOutcomes = [.. descriptor.Ports.Where(port => port.Type == PortType.Flow).Select(port => port.Name)];
            user.Workflow = reader.ReadUsed(found.Document, _parent, path, Scope);
        }
        else if (activity is WorkflowDefinitionActivity)
            Scope.Fault($"{path}.type", $"The activity names no version of '{type}' that is usable as an activity.");

        _parent = parent;
        return activity;
    }

    private void RefuseType(string? type, string path)
    {
        if (type is null)
            Scope.Fault(path, "The activity has no type.");
        else if (ActivityFolder.MayDefine(type))
            Scope.Fault(path, $"The activity type '{type}' is unknown. {reader.Folder.ExplainAbsence()}", missingActivity: type);
        else
            Scope.Fault(path, $"The activity type '{type}' is unknown.");
    }

    public Activity? BuildBelow(ActivityNode parent, JsonNode? node, string path)
    {
        _parent = parent;
        return Build(node, path);
    }

    /// <summary>Adds a step that no definition contains.</summary>
    public void AddOwnStep(ActivityNode owner, Activity step, string path)
    {
        step.NodeId = $"{owner.NodeId}:{step.Id}";
        Scope.TakeId(step.Id, path);

        var node = new ActivityNode(step, ActivityDescriptors.Of(step.GetType()), owner);
        owner.Children.Add(node);
        AddOwnSteps(node, path);
    }

    private void AddOwnSteps(ActivityNode owner, string path)
    {
        foreach (var step in (owner.Activity as IComposite)?.Steps ?? [])
        {
            step.Id = $"{owner.Activity.Id}.{step.Id}";
            AddOwnStep(owner, step, path);
        }
    }

    private DrawnStep? Drawn(JsonObject step) => (_drawing ??= new(step.Root.AsObject())).Find(step);

    private bool IsRequired(InputDescriptor input) => input.IsRequired && !_parent!.IsSupplied(input.Name);

    private void ReadIdentity(Activity activity, JsonObject json, string path)
    {
        activity.Id = References.Text(json["id"]) ?? "";
        if (activity.Id.Length == 0)
            Scope.Fault($"{path}.id", "The activity has no id.");
        else
            Scope.TakeId(activity.Id, path);
        activity.NodeId = _parent is null ? activity.Id : $"{_parent.NodeId}:{activity.Id}";
        activity.Name = References.Text(json["name"]);
        activity.Metadata = Map(json["metadata"]);
        activity.CustomProperties = Map(json["customProperties"]);
        activity.CanStartWorkflow = TriggerFlag.IsSet(json);
    }

    public static Dictionary<string, object> Map(JsonNode? node) =>
        node is JsonObject json
            ? json.Where(member => member.Value is not null).ToDictionary(member => member.Key, member => Values.Plain(member.Value)!)
            : [];

    private void ReadMembers(Activity activity, ActivityDescriptor descriptor, JsonObject json, string path)
    {
        var container = activity as IVariableContainer;
        if (container is not null)
        {
            container.Variables = ArgumentReader.Variables(json["variables"], $"{path}.variables", Scope);
            Scope.Enter(container.Variables.ToList());
        }

        foreach (var input in descriptor.Inputs)
            ReadInput(activity, input, json, path);
        foreach (var output in descriptor.Outputs)
            ReadOutput(activity, output, json, path);
        ReadPorts(activity, descriptor, json, path);
        (activity as IReadsDefinition)?.Read(json, path, this);
        if (container is not null)
            Scope.Leave();
    }

    /// <summary>No fault, because every release has accepted them, and Elsa's activities have inputs that ours lack.</summary>
    private void NoteIgnoredInputs(Activity activity, ActivityDescriptor descriptor, JsonObject json, string path)
    {
        foreach (var (name, member) in json)
        {
            var value = ((member as JsonObject)?["expression"] as JsonObject)?["value"];
            if (value is null || References.Text(value) is "" || descriptor.Inputs.Any(input => input.JsonName == name))
                continue;
            var known = string.Join(", ", descriptor.Inputs.Where(input => input.IsBrowsable).Select(input => input.JsonName));
            Scope.IgnoredInputs.Add(new(activity.Id, $"{path}.{name}: The step '{StepNames.Of(json)}' ignores '{name}', "
                + $"because {descriptor.TypeName} has no such input. It has: {(known.Length > 0 ? known : "none")}."));
        }
    }

    private void ReadInput(Activity activity, InputDescriptor input, JsonObject json, string path)
    {
        var inputPath = $"{path}.{input.JsonName}";
        var node = json[input.JsonName];
        if (node is null)
        {
            if (IsRequired(input) && input.Of(activity) is null)
                Scope.Fault(inputPath, $"The input '{input.DisplayName}' is required.");
            return;
        }

        if (input.IsWrapped)
            ReadWrapped(activity, input, node, inputPath);
        else if (activity is not IReadsDefinition)
            ReadRaw(activity, input, node, inputPath);
    }

    private void ReadWrapped(Activity activity, InputDescriptor input, JsonNode node, string path)
    {
        if (node is not JsonObject json || !json.ContainsKey("expression"))
        {
            Scope.Fault(path, "An input needs the members 'typeName' and 'expression'.");
            return;
        }

        if (json["expression"] is null && !IsRequired(input))
            return;
        var expression = ReadTemplate(activity, input, json["expression"])
            ?? Scope.ReadExpression(json["expression"], input.Type, $"{path}.expression");
        if (expression is null)
            return;
        if (IsRequired(input) && expression is { Type: "Literal", Value: null or "" })
            Scope.Fault($"{path}.expression.value", $"The input '{input.DisplayName}' is required.");
        input.Give(activity, expression);
    }

    /// <summary>The inputs of a trigger that starts its workflow are read before there is a run.</summary>
    private Expression? ReadTemplate(Activity activity, InputDescriptor input, JsonNode? expression)
    {
        var template = TextTemplate.Read(expression);
        if (template is null || (activity is ITrigger && activity.CanStartWorkflow))
            return null;

        return reader.Options.ExpandsReferences(_parent!.Descriptor, input) ? template : null;
    }

    private void ReadRaw(Activity activity, InputDescriptor input, JsonNode node, string path)
    {
        try
        {
            input.Property!.SetValue(activity, Values.To(node, input.Type));
        }
        catch (FormatException e)
        {
            Scope.Fault(path, e.Message);
        }
    }

    private void ReadOutput(Activity activity, OutputDescriptor output, JsonObject json, string path)
    {
        if (json[output.JsonName] is not JsonObject bound || bound["memoryReference"] is not JsonObject reference
            || References.Text(reference["id"]) is not { Length: > 0 } id)
        {
            // Activities can set an output without checking whether it is bound.
            if (output.Of(activity) is null)
                output.Give(activity, target: null);
            return;
        }

        // Elsa accepts outputs that are bound to undeclared variables, and its designer creates them. Their values are ignored.
        output.Give(activity, Scope.FindVariable(id) ?? (Scope.Outputs.Any(candidate => candidate.Name == id) ? new Variable(id) : null));
    }

    private void ReadPorts(Activity activity, ActivityDescriptor descriptor, JsonObject json, string path)
    {
        foreach (var property in descriptor.ClrType.GetProperties().Where(property => property.CanWrite))
        {
            var name = ActivityDescriptors.JsonName(property.Name);
            if (typeof(Activity).IsAssignableFrom(property.PropertyType) && json[name] is { } child)
                property.SetValue(activity, Build(child, $"{path}.{name}"));
            else if (property.PropertyType == typeof(ICollection<Activity>) && json[name] is JsonArray children)
                property.SetValue(
                    activity, children.Select((item, index) => Build(item, $"{path}.{name}[{index}]")).OfType<Activity>().ToList());
        }
    }
}

/// <summary>For members other than inputs, outputs and ports.</summary>
internal interface IReadsDefinition
{
    void Read(JsonObject json, string path, ActivityBuilder builder);
}
