using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions.Assemblies;
using Masterplan.Runtime.Definitions.Expressions;

namespace Masterplan.Runtime.Definitions;

internal sealed class DefinitionReader(
    IActivityRegistry registry, ActivityFolder folder, WorkflowActivities workflows, ExpressionChecker expressions, RuntimeOptions runtime)
{
    private static readonly JsonDocumentOptions Lenient = new(
        )
    { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, AllowDuplicateProperties = false };

    public IActivityRegistry Registry => registry;

    public WorkflowActivities Workflows => workflows;

    public RuntimeOptions Options => runtime;

    public ActivityFolder Folder => folder;

    /// <summary>A reader for definitions that are published together, and may embed each other.</summary>
    public DefinitionReader With(IEnumerable<JsonObject> staged) =>
        new(registry, folder, workflows.With(staged), expressions, runtime);

    public static JsonObject Parse(string json, string name)
    {
        try
        {
            var document = JsonNode.Parse(json, documentOptions: Lenient) as JsonObject
                ?? throw new DefinitionException(name, [new DefinitionFault("$", "A definition is a JSON object.")]);
            // The parser accepts half of a surrogate pair, which would throw wherever the string is first read.
            if (json.Contains(@"\ud", StringComparison.OrdinalIgnoreCase))
                _ = document.ToJsonString();
            return document;
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException)
        {
            throw new DefinitionException(name, [new DefinitionFault("$", $"A string is not valid Unicode. {e.Message}")]);
        }
        catch (JsonException e)
        {
            throw new DefinitionException(name,
                [new DefinitionFault("$",
                    $"This is not JSON: line {e.LineNumber + 1}, character {e.BytePositionInLine + 1}. {e.Message}")]);
        }
    }

    public WorkflowGraph Read(JsonObject document)
    {
        var (graph, faults) = TryRead(document);
        return graph
            ?? throw new DefinitionException(References.Text(document["definitionId"]) ?? References.Text(document["name"]) ?? "?", faults);
    }

    public (WorkflowGraph? Graph, IReadOnlyList<DefinitionFault> Faults) TryRead(JsonObject document) =>
        TryRead(document, new DefinitionScope(expressions));

    public IReadOnlyList<StepWarning> IgnoredInputs(JsonObject document)
    {
        var scope = new DefinitionScope(expressions);
        TryRead(document, scope);
        return scope.IgnoredInputs;
    }

    /// <summary>For the test of one step. Other steps may be unfinished, and the graph has no frames.</summary>
    public WorkflowGraph ReadAround(JsonObject step)
    {
        var document = step.Root.AsObject();
        var scope = new DefinitionScope(expressions);
        var root = Build(document, scope);

        var faults = scope.Faults.Where(fault => IsBelow(fault, step) || !IsBelow(fault, document["root"]!)).ToList();
        if (faults.Count > 0)
            throw new DefinitionException(((Workflow)root.Activity).DefinitionId, StepNames.Locate(faults, document, registry));
        return new(root, recordsOutputs: true);

        static bool IsBelow(DefinitionFault fault, JsonNode owner) =>
            $"$.{fault.Path}.".StartsWith($"{owner.GetPath()}.", StringComparison.Ordinal);
    }

    private (WorkflowGraph? Graph, IReadOnlyList<DefinitionFault> Faults) TryRead(JsonObject document, DefinitionScope scope)
    {
        var root = Build(document, scope);
        if (scope.Faults.Count > 0)
            return (null, scope.Faults);
        AddFrames(root, document);
        return (new WorkflowGraph(root, RecordsOutputs(document) || scope.UsedRecordOutputs), []);
    }

    private ActivityNode Build(JsonObject document, DefinitionScope scope)
    {
        var builder = new ActivityBuilder(this, scope);
        if (References.Text(document["definitionId"]) is not { Length: > 0 })
            scope.Fault("definitionId", "The definition has no definitionId.");
        var workflow = ReadEnvelope(document, scope);
        scope.Using = [workflow.DefinitionId];
        var root = new ActivityNode(workflow, ActivityDescriptors.Of(typeof(Workflow)), null);
        scope.Enter(workflow.Variables.ToList());
        if (document["root"] is null)
            scope.Fault("root", "The definition has no root activity.");
        else
            workflow.Root = builder.BuildBelow(root, document["root"], "root");
        return root;
    }

    /// <summary>A frame's node lies beside the root's, because stored runs refer to the paths of the nodes.</summary>
    private void AddFrames(ActivityNode node, JsonObject document)
    {
        var workflow = (Workflow)node.Activity;
        foreach (var frame in runtime.Frames(document))
        {
            var unreachable = UnreachableSteps.IdsIn(document);
            frame.Drawn = [.. TypesFrom(node.Children[0], unreachable)];
            frame.Body = workflow.Frame ?? workflow.Root;
            workflow.Frame = (Activity)frame;

            // The drawing may use the same ids.
            new ActivityBuilder(this, new(expressions)).AddOwnStep(node, workflow.Frame, "root");
        }
    }

    private static IEnumerable<string> TypesFrom(ActivityNode node, HashSet<string> unreachable)
    {
        if (node.Activity is IComposite || unreachable.Contains(node.Activity.Id))
            return [];

        var below = node.Children.SelectMany(child => TypesFrom(child, unreachable));
        return below.Prepend(node.Activity.Type);
    }

    private static bool RecordsOutputs(JsonObject document) =>
        document["root"]!.ToJsonString() is var text
            && (JavaScriptGlobals.OutputCall().IsMatch(text) || text.Contains("getLastResult", StringComparison.Ordinal));

    /// <summary>Returns null and records the faults in the embedding definition if the workflow cannot run.</summary>
    public Workflow? ReadUsed(JsonObject document, ActivityNode user, string path, DefinitionScope outer)
    {
        var scope = new DefinitionScope(expressions);
        var workflow = ReadEnvelope(document, scope);
        if (outer.Using.Contains(workflow.DefinitionId))
        {
            outer.Fault(path, $"The workflow '{workflow.DefinitionId}' would use itself.");
            return null;
        }

        outer.UsedRecordOutputs |= RecordsOutputs(document);
        scope.Using = [.. outer.Using, workflow.DefinitionId];
        workflow.NodeId = $"{user.NodeId}:{workflow.Id}";
        var node = new ActivityNode(workflow, ActivityDescriptors.Of(typeof(Workflow)), user);
        user.Children.Add(node);
        scope.Enter(workflow.Variables.ToList());
        if (document["root"] is { } root)
            workflow.Root = new ActivityBuilder(this, scope).BuildBelow(node, root, "root");
        if (workflow.Root is not null)
            AddFrames(node, document);
        outer.UsedRecordOutputs |= scope.UsedRecordOutputs;
        foreach (var fault in scope.Faults)
            outer.Fault(path, $"In the workflow '{workflow.DefinitionId}' that is used here: {fault}", fault.MissingActivity);
        return scope.Faults.Count == 0 ? workflow : null;
    }

    private static Workflow ReadEnvelope(JsonObject document, DefinitionScope scope)
    {
        scope.Inputs = ArgumentReader.Arguments(document["inputs"], "inputs", scope);
        scope.Outputs = ArgumentReader.Arguments(document["outputs"], "outputs", scope);
        var options = document["options"] as JsonObject;
        var strategy = References.Text(options?["incidentStrategyType"]);
        return new Workflow
        {
            Id = "Workflow1",
            NodeId = "Workflow1",
            DefinitionId = References.Text(document["definitionId"]) ?? "",
            Name = References.Text(document["name"]),
            CustomProperties = ActivityBuilder.Map(document["customProperties"]),
            Variables = ArgumentReader.Variables(document["variables"], "variables", scope),
            Inputs = scope.Inputs,
            Outputs = scope.Outputs,
            FaultsOnIncident = strategy is null or "" ? null : strategy.Contains("FaultStrategy", StringComparison.Ordinal),
            Activation = ActivationOf(References.Text(options?["activationStrategyType"])),
        };
    }

    /// <summary>Elsa's type name may be assembly-qualified.</summary>
    private static ActivationStrategy ActivationOf(string? typeName)
    {
        var name = (typeName ?? "").Split(',')[0].Trim();
        return name[(name.LastIndexOf('.') + 1)..] switch
        {
            "SingletonStrategy" => ActivationStrategy.Singleton,
            "CorrelationStrategy" => ActivationStrategy.Correlation,
            "CorrelatedSingletonStrategy" => ActivationStrategy.CorrelatedSingleton,
            "QueuedSingletonStrategy" => ActivationStrategy.QueuedSingleton,
            "QueuedCorrelatedSingletonStrategy" => ActivationStrategy.QueuedCorrelatedSingleton,
            _ => ActivationStrategy.Always,
        };
    }
}

