using Masterplan.Operations.Monitoring.Status;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// Masterplan notices problems in time: it repairs or reports them, shows them in its status, and renews
/// certificates.
/// </summary>
internal sealed class Attention(Scene scene)
{
    /// <summary>In addition to the spec's repair.afterMinutes.</summary>
    private static readonly TimeSpan UntilReported = TimeSpan.FromHours(2);

    private static readonly TimeSpan UntilShown = TimeSpan.FromMinutes(30);
    private Dictionary<Illness, DateTimeOffset> _illSince = [];
    private readonly HashSet<string> _cordoned = [];
    private readonly Dictionary<string, DateTimeOffset> _cordonedAt = [];
    private DateTimeOffset _apiAwayAt;

    public async Task CheckAsync()
    {
        if (scene.IsEnding)
            return;
        if (scene.World.FirstExpiry() is var (place, notAfter) && notAfter < scene.Now)
            scene.Break(Promise.Certificates, $"{place} expired on {notAfter:yyyy-MM-dd}.");
        if (!scene.Host.IsRunning || scene.Internet.IsCloudAway)
            return;
        CheckFailedNodes();
        await CheckStatusAsync();
        await Traffic.CheckCauseAsync(scene);
        await Instruments.CheckAsync(scene);
    }

    private void CheckFailedNodes()
    {
        var limit = UntilReported + TimeSpan.FromMinutes(scene.Plan.Spec.Repair.AfterMinutes);
        var nodes = scene.World.Nodes();
        if (scene.Internet.OpenProblems.Any(notice => notice.Cause == $"repair/{scene.Name}/api"))
            _apiAwayAt = scene.Now;

        foreach (var (name, since) in scene.Injuries.Open)
        {
            var isPlanned = scene.Plan.AllNodes.Any(node => node.Name == name);
            var isOverdue = scene.Now - since > limit && scene.Now - scene.LastOutage > limit;
            var machine = nodes.FirstOrDefault(node => node.Name == name);
            if (machine is not null)
                NoteCordon(machine);

            // Without an API, only the machines of masters are known to have failed.
            var isLostMaster = machine is { IsUp: false } && scene.IsMaster(machine);
            isOverdue &= isLostMaster || scene.Now - _apiAwayAt > limit;
            if (isPlanned && isOverdue && !WasReported(name, since) && NeedsCare(machine, limit))
                BreakCare(name, since);
        }
    }

    /// <summary>The world may sleep until the uncordon, so the first look without the cordon counts too.</summary>
    private void NoteCordon(NodeState node)
    {
        var isCordoned = node is { IsCordoned: true, HasOurCordon: false };
        if (_cordoned.Remove(node.Name) || isCordoned)
            _cordonedAt[node.Name] = scene.Now;
        if (isCordoned)
            _cordoned.Add(node.Name);
    }

    private bool NeedsCare(NodeState? node, TimeSpan limit)
    {
        if (node is null)
            return true;

        var wasCordoned = scene.Now - _cordonedAt.GetValueOrDefault(node.Name) <= limit;
        return !scene.IsWell(node) && !scene.Excuses.Allow(Excuse.PersonsCordon, wasCordoned);
    }

    /// <summary>
    /// The incident of a suspended run does not count, because it proves no attempt at a repair.
    /// </summary>
    private bool WasReported(string node, DateTimeOffset since)
    {
        var recent = scene.Internet.Inbox.Where(notice => notice.At >= since && notice.Kind == "problem");
        return recent.Concat(scene.Internet.OpenProblems).Any(notice => notice.Nodes?.Contains(node) == true);
    }

    private void BreakCare(string node, DateTimeOffset since)
    {
        var workflows = string.Join(" and ", scene.Runs.Workflows);
        var runs = workflows.Length == 0 ? "" : $", beside a run of {workflows}";
        scene.Break(Promise.Care,
            $"'{node}' failed at {since:HH:mm}. It was neither repaired nor named in a notification{runs}.");
    }

    private async Task CheckStatusAsync()
    {
        _illSince = Illness.Of(scene).Distinct()
            .ToDictionary(illness => illness, illness => _illSince.GetValueOrDefault(illness, scene.Now));
        var lasting = _illSince.Keys.Where(illness => scene.Now - _illSince[illness] >= UntilShown).ToList();
        if (lasting.Count == 0 || await scene.Terminal.StatusAsync() is not { } status)
            return;

        // An illness may have ended while the status was read.
        foreach (var illness in lasting.Intersect(Illness.Of(scene)))
        {
            var command = $"`masterplan status {scene.Name}`";
            var truth = $"{illness.Text} since {_illSince[illness]:HH:mm}";
            if (status.Health == HealthVerdict.Healthy)
                scene.Break(Promise.Status, $"{command} says healthy, although {truth}.");
            else if (CanBeSeen(illness) && !status.Conditions.Any(illness.IsShownBy))
                scene.Break(Promise.Cause, $"{command} does not show that {truth}.");
        }
    }

    /// <summary>
    /// A failed node or a full etcd hides other parts. Traffic has its own, stricter check.
    /// </summary>
    private bool CanBeSeen(Illness illness)
    {
        if (illness.Node is not null)
            return true;

        var isTraffic = Traffic.Faults(scene).Any(fault => fault.Key == illness.Key);
        var isHidden = _illSince.Keys.Any(other => other.Node is not null)
            || (scene.World.IsEtcdFull && _illSince.Count > 1);
        return !isTraffic && !isHidden;
    }
}
