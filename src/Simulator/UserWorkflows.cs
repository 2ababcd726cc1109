using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Server.Elsa.Definitions.Files;

namespace Masterplan.Simulator;

/// <summary>
/// The definitions in the folder of <c>--workflows</c>. Each replaces the shipped one with its id, or is added.
/// </summary>
internal static partial class UserWorkflows
{
    private const string Subject = "The option --workflows";

    public static IReadOnlyList<WorkflowFile> Read(DirectoryInfo folder) =>
        WorkflowFolder.Read(folder, Subject);

    public static async Task PublishAsync(IServiceProvider services, IReadOnlyList<WorkflowFile> workflows)
    {
        if (workflows.Count == 0)
            return;
        var request = new ApplyFilesRequest(workflows, Overwrite: true);
        await services.GetRequiredService<WorkflowSync>().ApplyAsync(request, Subject, default);
    }

    public static IEnumerable<string> SecretsOf(IEnumerable<WorkflowFile> workflows) => workflows
        .SelectMany(file => Secret().Matches(file.Json))
        .Select(reference => reference.Groups[1].Value)
        .Where(SecretReferences.IsName);

    [GeneratedRegex(@"\$\{secret:([^}]+)\}")]
    private static partial Regex Secret();
}
