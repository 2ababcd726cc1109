using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>The objects of a request, each from the newest backup that has it.</summary>
internal sealed class SavedObjects
{
    public List<string> Backups { get; } = [];

    public List<SavedObject> Objects { get; } = [];

    public List<SavedObject> Volumes { get; } = [];

    public List<string> Unreadable { get; } = [];

    /// <summary>False if the request names its objects.</summary>
    public bool IsWholeNamespace { get; set; }

    public List<SavedRelease> Releases { get; } = [];

    /// <summary>
    /// Cluster-wide objects that point into the namespace, and belong to none of its releases.
    /// </summary>
    public List<SavedObject> Related { get; } = [];

    /// <summary>Null unless another cluster has taken a backup. It may have had the same name.</summary>
    public ClusterPlan? OtherCluster { get; private set; }

    public void NoteSource(OpenBackup open, ClusterPlan target)
    {
        Backups.Add(open.Backup.Id);
        if ((open.Owner.Name, open.Owner.CreatedAt) == (target.Name, target.CreatedAt))
            return;

        OtherCluster ??= open.Owner;
        var (saved, running) = (open.Backup.Version, target.Spec.Kubernetes.Version);
        if (KubernetesVersion.Parse(saved).Minor > KubernetesVersion.Parse(running).Minor)
            Unreadable.Add(
                $"This cluster runs {running}, and drops the kinds and fields that only {saved} knows.");
    }

    public void NoteUnreadable(Reading reading, EtcdBackup backup) =>
        Unreadable.AddRange(reading.Objects.Values
            .Where(one => one.Unreadable is not null)
            .Select(one => $"{one} of backup {backup.Id} cannot be read: {one.Unreadable}"));
}

/// <summary>Reads backups through the API server of a drill. The check, the plan and the run of a request share one reading.</summary>
internal sealed class BackupReader(IServiceProvider services, TimeProvider clock)
{
    private static readonly TimeSpan Kept = TimeSpan.FromMinutes(15);

    private Recent? _recent;

    /// <summary>The search may begin at an older backup than the newest.</summary>
    public async Task<SavedObjects> FindAsync(ClusterScope scope, UndeleteRequest request, string? from = null)
    {
        var candidates = await CandidatesAsync(scope, request);
        if (from is not null && candidates.Contains(from))
            candidates = [.. candidates.SkipWhile(id => id != from)];

        var first = candidates[0];
        if (_recent is { } recent && recent.Answers(scope.Cluster, request, first) && clock.GetUtcNow() - recent.At < Kept)
            return recent.Saved;

        var saved = await SearchAsync(scope, request, candidates);
        _recent = new(scope.Cluster, request, first, clock.GetUtcNow(), saved);
        return saved;
    }

    public void Forget() => _recent = null;

    public async Task<Reading> VisitAsync(ClusterScope scope, OpenBackup open, ICopyVisitor visitor)
    {
        // A copy needs an owner, and a plan needs a real copy.
        if (scope.Run.Length == 0)
            scope = new(services, $"reading-{Surroundings.Current.NewId():N}", scope.Plan, scope.CancellationToken);

        var etcd = EtcdCluster.Kubernetes;
        await using var copy = await ClusterCopy.OpenAsync(scope, open.Backup.Of(etcd).Size, keys: open.Keys);
        await copy.RestoreAsync(open.Backup, etcd, open.ReadPartAsync);
        var reading = await copy.ReadAsync(version: null, ReadingDepth.Content, visitor);
        return reading.Failure is { } failure ? throw new DrillException(failure) : reading;
    }

    public static ConfigurationException Refusal(ClusterScope scope, IEnumerable<ConfigurationFault> faults) =>
        new($"The undelete in cluster '{scope.Cluster}'", [.. faults]);

    private static async Task<List<string>> CandidatesAsync(ClusterScope scope, UndeleteRequest request)
    {
        var faults = request.Faults().ToList();
        if (request.FaultsOfSource(scope.Cluster).ToList() is [_, ..] ofSource)
            throw Refusal(scope, [.. faults, .. ofSource]);

        List<string> candidates = [];
        try
        {
            using var origin = await IBackupOrigin.OfAsync(scope, request);
            candidates = await origin.ListAsync(request.Backup);
        }
        catch (ConfigurationException unknown)
        {
            faults.AddRange(unknown.Faults);
        }

        return faults.Count == 0 ? candidates : throw Refusal(scope, faults);
    }

