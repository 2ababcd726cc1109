using System.Text.RegularExpressions;
using Masterplan.Host.Clusters.Notifications;
using Masterplan.Host.Clusters.Status;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Host.Simulation.Checks;

/// <summary>
/// Masterplan notices problems in time: it repairs or reports them, shows them in its status, and renews
/// certificates.
/// </summary>
internal sealed class Attention(Scene scene)
{
    /// <summary>In addition to the spec's repair.afterMinutes.</summary>
    private static readonly TimeSpan UntilReported = TimeSpan.FromHours(2);

    private static readonly TimeSpan UntilShown = TimeSpan.FromMinutes(30);
    private (string Illness, DateTimeOffset Since)? _ill;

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
    }

    private void CheckFailedNodes()
    {
        var limit = UntilReported + TimeSpan.FromMinutes(scene.Plan.Spec.Repair.AfterMinutes);
        var nodes = scene.World.Nodes();
        foreach (var (name, since) in scene.Injuries.Open)
        {
            var isPlanned = scene.Plan.AllNodes.Any(node => node.Name == name);
            var isOverdue = scene.Now - since > limit && scene.Now - scene.LastOutage > limit;
            var machine = nodes.FirstOrDefault(node => node.Name == name);
            if (isPlanned && isOverdue && NeedsCare(machine) && !WasReported(name, since))
                BreakCare(name, since);
        }
    }

    /// <summary>The manual exempts a node that a person has cordoned.</summary>
    private bool NeedsCare(NodeState? node) =>
        node is null || !(scene.IsWell(node) || node is { IsCordoned: true, HasOurCordon: false });

    /// <summary>The incident of a suspended run does not count, because it proves no attempt at a repair.</summary>
    private bool WasReported(string node, DateTimeOffset since)
    {
        var recent = scene.Internet.Inbox.Where(notice => notice.At >= since && notice.Kind == "problem");
        return recent.Concat(scene.Internet.OpenProblems)
            .Where(notice => IsOfNodes(notice.Cause!))
            .Any(notice => notice.Cause == $"repair/{scene.Name}/api" || Names(notice, node));
    }

    /// <summary>The promise is that a person reads the node's name, in whatever sentence.</summary>
    private static bool Names(NoticeLine notice, string node) =>
        Regex.IsMatch($"{notice.Subject} {notice.Message}", $@"\b{node}\b");

    private bool IsOfNodes(string cause) =>
        cause.StartsWith("repair/", StringComparison.Ordinal)
        || cause.StartsWith($"found/{scene.Name}/etcd/", StringComparison.Ordinal);

    private void BreakCare(string node, DateTimeOffset since)
    {
        var workflows = string.Join(" and ", scene.Runs.Workflows);
        var runs = workflows.Length == 0 ? "" : $", beside a run of {workflows}";
        scene.Break(Promise.Care,
            $"'{node}' failed at {since:HH:mm}. It was neither repaired nor named in a notification{runs}.");
    }

    private async Task CheckStatusAsync()
    {
        if (Differences.Illness(scene) is not { } illness)
            _ill = null;
        else if (_ill?.Illness != illness)
            _ill = (illness, scene.Now);
        else if (scene.Now - _ill.Value.Since >= UntilShown)
            await CheckShownAsync(illness, _ill.Value.Since);
    }

    private async Task CheckShownAsync(string illness, DateTimeOffset since)
    {
        if (await scene.Terminal.StatusAsync() is not { Health: HealthVerdict.Healthy })
            return;
        // The illness may have ended while the status was read.
        if (Differences.Illness(scene) != illness)
            return;
        scene.Break(Promise.Status,
            $"`masterplan status {scene.Name}` says healthy, although {illness} since {since:HH:mm}.");
    }
}
