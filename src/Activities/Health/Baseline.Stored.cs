using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health;

// Each run stores one baseline for each of its clusters.
internal sealed partial record Baseline
{
    public static Task<Baseline?> FindAsync(ClusterScope scope) =>
        scope.Databases.FindDocumentAsync<Baseline>(DocumentOf(scope.Run, scope.Cluster), scope.CancellationToken);

    public static Task ChangeAsync(ClusterScope scope, Func<Baseline, Baseline> change) =>
        scope.Databases.ChangeDocumentAsync<Baseline>(
            DocumentOf(scope.Run, scope.Cluster),
            stored => change(stored ?? new(scope.Cluster, []) { IsBlind = true }),
            scope.CancellationToken);

    public static async Task AcceptAsync(ClusterScope scope, IReadOnlyList<Condition> problems)
    {
        if (problems.Count > 0)
            await ChangeAsync(scope, stored => stored with { Problems = [.. stored.Problems, .. problems] });
    }

    /// <summary>Without a cluster, the folder of the run's baselines.</summary>
    public static string DocumentOf(string run, string cluster = "") => $"baselines/{run}/{cluster}";

    /// <summary>The bootstraps of the first releases note no baseline, and only warn of add-ons that they lack.</summary>
    public static async Task AssumeUnlessNotedAsync(ClusterScope scope)
    {
        if (await FindAsync(scope) is not null)
            return;

        var missing =
            from addOn in AddOn.All
            where addOn.IsWanted(scope.Plan.Spec)
            from item in addOn.Render(scope.Plan)
            let key = $"add-on/{item["metadata"]!["name"]}/missing"
            select new Condition(key, addOn.Name).Fails("An add-on is missing", "No step installs it.");
        await AcceptAsync(scope, [.. OfNewCluster(scope.Plan).Problems, .. missing]);
    }

    /// <summary>A part that has worked since counts again.</summary>
    public static async Task ForgetHealedAsync(ClusterScope scope, IReadOnlyList<Condition> conditions)
    {
        var healed = conditions.Where(condition => condition.IsTrue).Select(condition => condition.Key);
        await ChangeAsync(scope, stored => stored with
        {
            Problems = [.. stored.Problems.ExceptBy(healed, problem => problem.Key)],
        });
    }
}