    /// <summary>Null for a damaged or newer backup, which must not hide the older ones.</summary>
    private async Task<OpenBackup?> TryVisitAsync(
        ClusterScope scope, IBackupOrigin origin, Selection selection, SavedObjects saved)
    {
        try
        {
            var open = await origin.OpenAsync(selection.Backup);
            saved.NoteUnreadable(await VisitAsync(scope, open, selection), open.Backup);
            return open;
        }
        catch (MasterplanException fault) when (fault is SecretException or NewerCopyException)
        {
            saved.Unreadable.Add($"Backup {selection.Backup} cannot be read: {fault.Message}");
            return null;
        }
    }

    private async Task<SavedObjects> SearchAsync(
        ClusterScope scope, UndeleteRequest request, List<string> candidates)
    {
        using var origin = await IBackupOrigin.OfAsync(scope, request);
        var (saved, lacking) = (new SavedObjects(), request.Names.ToList());
        SavedObjects? onlyNamespace = null;
        foreach (var id in candidates)
        {
            var selection =
                new Selection(request.Namespace, lacking) { Backup = id, Reverted = request.Reverted };
            if (await TryVisitAsync(scope, origin, selection, saved) is not { } open)
                continue;


            if (selection.Objects() is not { Count: > 0 } found)
            {
                if (lacking.Count == 0 && selection.Namespace is { } empty)
                    onlyNamespace ??= new() { Backups = { id }, Objects = { empty } };
                continue;
            }

            saved.NoteSource(open, scope.Plan);
            saved.Objects.AddRange([.. found.ExceptBy(saved.Objects.Select(one => one.Path), one => one.Path)]);
            saved.Volumes.AddRange(selection.Volumes);
            if (lacking.Count == 0)
                await CompleteNamespaceAsync(scope, open, selection, saved);

            lacking = [.. selection.Lacking];
            if (lacking.Count == 0)
                return saved;
        }

        if (onlyNamespace is not null && saved.Unreadable.Count == 0)
            return onlyNamespace;

        var faults = NotFound(request, lacking, candidates);
        throw Refusal(scope, faults.Concat(saved.Unreadable.Select(why => new ConfigurationFault("backup", why))));
    }

    /// <summary>
    /// Only a release knows its objects, so those outside the namespace need a second reading.
    /// </summary>
    private async Task CompleteNamespaceAsync(
        ClusterScope scope, OpenBackup open, Selection selection, SavedObjects saved)
    {
        saved.IsWholeNamespace = true;
        saved.Releases.AddRange(SavedRelease.Of(saved));
        if (saved.Releases.Exists(release => release.Unread.Count > 0))
            saved.NoteUnreadable(
                await VisitAsync(scope, open, new OutsideObjects(saved.Releases)), open.Backup);

        var outside = saved.Releases.SelectMany(release => release.Outside);
        var taken = saved.Objects.Select(one => one.Path).ToHashSet();
        saved.Objects.AddRange(outside.Where(one => taken.Add(one.Path)));
        saved.Related.AddRange(selection.Related.Where(one => !taken.Contains(one.Path)));
    }

    private static IEnumerable<ConfigurationFault> NotFound(
        UndeleteRequest request, List<ObjectName> lacking, List<string> searched)
    {
        var lacks =
            searched is [var one] ? $"Backup {one} does not have" : $"None of the {searched.Count} backups has";
        if (lacking.Count == 0)
            return [new("namespace", $"{lacks} the namespace '{request.Namespace}'.")];

        var place = request.Namespace.Length > 0 ? $"in namespace '{request.Namespace}'" : "outside the namespaces";
        return lacking.Select(name => request.Reverted.Contains(name.Name)
            ? new ConfigurationFault("revertClaims", $"{lacks} {name} {place}.")
            : new ConfigurationFault("objects", $"{lacks} {name} {place}, or a controller creates it."));
    }

    private sealed record Recent(string Cluster, UndeleteRequest Request, string First, DateTimeOffset At, SavedObjects Saved)
    {
        public bool Answers(string cluster, UndeleteRequest request, string first) =>
            cluster == Cluster && request == Request && (first == First || first == Saved.Backups[0]);
    }
}
