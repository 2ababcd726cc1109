using System.Collections;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Server.Elsa.Descriptors;

/// <summary>The type names are the ones that definitions contain.</summary>
internal static class Choices
{
    public static readonly object[] StorageDrivers =
    [
        StorageDriver("WorkflowInstanceStorageDriver", "Workflow Instance", priority: 5),
        StorageDriver("MemoryStorageDriver", "Memory", priority: 0),
    ];

    private static object StorageDriver(string type, string name, int priority) => new
    {
        TypeName = $"Elsa.Workflows.{type}, Elsa.Workflows.Core", DisplayName = name, Priority = priority, Deprecated = false,
    };

    public static readonly ExpressionSyntax[] Expressions =
    [
        ExpressionSyntax.Of("Literal", isBrowsable: false),
        ExpressionSyntax.Of("Object", isBrowsable: false, language: "json"),
        ExpressionSyntax.Of("Json", isBrowsable: false, language: "json"),
        ExpressionSyntax.Of("Variable"),
        ExpressionSyntax.Of("Input"),
        ExpressionSyntax.Of("JavaScript", language: "javascript"),
        ExpressionSyntax.Of("CSharp", language: "csharp") with { DisplayName = "C#" },
        ExpressionSyntax.Of("Liquid", language: "liquid"),
    ];

    public static readonly Choice[] IncidentStrategies =
    [
        new("ContinueWithIncidentsStrategy", "Continue with incidents",
            "The run waits until somebody retries, skips or cancels. Other branches continue."),
        new("FaultStrategy", "Fault", "The run ends as faulted."),
    ];

    public static readonly Choice[] ActivationStrategies =
    [
        new("Elsa.Workflows.ActivationValidators.AllowAlwaysStrategy, Elsa.Workflows.Core", "Always",
            "Any number of runs at the same time."),
        new("Elsa.Workflows.Runtime.ActivationValidators.CorrelatedSingletonStrategy, Elsa.Workflows.Runtime", "Correlated singleton",
            "No run starts while another of this workflow with the same correlation id is under way."),
        new("Elsa.Workflows.Runtime.ActivationValidators.CorrelationStrategy, Elsa.Workflows.Runtime", "Correlation",
            "No run starts while one of any workflow with the same correlation id is under way."),
        new("Elsa.Workflows.Runtime.ActivationValidators.SingletonStrategy, Elsa.Workflows.Runtime", "Singleton",
            "No run starts while another of this workflow is under way."),
        new("Masterplan.QueuedSingletonStrategy", "Singleton with queue",
            "One run of this workflow works at a time. Up to 100 others wait for their turn."),
        new("Masterplan.QueuedCorrelatedSingletonStrategy", "Correlated singleton with queue",
            "The same for each correlation id, which is usually the cluster."),
    ];

    public static readonly Choice[] LogPersistenceStrategies =
    [
        new("Elsa.Workflows.LogPersistence.Strategies.Inherit, Elsa.Workflows.Core", "Inherit", "As the workflow says."),
        new("Elsa.Workflows.LogPersistence.Strategies.Include, Elsa.Workflows.Core", "Include",
            "Inputs and outputs are kept with each execution, except those that may hold secrets."),
        new("Elsa.Workflows.LogPersistence.Strategies.Exclude, Elsa.Workflows.Core", "Exclude",
            "Inputs and outputs are not kept with executions."),
    ];

    public static readonly CommitChoice[] WorkflowCommitStrategies =
    [
        new("ActivityExecuted", "After each activity",
            "State is saved after each activity; a killed process loses at most the activity under way."),
    ];

    public static readonly CommitChoice[] ActivityCommitStrategies =
    [
        new("Executed", "After it has run", "State is saved when the activity has ended or waits."),
    ];
}

internal sealed record Choice(string TypeName, string DisplayName, string Description);

internal sealed record CommitChoice(string Name, string DisplayName, string Description);

internal sealed record ExpressionSyntax(string Type, string DisplayName, bool IsSerializable, bool IsBrowsable,
    IReadOnlyDictionary<string, string> Properties)
{
    public static ExpressionSyntax Of(string type, bool isBrowsable = true, string? language = null) =>
        new(type, type, IsSerializable: true, isBrowsable,
            language is null ? new Dictionary<string, string>() : new() { ["MonacoLanguage"] = language });
}

internal static class InputEditors
{
    public static JsonObject Specification(InputDescriptor input)
    {
        var choices = Items(Choices(input));
        return input.UIHint switch
        {
            InputUIHints.DropDown when input.Type == typeof(HttpStatusCode) => DropDown(Choices(input), WithNumber),
            InputUIHints.DropDown when choices.Length > 0 => DropDown(Choices(input)),
            InputUIHints.CheckList when choices.Length > 0 => new()
            {
                ["checklist"] = new JsonObject
                {
                    ["checkList"] = new JsonObject { ["items"] = new JsonArray(choices), ["isFlagsEnum"] = false },
                },
            },
            InputUIHints.RadioList when choices.Length > 0 =>
                new() { ["radiolist"] = new JsonObject { ["radioList"] = new JsonObject { ["items"] = new JsonArray(choices) } } },
            InputUIHints.CodeEditor when input.Options is string language =>
                new() { ["code-editor"] = new JsonObject { ["language"] = language } },
            _ => [],
        };
    }

    public static JsonObject DropDown(IEnumerable<string> choices, Func<string, string>? textOf = null) =>
        new() { ["dropdown"] = new JsonObject { ["selectList"] = new JsonObject { ["items"] = new JsonArray(Items(choices, textOf)) } } };

    private static JsonNode[] Items(IEnumerable<string> choices, Func<string, string>? textOf = null) =>
        [.. choices.Select(choice => new JsonObject { ["text"] = textOf?.Invoke(choice) ?? choice, ["value"] = choice })];

    private static string WithNumber(string status) => $"{(int)Enum.Parse<HttpStatusCode>(status)} {status}";

    private static IEnumerable<string> Choices(InputDescriptor input)
    {
        if (input.Options is IEnumerable and not string)
            return ((IEnumerable)input.Options).Cast<object?>().Select(option => option?.ToString() ?? "");
        var type = Nullable.GetUnderlyingType(input.Type) ?? input.Type;
        return type.IsEnum ? Enum.GetNames(type) : [];
    }
}
