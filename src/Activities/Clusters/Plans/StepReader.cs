using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Clusters.Plans;

/// <summary>Sorts the changes of a preview by node, and says what each does.</summary>
internal sealed class StepReader(Preview preview, bool onlyReverts)
{
    private readonly Dictionary<string, int> _order = preview.AllNodes
        .Index()
        .ToDictionary(node => node.Item, node => node.Index);

    public IReadOnlyList<PlannedStep> Read(IEnumerable<Change> changes)
    {
        var all = changes.DistinctBy(change => (change.Kind, change.What)).ToList();
        var meanings = all.Select(change => change.Data).ToHashSet();
        return [.. all.Select(change => StepOf(change, meanings)).OrderBy(PositionOf)];
    }

    private PlannedStep StepOf(Change change, HashSet<ChangeData> all)
    {
        var data = change.Data;
        var node = NodeOf(change);
        var action = ActionOf(change, node, all);
        return new(node, action, ChangeLog.Word(change.Kind), change.What)
        {
            Fields = change.Fields ?? [],
            Verb = data.Verb,
            SubjectKind = data.Kind,
            SubjectName = data.Name,
            Cause = data.Cause,
            Detail = data.Detail,
        };
    }

    private int PositionOf(PlannedStep step) => _order.GetValueOrDefault(step.Node ?? "", -1);

    private string? NodeOf(Change change)
    {
        var data = change.Data;
        if (data.Node is null)
            return null;

        // A stray instance or member is no node of the cluster.
        var isCertain = change.Kind == ChangeKind.Api && !Subjects.IsNamedAsNode(data.Kind);
        return isCertain || _order.ContainsKey(data.Node) ? data.Node : null;
    }

    private bool IsNew(string? node)
    {
        if (node is not null)
            return preview.GetsNewMachine(node);

        return preview.Plan.Masters.All(master => preview.GetsNewMachine(master.Name));
    }

    private string ActionOf(Change change, string? node, HashSet<ChangeData> all)
    {
        var isNew = IsNew(node);
        if (change.Data.Verb == Verbs.Reload)
            return PlannedStep.Change;
        if (change.Kind == ChangeKind.Restart)
            return isNew ? PlannedStep.Create : PlannedStep.Restart;
        if (change.Kind is ChangeKind.Api or ChangeKind.Record)
            return ActionOfCall(change, isNew);

        // A static pod restarts by the removal and return of its manifest.
        if (change.Data.Verb == Verbs.Remove)
        {
            var returns = all.Contains(change.Data with { Verb = Verbs.Write });
            return returns ? PlannedStep.Restart : PlannedStep.Delete;
        }

        if (isNew)
            return PlannedStep.Create;

        // Logins at registries change without the spec.
        var hasLogins = change.Data.Name.EndsWith(NodePaths.RegistryLogins, StringComparison.Ordinal)
            || change.Data.Name.Contains(NodePaths.MirrorsPrefix, StringComparison.Ordinal);
        return hasLogins ? PlannedStep.Change : OfExisting();
    }

    private string ActionOfCall(Change change, bool isNew) => change.Data.Verb switch
    {
        Verbs.Create or Verbs.Register or Verbs.Reserve or Verbs.Open or Verbs.Add or Verbs.Install =>
            PlannedStep.Create,
        Verbs.Delete or Verbs.Remove or Verbs.Release or Verbs.Evict => PlannedStep.Delete,
        Verbs.Apply when change.Fields is null => PlannedStep.Create,
        Verbs.Apply when change.Fields is ["status"] => PlannedStep.Change,
        Verbs.Apply => OfExisting(),
        Verbs.Cordon or Verbs.Scale or Verbs.ScaleUp or Verbs.ScaleBack or Verbs.Detach => PlannedStep.Change,
        _ when change.Data.Kind == Subjects.Hook => PlannedStep.Change,
        _ when isNew => PlannedStep.Create,
        Verbs.Start or Verbs.Restart => PlannedStep.Restart,
        Verbs.Label or Verbs.Correct or Verbs.Return => OfExisting(),
        _ => PlannedStep.Change,
    };

    private string OfExisting() => onlyReverts ? PlannedStep.Revert : PlannedStep.Change;
}
