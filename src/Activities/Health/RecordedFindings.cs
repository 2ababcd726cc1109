using Masterplan.Activities.Notifications;

namespace Masterplan.Activities.Health;

/// <summary>Causes that only a run can see. Runs record them.</summary>
internal static class RecordedFindings
{
    /// <summary>A reboot gets this many windows.</summary>
    private const int Chances = 3;

    public static async Task<IEnumerable<Finding>> ReadAsync(ClusterScope scope) =>
        [.. await OfJobsAsync(scope), .. await OfRebootsAsync(scope)];

    public static async Task NoteJobsAsync(ClusterScope scope, IEnumerable<HealthProblem> problems)
    {
        if (scope.Plan.Spec.Health.Jobs.Count == 0)
            return;

        var result = new JobResult(scope.Clock.GetUtcNow(), [.. problems]);
        await Databases(scope).ChangeDocumentAsync<JobResult>(JobsOf(scope), _ => result, scope.CancellationToken);
    }

    private static IDbContextFactory<ClusterDatabase> Databases(ClusterScope scope) =>
        scope.Service<IDbContextFactory<ClusterDatabase>>();

    private static string JobsOf(ClusterScope scope) => $"{ClusterRegistry.FindingsOf(scope.Cluster)}jobs";

    private static async Task<IEnumerable<Finding>> OfJobsAsync(ClusterScope scope)
    {
        var keys = scope.Plan.Spec.Health.Jobs.Select(CheckVerdict.KeyOf).ToList();
        if (keys.Count == 0)
            return [];

        var last = await Databases(scope).FindDocumentAsync<JobResult>(JobsOf(scope), scope.CancellationToken);
        return
            from problem in last?.Problems ?? []
            where keys.Contains(problem.Key)
            let text = $"{problem.Text} That was at {last!.At.UtcDateTime:yyyy-MM-dd HH:mm} UTC. "
                + $"`masterplan health {scope.Cluster}` runs it again."
            select new Finding(problem.Key, "A health check fails", text, []);
    }

    private static async Task<IEnumerable<Finding>> OfRebootsAsync(ClusterScope scope)
    {
        if (await AwaitedReboot.FindAsync(scope) is not { Node: { } name } awaited)
            return [];
        if (scope.Plan.FindNode(name) is not { } node)
            return [];

        var end = awaited.Since;
        for (var chance = 0; chance < Chances; chance++)
            end = MaintenanceWindow.Next(scope.Plan.Spec.Maintenance, node.Role, end).Closes;
        if (scope.Clock.GetUtcNow() < end)
            return [];

        var command = $"maintenance {scope.Cluster} --now";
        var since = awaited.Since.UtcDateTime;
        var text = $"'{name}' has waited for its reboot since {since:yyyy-MM-dd}, through {Chances} windows. "
            + $"`masterplan {command}` reboots it, or shows why it cannot.";
        return [new("reboot", "A node is not rebooted", text, [Remedy.Run(Remedy.Always, command)])];
    }

    private sealed record JobResult(DateTimeOffset At, IReadOnlyList<HealthProblem> Problems);
}
