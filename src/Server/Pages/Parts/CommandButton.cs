using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Workers;
using Masterplan.Operations.Runs;
using Masterplan.Server.Pages.Clusters;

namespace Masterplan.Server.Pages.Parts;

/// <summary>The page that does the work of a command. A button never acts: it opens a page that asks.</summary>
internal sealed record CommandButton(string Label, string Path, AccessRole Role = AccessRole.Operator)
{
    /// <summary>Null for a command that needs a terminal.</summary>
    public static CommandButton? Of(string[] words) => words switch
    {
        ["status"] => Page("Clusters", "/"),
        ["schedules"] => Page("Schedules", "/schedules"),
        ["approvals"] => Page("Approvals", "/approvals"),
        ["approvals", "approve", var id] => new("Approve…", $"/approvals#approval-{Escape(id)}"),
        ["approvals", "reject", var id] => new("Reject…", $"/approvals#approval-{Escape(id)}"),
        ["runs", var action, var run] when !IsBlank(run) => OfRun(action, run),
        [var verb, var cluster, .. var rest] when !IsBlank(cluster) && char.IsAsciiLetterOrDigit(cluster[0]) =>
            OfCluster(verb, cluster, rest),
        _ => null,
    };

    private static CommandButton? OfRun(string name, string run)
    {
        var path = $"/runs/{Escape(run)}";
        if (name == "show")
            return Page("The run's page", path);
        var action = RunAction.All.FirstOrDefault(action => action.Name == name);
        return action is null ? null : new($"{action.Label} run {run}…", $"{path}#actions");
    }

    private static CommandButton? OfCluster(string verb, string cluster, string[] rest) => (verb, rest) switch
    {
        ("status", []) => Page("Cluster status", ClusterPath.Of(cluster)),
        ("spec", []) => Page("Spec", $"{ClusterPath.Of(cluster)}#spec"),
        ("backup", ["--list"]) => Page("Backups", $"{ClusterPath.Of(cluster)}#backups"),
        ("logs", [var node, ..]) when IsBlank(node) => new("A node's log", $"{ClusterPath.Of(cluster)}#nodes"),
        ("logs", [var node, var unit]) => new($"Log of {node}", $"{ClusterPath.OfNode(cluster, node)}/logs{Given("unit", unit)}"),
        ("maintenance", ["--unlock", var holder]) => new("Release lock", ClusterPath.Below(cluster, "unlock") + Given("holder", holder)),
        ("plan", []) => OfOperation("bootstrap", cluster, []),
        ("apply" or "bootstrap", ["--spec", _]) => OfOperation(verb, cluster, []),
        // One form sets the total, whether it is higher or lower.
        (WorkflowIds.WorkerRemove, [.., "--workers", _]) => OfOperation(WorkflowIds.WorkerAdd, cluster, rest),
        _ => OfOperation(verb, cluster, rest),
    };

    private static CommandButton? OfOperation(string verb, string cluster, string[] rest)
    {
        var candidates = Operation.All.Where(operation => operation.Command == verb).ToList();
        var operation = candidates.Find(one => rest.Contains(one.Switch)) ?? candidates.Find(one => one.Switch is null);
        if (operation is null || FieldsOf(operation, new(rest.Where(word => word != operation.Switch))) is not { } fields)
            return null;
        var role = operation.NeedsAdmin ? AccessRole.Admin : AccessRole.Operator;
        return new(operation.Label, ClusterPath.Below(cluster, operation.Page) + fields, role);
    }

    /// <summary>Null if the form lacks one of the options, because it would then do something else than the command.</summary>
    private static QueryString? FieldsOf(Operation operation, Queue<string> words)
    {
        var fields = QueryString.Empty;
        while (words.TryDequeue(out var word))
        {
            var isOption = word.StartsWith('-');
            var input = operation.Inputs.FirstOrDefault(input => isOption ? input.Option == word : !input.Option.StartsWith('-'));
            if (input is null || input.Label is null && input != WorkerAddOperation.Pool)
                return null;

            if (input.Kind == InputKind.Flag)
                word = "true";
            else if (isOption && !words.TryDequeue(out word))
                return null;
            fields += Given(input.FormName, word);
        }

        return fields;
    }

    private static CommandButton Page(string label, string path) => new(label, path, AccessRole.Viewer);

    private static QueryString Given(string name, string value) => IsBlank(value) ? QueryString.Empty : QueryString.Create(name, value);

    /// <summary>A word in capitals, such as MASTER, is the person's to fill.</summary>
    private static bool IsBlank(string word) => word.Any(char.IsAsciiLetterUpper);

    private static string Escape(string word) => Uri.EscapeDataString(word);
}
