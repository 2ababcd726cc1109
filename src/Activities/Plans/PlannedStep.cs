using System.Text.RegularExpressions;

namespace Masterplan.Activities.Lifecycle.Planning;

/// <summary>
/// One change of a run. Kind and text are as the run records them. The action is create, change, restart, revert or delete.
/// The node is null for the cluster as a whole.
/// </summary>
public sealed record PlannedStep(string? Node, string Action, string Kind, string What)
{
    public const string Create = "create";
    public const string Change = "change";
    public const string Restart = "restart";
    public const string Revert = "revert";
    public const string Delete = "delete";

    /// <summary>The fields that differ, for an existing Kubernetes object.</summary>
    public IReadOnlyList<string> Fields { get; init; } = [];
}

/// <summary>Sorts the changes of a preview by node, and says what each does.</summary>
internal sealed partial class StepReader(Preview preview, bool onlyReverts)
{
    private const string Removed = " removed";

    private readonly Dictionary<string, int> _order = preview.AllNodes
        .Index()
        .ToDictionary(node => node.Item, node => node.Index);

    public IReadOnlyList<PlannedStep> Read(IEnumerable<Change> changes)
    {
        var all = changes.DistinctBy(change => (change.Kind, change.What)).ToList();
        var texts = all.Select(change => change.What).ToHashSet(StringComparer.Ordinal);
        return [.. all.Select(change => StepOf(change, texts)).OrderBy(PositionOf)];
    }

    private PlannedStep StepOf(Change change, HashSet<string> all)
    {
        var node = NodeOf(change);
        var action = ActionOf(change, node, all);
        return new(node, action, ChangeLog.Word(change.Kind), change.What) { Fields = change.Fields ?? [] };
    }

    private int PositionOf(PlannedStep step) => step.Node is null ? -1 : _order[step.Node];

    private string? NodeOf(Change change) => NamesIn(change).FirstOrDefault(_order.ContainsKey);

    private static IEnumerable<string> NamesIn(Change change)
    {
        if (change.Kind != ChangeKind.Api)
            return [change.What.Split(':')[0]];
        if (change.What.Contains("group '"))
            return [];

        return Quoted().Matches(change.What).Select(match => match.Groups[1].Value);
    }

    private bool IsNew(string? node)
    {
        if (node is not null)
            return preview.GetsNewMachine(node);

        return preview.Plan.Masters.All(master => preview.GetsNewMachine(master.Name));
    }

    private string ActionOf(Change change, string? node, HashSet<string> all)
    {
        var isNew = IsNew(node);
        if (change.Kind == ChangeKind.Restart)
            return isNew ? PlannedStep.Create : PlannedStep.Restart;
        if (change.Kind == ChangeKind.Api)
            return ActionOfCall(change, isNew);

        // A static pod restarts by the removal and return of its manifest.
        if (change.What.EndsWith(Removed, StringComparison.Ordinal))
        {
            var returns = all.Contains(change.What[..^Removed.Length]);
            return returns ? PlannedStep.Restart : PlannedStep.Delete;
        }

        if (isNew)
            return PlannedStep.Create;

        // Logins at registries change without the spec.
        var hasLogins = change.What.EndsWith(NodePaths.RegistryLogins, StringComparison.Ordinal)
            || change.What.Contains(NodePaths.MirrorsPrefix, StringComparison.Ordinal);
        return hasLogins ? PlannedStep.Change : OfExisting();
    }

    private string ActionOfCall(Change change, bool isNew) => change.What.Split(' ')[0] switch
    {
        "Creating" or "Registering" or "Reserving" or "Opening" or "Adding" or "Installing" => PlannedStep.Create,
        "Deleting" or "Removing" or "Releasing" or "Evicting" => PlannedStep.Delete,
        "Applying" when change.Fields is null => PlannedStep.Create,
        "Applying" when change.Fields is ["status"] => PlannedStep.Change,
        "Applying" => OfExisting(),
        "Cordoning" or "Scaling" or "Detaching" => PlannedStep.Change,
        _ when isNew => PlannedStep.Create,
        "Starting" or "Restarting" => PlannedStep.Restart,
        "Labelling" or "Correcting" or "Returning" => OfExisting(),
        _ => PlannedStep.Change,
    };

    private string OfExisting() => onlyReverts ? PlannedStep.Revert : PlannedStep.Change;

    [GeneratedRegex("'([^']+)'")]
    private static partial Regex Quoted();
}