public sealed class DefinitionException(string definition, IReadOnlyList<DefinitionFault> faults)
    : RuntimeException($"Workflow definition '{definition}' cannot be used:{string.Concat(faults.Select(fault => $"\n  {fault}"))}")
{
    public IReadOnlyList<DefinitionFault> Faults { get; } = faults;

    /// <summary>The first of the user's own activities that this host lacks.</summary>
    public string? MissingActivity => Faults.Select(fault => fault.MissingActivity).FirstOrDefault(type => type is not null);
}

public sealed class DefinitionInUseException(string definitionId, int version, string userDefinitionId)
    : RuntimeException($"Version {version} of '{definitionId}' was not "
        + $"deleted: '{userDefinitionId}' uses it as an activity. Change and publish that definition first.");

public sealed class DraftChangedException(string definitionId, int version)
    : RuntimeException($"Somebody else has changed '{definitionId}' meanwhile, in version {version}. Nothing was saved.");

public sealed class WorkflowIsCalledException(string callers)
    : RuntimeException($"{callers} Nothing was changed. Change the callers first, or add ?force=true to the request.");

public sealed class DefinitionNotFoundException(string definitionId, string wanted)
    : RuntimeException($"Workflow definition '{definitionId}' has no {wanted} version. Import or publish it first.");
