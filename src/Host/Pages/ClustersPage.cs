using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Elsa.Definitions.Shipped;

namespace Masterplan.Host.Pages;

internal sealed class ClustersPage(ClusterWatch watch, IRunHistory history, ChangeLog changes, ShippedWorkflows shipped, ActiveRuns active)
{
    public LivePage Page(ClaimsPrincipal user) => new("Clusters", token => RenderAsync(user, token), _ => true);

    private async Task<IReadOnlyList<PageSection>> RenderAsync(ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        var clusters = await watch.AllAsync(cancellationToken);
        var pictures = new List<Html>();
        foreach (var cluster in clusters)
            pictures.Add(await DrawAsync(cluster, user, cancellationToken));
        return
        [
            PageSection.Announcement(string.Join(". ", clusters.Select(Say))),
            await ShippedWorkflowPage.NoticesAsync(shipped),
            new("clusters", Html.Of(
                $"<h1>Clusters</h1>{(clusters.Count == 0 ? First : Html.Empty)}{(user.IsAtLeast(AccessRole.Operator)
                    ? Html.Of($"<p><a class=\"button\" href=\"/clusters/new\">New cluster</a></p>") : Html.Empty)}{Html.Each(pictures,
                        picture => picture)}")),
        ];
    }

    private async Task<Html> DrawAsync(ClusterStatus cluster, ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        var runs = new List<RunDetail>();
        foreach (var run in cluster.Runs)
            runs.Add(await RunDetail.ReadAsync(history, changes, run.Id, cancellationToken));
        var work = runs.Count == 0 ? null : await active.ReadAsync(cluster.Cluster, cancellationToken);
        var actions = Operation.All.Where(action => work?.Obstacle(action.Id) is null).ToList();
        return ClusterPicture.Draw(cluster, runs, actions, user);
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
