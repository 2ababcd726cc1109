using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates;

[Activity("Masterplan", "Kubernetes",
    "Writes every Secret again unchanged, so that the API server encrypts it with the current key.",
    DisplayName = "Rewrite Secrets")]
public sealed class RewriteSecrets : ClusterActivity, IPreviewed
{
    private const int PageSize = 500;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        await RewriteAsync(scope);
        return Progress.Done;
    }

    internal static async Task RewriteAsync(ClusterScope scope, string? cause = null)
    {
        var api = await scope.AnyApiServerAsync();
        var next = "";
        do
        {
            var pagePath = ApiPath.List<V1Secret>().With("limit", PageSize).With("continue", next);
            var page = await api.GetAsync(pagePath, scope.CancellationToken);
            var secrets = page?["items"] as JsonArray ?? [];
            var paths = secrets
                .Select(secret => secret!["metadata"]!)
                .Select(metadata => ApiPath.Of<V1Secret>($"{metadata["namespace"]}", $"{metadata["name"]}"))
                .ToList();

            var changes = paths.Select(path => Change.Of(Verbs.Encrypt, Subjects.ApiPath, path, cause: cause));
            await scope.ChangeAsync([.. changes], () => RewriteAllAsync(api, paths, scope.CancellationToken));

            next = page?["metadata"]?["continue"]?.GetValue<string>() ?? "";
        }
        while (next.Length > 0);
    }

    private static Task RewriteAllAsync(KubernetesApi api, List<ApiPath> paths, CancellationToken cancellationToken)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = cancellationToken };
        return Parallel.ForEachAsync(paths, options, (path, token) => RewriteAsync(api, path, token));
    }

    /// <summary>The API server stores an unchanged object again only if an older key encrypted it.</summary>
    private static async ValueTask RewriteAsync(KubernetesApi api, string path, CancellationToken cancellationToken)
    {
        try
        {
            await api.PatchAsync(path, [], cancellationToken);
        }
        catch (KubernetesException)
        {
            // The Secret may have been deleted meanwhile.
            if (await api.GetAsync(path, cancellationToken) is not null)
                throw;
        }
    }
}
