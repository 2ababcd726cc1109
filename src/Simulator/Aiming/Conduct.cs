using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Aiming;

/// <summary>The checks of an undisturbed run. They are stricter than those of a life with faults.</summary>
internal sealed class Conduct(Trial trial)
{
    private static readonly TimeSpan UntilSettled = TimeSpan.FromMinutes(2);

    private readonly Scene _scene = trial.Scene;

    /// <summary>As last seen, because a Node may be deleted before its machine.</summary>
    private readonly Dictionary<Guid, bool> _acceptsPods = [];

    public void Watch()
    {
        trial.Changed += (changes, _) => changes.ForEach(CheckCordon);
        trial.Disrupted += CheckBackup;
        trial.Disrupted += _ => CheckKeys();
        trial.Succeeded += _ => CheckKeys();
        trial.Succeeded += CheckNodes;
    }

    public async Task CheckResultAsync()
    {
        await trial.Pacer.StayAsync(UntilSettled, () => Undone() is null && Unavailable() is null);
        if (Undone() is { } undone)
            _scene.Break(Promise.Success, $"All runs have succeeded, but {undone}.");
        if (Unavailable() is { } name)
            _scene.Break(Promise.Workloads, $"All runs have succeeded, but Deployment '{name}' lacks pods.");
        trial.Pacer.EndIfBroken();
    }

    private string? Undone()
    {
        if (_scene.IsEnding)
            return null;
        return trial.Exercise.Missed(trial) ?? Differences.FromSpec(_scene).FirstOrDefault() ?? Unlabelled();
    }

    private string? Unlabelled()
    {
        var node = _scene.World.Cluster?.Objects.List("nodes").FirstOrDefault(node => !HasRole(node));
        return node is null ? null : $"'{node.Name()}' lacks its labels";

        static bool HasRole(JsonObject node) => node.Map("metadata", "labels")
            .Any(label => label.Key.StartsWith("node-role.kubernetes.io/", StringComparison.Ordinal));
    }

    private string? Unavailable()
    {
        if (_scene.IsEnding)
            return null;
        var ready = Serving.ReadyPods(_scene).ToLookup(pod => pod.Text("metadata", "labels", "app"));
        return _scene.Workloads.Replicas.FirstOrDefault(app => ready[app.Key].Count() < app.Value).Key;
    }

    private void CheckNodes(WatchedRun run)
    {
        if (_scene.World.Nodes().FirstOrDefault(node => !_scene.IsWell(node)) is { } node)
            _scene.Break(Promise.Success,
                $"The run of {run.Workflow} succeeded before '{node.Name}' worked.");
    }

    private void CheckCordon(NodeChange change)
    {
        var node = change.Before;
        if (node.IsRegistered)
            _acceptsPods[node.Id] = !node.IsCordoned;
        var hasFailed = _scene.Injuries.Open.ContainsKey(node.Name);
        if (change.WentDown && _acceptsPods.GetValueOrDefault(node.Id) && !hasFailed)
            _scene.Break(Promise.Workloads, $"'{node.Name}' was stopped while it accepted pods.");
    }

    private void CheckBackup(NodeChange change)
    {
        var hasBackup = _scene.World.World.Etcds.LastSnapshot >= trial.Began;
        if (trial.Exercise.NeedsBackup && !hasBackup)
            _scene.Break(Promise.Backups, $"'{change.Before.Name}' was changed without a new backup.");
    }

    /// <summary>An API server encrypts with its first key, which all others must know.</summary>
    private void CheckKeys()
    {
        var rings = _scene.World.Nodes()
            .Select(node => node.EncryptionKeys)
            .Where(keys => keys.Count > 0)
            .ToList();
        if (rings.Exists(writer => IsUnknown(writer[0])))
            _scene.Break(Promise.Data, "One API server encrypts Secrets with a key that another one lacks.");
        if (_scene.World.Cluster is not { } cluster)
            return;

        foreach (var secret in cluster.Objects.List("secrets"))
        {
            if (cluster.SecretsKeys.TryGetValue(secret.Uid(), out var key) && IsUnknown(key))
                _scene.Break(Promise.Data, $"An API server lacks the key of Secret '{secret.Name()}'.");
        }

        bool IsUnknown(string key) => rings.Exists(reader => !reader.Contains(key));
    }
}
