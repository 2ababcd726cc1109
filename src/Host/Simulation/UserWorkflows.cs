namespace Masterplan.Host.Simulation;

/// <summary>
/// The definitions in the folder of <c>--workflows</c>. Each replaces the shipped one with its id, or is added.
/// </summary>
internal static class UserWorkflows
{
    private const string Subject = "The option --workflows";

    public static IReadOnlyList<WorkflowFile> Read(DirectoryInfo folder)
    {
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

        if (faults.Count > 0)
            throw new ConfigurationException(Subject, faults);
        return workflows;
    }

    /// <summary>
    /// A definition may embed one of a later file, so refused ones are tried again for as long as others succeed.
    /// </summary>
    public static async Task PublishAsync(IWorkflowDefinitions definitions, IReadOnlyList<WorkflowFile> workflows)
    {
        var published = new List<(string Id, string File)>();
        var waiting = workflows.ToList();
        var refusals = new List<ConfigurationFault>();
        int publishedBefore;
        do
        {
            publishedBefore = published.Count;
            refusals.Clear();
            foreach (var workflow in waiting.ToList())
            {
                try
                {
                    var definition = await definitions.ImportAsync(workflow.Json);
                    published.Add((definition.DefinitionId, workflow.Name));
                    waiting.Remove(workflow);
                }
                catch (DefinitionException exception)
                {
                    foreach (var fault in exception.Faults)
                        refusals.Add(new(workflow.Name, $"{fault}"));
                }
            }
        }
        while (published.Count > publishedBefore);

        List<ConfigurationFault> faults = [.. refusals, .. Duplicates(published)];
        if (faults.Count > 0)
            throw new ConfigurationException(Subject, faults);
    }

    private static List<string> FilesIn(DirectoryInfo folder)
    {
        var path = folder.FullName;
        if (!folder.Exists)
            throw new ConfigurationException(Subject, "", $"There is no folder '{path}'.");
        var search = new EnumerationOptions
        {
            RecurseSubdirectories = true, MatchCasing = MatchCasing.CaseInsensitive,
        };
        var files = Directory.GetFiles(path, "*.json", search);
        if (files.Length == 0)
            throw new ConfigurationException(Subject, "", $"'{path}' has no workflow definition (*.json).");
        return [.. files.Order(StringComparer.Ordinal)];
    }

    /// <summary>A forgotten copy would otherwise replace the edited definition.</summary>
    private static IEnumerable<ConfigurationFault> Duplicates(List<(string Id, string File)> published)
    {
        foreach (var files in published.GroupBy(one => one.Id, one => one.File))
        {
            var first = files.First();
            foreach (var other in files.Skip(1))
                yield return new(other, $"definitionId: '{first}' also defines '{files.Key}'. Remove one of them.");
        }
    }
}

/// <summary>The name is the path below the folder.</summary>
internal sealed record WorkflowFile(string Name, string Json);
