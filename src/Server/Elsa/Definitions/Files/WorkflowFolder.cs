using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Server.Elsa.Definitions.Files;

/// <summary>A user's folder of definitions, with its subfolders. Hidden files do not count.</summary>
internal static class WorkflowFolder
{
    /// <summary>Each workflow comes with the mocks beside it.</summary>
    public static IReadOnlyList<WorkflowFile> Read(DirectoryInfo folder, string subject)
    {
        var workflows = ReadDefinitions(folder, subject);
        var faults = new List<ConfigurationFault>();
        foreach (var path in FilesIn(folder, "*.results.*").Where(HasResults))
        {
            var name = Path.GetRelativePath(folder.FullName, path);
            var index = workflows.FindIndex(workflow => workflow.Name.Equals(WorkflowBeside(name), StringComparison.OrdinalIgnoreCase));
            if (index < 0)
                faults.Add(new(name, $"Its workflow '{WorkflowBeside(name)}' is missing. Name the file after its workflow's file."));
            else if (workflows[index].Results is { } other)
                faults.Add(new(name, $"'{other.Name}' has results for the same workflow. Remove one of them."));
            else
                workflows[index] = workflows[index] with { Results = ResultsFile.Load(path, name, faults) };
        }

        return faults.Count == 0 ? workflows : throw new ConfigurationException(subject, faults);
    }

    private static List<WorkflowFile> ReadDefinitions(DirectoryInfo folder, string subject)
    {
        if (!folder.Exists)
            throw new ConfigurationException(subject, "", $"There is no folder '{folder.FullName}'.");

        var workflows = new List<WorkflowFile>();
        var faults = new List<ConfigurationFault>();
        foreach (var path in FilesIn(folder))
        {
            var name = Path.GetRelativePath(folder.FullName, path);
            try
            {
                workflows.Add(new(name, UserInput.Document(path)));
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                faults.Add(new(name, $"It cannot be read: {exception.Message}"));
            }
        }

        if (workflows.Count + faults.Count == 0)
            faults.Add(new("", $"'{folder.FullName}' has no workflow definition (*.json)."));
        if (faults.Count > 0)
            throw new ConfigurationException(subject, faults);
        return workflows;
    }

    /// <summary>By definition id. A file that the user has moved or renamed keeps its place.</summary>
    public static Dictionary<string, WorkflowFile> Existing(DirectoryInfo folder, string subject)
    {
        var known = new Dictionary<string, WorkflowFile>();
        if (!folder.Exists || FilesIn(folder).Count == 0)
            return known;

        foreach (var file in ReadDefinitions(folder, subject))
        {
            if (file.Parse(faults: []) is { } parsed)
                known.TryAdd(parsed.Id, file);
        }

        return known;
    }

    /// <summary>Deletes a workflow's file, and the mocks beside it.</summary>
    public static void Delete(DirectoryInfo folder, string name)
    {
        var path = Path.Combine(folder.FullName, name);
        var results = FilesIn(folder, "*.results.*").Where(HasResults);
        foreach (var file in results.Where(one => WorkflowBeside(one).Equals(path, StringComparison.OrdinalIgnoreCase)))
            File.Delete(file);
        File.Delete(path);
    }

    private static string WorkflowBeside(string results) => Path.ChangeExtension(Path.ChangeExtension(results, null), "json");

    /// <summary>The id of a workflow may end with ".results" too.</summary>
    private static bool HasResults(string path) => Path.GetExtension(path).ToLowerInvariant() switch
    {
        ".yaml" or ".yml" => true,
        _ => path.EndsWith(".results.json", StringComparison.OrdinalIgnoreCase) && File.Exists(WorkflowBeside(path)),
    };

    private static List<string> FilesIn(DirectoryInfo folder) => FilesIn(folder, "*.json").FindAll(path => !HasResults(path));

    private static List<string> FilesIn(DirectoryInfo folder, string pattern)
    {
        var search = new EnumerationOptions
        {
            RecurseSubdirectories = true, MatchCasing = MatchCasing.CaseInsensitive,
        };
        return [.. Directory.GetFiles(folder.FullName, pattern, search).Order(StringComparer.Ordinal)];
    }
}

/// <summary>The name is the path below the folder.</summary>
internal sealed record WorkflowFile(string Name, string Json)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ResultsFile? Results { get; init; }

    /// <summary>Returns null and adds to the faults if the file has no definition with an id.</summary>
    public ParsedFile? Parse(List<ConfigurationFault> faults)
    {
        try
        {
            var document = DefinitionContent.Parse(Json, Name);
            if (UserText.FaultOf(document, Json) is { } undecodable)
                faults.Add(new(Name, undecodable));

            StableForm.Detach(document);
            if (References.Text(document["definitionId"]) is { Length: > 0 } id)
                return new(Name, id, document) { Canned = Results?.Read(document, faults) ?? CannedCases.None };
            faults.Add(new(Name, "definitionId: The definition has no definitionId."));
        }
        catch (DefinitionException refusal)
        {
            faults.AddRange(refusal.Faults.Select(fault => new ConfigurationFault(Name, $"{fault}")));
        }

        return null;
    }
}

internal sealed record ParsedFile(string Name, string Id, JsonObject Document)
{
    public CannedCases Canned { get; init; } = CannedCases.None;

    public IEnumerable<JsonObject> Steps => DefinitionNodes.All(Document["root"]);

    public ConfigurationFault Locate(DefinitionFault fault) => new(Name, $"{fault}");
}
