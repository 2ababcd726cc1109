using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Operations.Setup;
using YamlDotNet.Core;

namespace Masterplan.Server.Elsa.Definitions.Files;

/// <summary>The YAML with the mocks of one workflow.</summary>
internal sealed record ResultsFile(string Name, string Text)
{
    /// <summary>Returns null and adds to the faults if the file cannot be read.</summary>
    public static ResultsFile? Load(string path, string name, List<ConfigurationFault> faults)
    {
        try
        {
            return new(name, UserInput.Document(path));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            faults.Add(new(name, $"It cannot be read: {exception.Message}"));
            return null;
        }
    }

    /// <summary>The cases are usable only if no fault was added. With a cluster, the nodes are checked too.</summary>
    public CannedCases Read(JsonObject workflow, List<ConfigurationFault> faults, ClusterPlan? cluster = null)
    {
        var (root, problem) = Parse(Text ?? "");
        if (problem is not null)
        {
            faults.Add(new(Name ?? "", problem));
            return CannedCases.None;
        }

        var found = new List<ConfigurationFault>();
        var cases = new ResultsReader(workflow, cluster).Read(new(root, "", found));
        faults.AddRange(found.Select(fault => new ConfigurationFault(Name ?? "", $"{fault}")));
        return cases;
    }

    private static (JsonNode? Root, string? Problem) Parse(string text)
    {
        if (text.Contains('\0'))
            return (null, "It has a zero byte. Save the file as UTF-8.");

        try
        {
            var yaml = new KubernetesYaml(text, allowsDuplicateKeys: false, AliasBudget.OfNewText());
            return (JsonDocuments.Read(text) ?? [.. yaml.Documents()]) switch
            {
                [] => (null, "It is empty. Write 'results' or 'cases' into it."),
                [var only] => (only.Root, UserText.FaultOf(only.Root, text)),
                [_, var second, ..] => (null, $"Line {second.Line} begins a second document. List several under 'cases'."),
            };
        }
        catch (YamlException exception)
        {
            return (null, $"Line {exception.Start.Line} is not valid YAML: {exception.Message}");
        }
        catch (Exception exception) when (exception is InvalidOperationException or ArgumentException or OverflowException)
        {
            // YamlDotNet reports some unclosed brackets and bad escapes like this, without a place.
            return (null, "It is not valid YAML. Check its brackets, quotes and escapes.");
        }
    }
}

/// <summary>The usual results apply to a run without a case.</summary>
internal sealed record CannedCases(IReadOnlyList<CannedResult> Usual, IReadOnlyList<CannedCase> Cases)
{
    public static CannedCases None { get; } = new([], []);
}

/// <summary>One way through a workflow. The first matching result applies, and the usual ones are last.</summary>
internal sealed record CannedCase(string Name, IReadOnlyList<CannedResult> Results)
{
    public Dictionary<string, string> Inputs { get; init; } = [];

    /// <summary>How the run must end. Null accepts any end.</summary>
    public string? Status { get; init; }

    public IReadOnlyList<JsonObject> Reaches { get; init; } = [];

    public IReadOnlyList<JsonObject> Avoids { get; init; } = [];
}
