namespace Masterplan.Host.Simulation;

/// <summary>The definitions in the folder of <c>--workflows</c>. Each replaces the shipped one with its id, or is added.</summary>
internal static class UserWorkflows
{
    private const string Subject = "The option --workflows";

    public static IReadOnlyList<(string File, string Json)> Read(DirectoryInfo folder)
    {
        if (!folder.Exists)
            throw new ConfigurationException(Subject, "", $"There is no folder '{folder.FullName}'.");
        var search = new EnumerationOptions { RecurseSubdirectories = true, MatchCasing = MatchCasing.CaseInsensitive };
        var files = Directory.GetFiles(folder.FullName, "*.json", search).Order(StringComparer.Ordinal).ToList();
        if (files.Count == 0)
            throw new ConfigurationException(Subject, "", $"'{folder.FullName}' has no workflow definition (*.json).");
        return files.ConvertAll(file => (Path.GetRelativePath(folder.FullName, file), File.ReadAllText(file)));
    }

    /// <summary>A definition may embed one of a later file, so refused ones are tried again for as long as others succeed.</summary>
    public static async Task PublishAsync(IWorkflowDefinitions definitions, IReadOnlyList<(string File, string Json)> workflows)
    {
        var faults = new List<ConfigurationFault>();
        var refused = new List<(string File, string Json)>();
        foreach (var workflow in workflows)
        {
            try
            {
                await definitions.ImportAsync(workflow.Json);
            }
            catch (DefinitionException exception)
            {
                refused.Add(workflow);
                faults.AddRange(exception.Faults.Select(fault => new ConfigurationFault(workflow.File, $"{fault}")));
            }
        }

        if (refused.Count == 0)
            return;
        if (refused.Count == workflows.Count)
            throw new ConfigurationException(Subject, faults);
        await PublishAsync(definitions, refused);
    }
}
