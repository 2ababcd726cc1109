using Masterplan.Host.Elsa.Definitions.Shipped;

namespace Masterplan.Host.Pages;

internal sealed class ClustersPage(ClusterWatch watch, IRunHistory history, ChangeLog changes, ShippedWorkflows shipped)
{
    public LivePage Page(ClaimsPrincipal user) => new("Clusters", token => RenderAsync(user, token), _ => true);

    private async Task<IReadOnlyList<PageSection>> RenderAsync(ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        var clusters = await watch.AllAsync(cancellationToken);
        var runs = new Dictionary<string, RunDetail>(StringComparer.Ordinal);
        foreach (var cluster in clusters)
            if (cluster.Run is { } run)
                runs[cluster.Cluster] = await RunDetail.ReadAsync(history, changes, run.Id, cancellationToken);
        return
        [
            PageSection.Announcement(string.Join(". ", clusters.Select(Say))),
            await ShippedWorkflowPage.NoticesAsync(shipped),
            new("clusters", Html.Of(
                $"<h1>Clusters</h1>{(clusters.Count == 0 ? First : Html.Empty)}{(user.IsAtLeast(AccessRole.Operator)
                    ? Html.Of($"<p><a class=\"button\" href=\"/clusters/new\">New cluster</a></p>") : Html.Empty)}{Html.Each(clusters,
                        cluster => ClusterPicture.Draw(cluster, runs.GetValueOrDefault(cluster.Cluster), user))}")),
        ];
    }

    private static string Say(ClusterStatus cluster) => cluster.Problem is not null ? $"{cluster.Cluster}: broken" :
        $"{cluster.Cluster}: {cluster.Nodes.Count(node => node.IsReady)} "
            + $"of {cluster.Nodes.Count} nodes Ready{(cluster.Run is { } run ? $", {run.Definition} {run.Status}" : "")}";

    private static Html First => Html.Of($"""
        <p>There is no cluster yet. Create the first one here, or with this command:</p>
        <pre><code>{Hints.Apply("./masterplan bootstrap demo")}</code></pre>
        """);
}

internal sealed record PageSection(string Id, Html Content)
{
    /// <summary>For screen readers only.</summary>
    public static PageSection Announcement(string text) => new("announcement", Html.Of($"{text}"));

    public Html Render() => Id == "announcement"
        ? Html.Of($"<p id=\"{Id}\" role=\"status\" class=\"unseen\">{Content}</p>")
        : Html.Of($"<div id=\"{Id}\">{Content}</div>");
}
