using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Reboots;

/// <summary>The last reboot into a version of Flatcar. The version is empty if the node did not name it.</summary>
internal sealed record UpdateTrial(string Version, string Node, string Run, string? Instance)
{
    /// <summary>The input of the maintenance workflow that lifts a stop.</summary>
    public const string RetryInput = "RetryUpdate";

    /// <summary>The node is back in service.</summary>
    public bool HasPassed { get; init; }

    /// <summary>From then on, no other node reboots into this version.</summary>
    public string? Failure { get; init; }

    public static string RetryCommand(string cluster) => $"maintenance {cluster} --now --retry-update";

    public static HintedText Advice(string cluster) =>
        $"Pin another version in the spec. If the update was not the cause, run {Hint.Of(RetryCommand(cluster))}.";

    /// <summary>The newest is last.</summary>
    public static async Task<IReadOnlyList<UpdateTrial>> ListAsync(ClusterScope scope) =>
        await scope.Databases.FindDocumentAsync<List<UpdateTrial>>(DocumentOf(scope), scope.CancellationToken) ?? [];

    public static async Task BeginAsync(ClusterScope scope, string node, string version)
    {
        var instance = await scope.FindInstanceAsync(node);
        var trial = new UpdateTrial(version, node, scope.Run, instance?.ResourceId);
        await ChangeAsync(scope, all => [.. all.Where(old => !old.HasPassed && old.Version != version), trial]);
    }

    /// <summary>Does nothing unless the run has rebooted this node.</summary>
    public static Task JudgeAsync(ClusterScope scope, string run, string node, string? failure)
    {
        return ChangeAsync(scope, all => all.ConvertAll(Judge));

        UpdateTrial Judge(UpdateTrial trial) =>
            trial.Run == run && trial.Node == node ? trial with { HasPassed = failure is null, Failure = failure } : trial;
    }

    public static Task ForgetAllAsync(ClusterScope scope) => ChangeAsync(scope, _ => []);

    public string Describe()
    {
        var update = Version.Length > 0 ? $"Flatcar {Version}" : "its update";
        return $"'{Node}' did not work after its reboot into {update}, so no other node follows. {Failure}";
    }

    private static Task<List<UpdateTrial>?> ChangeAsync(ClusterScope scope, Func<List<UpdateTrial>, List<UpdateTrial>> change) =>
        scope.Databases.ChangeDocumentAsync<List<UpdateTrial>>(DocumentOf(scope), all => change(all ?? []), scope.CancellationToken);

    private static string DocumentOf(ClusterScope scope) => $"{ClusterRegistry.FindingsOf(scope.Cluster)}updates";
}
