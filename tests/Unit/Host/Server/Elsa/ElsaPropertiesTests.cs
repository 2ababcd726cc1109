using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Tests.Support;

namespace Masterplan.Host.Tests.Server.Elsa;

/// <summary>An Elsa server silently drops a property that its activity lacks.</summary>
public sealed class ElsaPropertiesTests
{
    /// <summary>The inputs and outputs in the activity descriptors of Elsa 3.8.</summary>
    private const string OfElsa = """
        Elsa.BulkDispatchWorkflows workflowDefinitionId items defaultItemInputKey correlationIdFunction input waitForCompletion startNewTrace channelName
        Elsa.Cron cronExpression
        Elsa.End
        Elsa.Event eventName result
        Elsa.ExecuteWorkflow workflowDefinitionId correlationId input waitForCompletion result
        Elsa.Fault code category faultType message
        Elsa.FlowDecision condition
        Elsa.FlowJoin mode
        Elsa.FlowSwitch cases mode
        Elsa.Flowchart
        Elsa.ForEach items currentValue
        Elsa.HttpEndpoint path supportedMethods authorize policy requestTimeout requestSizeLimit fileSizeLimit allowedFileExtensions blockedFileExtensions allowedMimeTypes exposeRequestTooLargeOutcome exposeFileTooLargeOutcome exposeInvalidFileExtensionOutcome exposeInvalidFileMimeTypeOutcome parsedContent files file routeData queryStringData headers result
        Elsa.ParallelForEach items
        Elsa.SetName value
        Elsa.SetVariable variable value
        Elsa.Start
        """;

    private static readonly string[] Structure =
        ["id", "name", "type", "version", "metadata", "customProperties", "start", "activities", "connections", "variables", "body"];

    [Fact]
    public void Shipped_workflows_use_only_properties_that_elsa_or_the_module_has()
    {
        var known = OfElsa.Split('\n').Select(line => line.Split(' ')).SelectMany(words => words.Skip(1), (words, name) => $"{words[0]}.{name}");
        var used = Directory.GetFiles(Repository.PathOf("workflows"), "*.json", SearchOption.AllDirectories)
            .SelectMany(file => PropertiesIn(JsonNode.Parse(File.ReadAllText(file))))
            .ToList();

        used.ShouldContain("Elsa.BulkDispatchWorkflows.maxConcurrency");
        used.Except(known.Concat(OfModule()), StringComparer.OrdinalIgnoreCase).ShouldBeEmpty();
    }

    /// <summary>The module is compiled only where Elsa's packages are, so its source is read.</summary>
    private static IEnumerable<string> OfModule() =>
        from file in Directory.GetFiles(Repository.PathOf("src/Activities/Composition/ElsaServer"))
        from type in Regex.Matches(File.ReadAllText(file), @"class (\w+) : Elsa\..*?\n}", RegexOptions.Singleline)
        from input in Regex.Matches(type.Value, @"public Input<\S+ (\w+)")
        select $"Elsa.{type.Groups[1]}.{input.Groups[1]}";

    private static IEnumerable<string> PropertiesIn(JsonNode? node)
    {
        if (node is not JsonObject fields)
            return (node as JsonArray ?? []).SelectMany(PropertiesIn);

        var type = $"{fields["type"]}";
        var own = type.StartsWith("Elsa.", StringComparison.Ordinal) ? fields.Select(field => field.Key).Except(Structure) : [];
        return own.Select(name => $"{type}.{name}").Concat(fields.SelectMany(field => PropertiesIn(field.Value)));
    }
}
