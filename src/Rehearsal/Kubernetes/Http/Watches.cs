using System.Threading.Channels;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Http;

internal sealed class Watches(ApiServer server)
{
    private ApiCluster Cluster => server.Cluster;

    public async Task Serve(HttpContext context, ResourceType type, string scope, string name)
    {
        var query = context.Request.Query;
        var labels = Selectors.Labels(query["labelSelector"]);
        var fields = Selectors.Fields(query["fieldSelector"]);
        bool Shown(JsonObject o) => labels(o) && fields(o) && (name.Length == 0 || o.Name() == name);
        var from = query["resourceVersion"].ToString();
        var sendsInitial = query["sendInitialEvents"].ToString() is "true" or "1" || from is "" or "0";
        var timeout = TimeSpan.FromSeconds(int.TryParse(query["timeoutSeconds"], out var seconds) && seconds > 0 ? seconds : 1800);
        using var late = new CancellationTokenSource(timeout, Cluster.World.Pace.Clock);
        using var until = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, server.Stopping, late.Token);
        var revision = Cluster.Store.Revision;
        var changes = Cluster.Store.Watch(type.KeyPrefix(scope), sendsInitial ? revision : long.Parse(from), until.Token);
        var writer = new Line(context, type, Cluster.World.Now);
        context.Response.ContentType = "application/json";
        if (changes is null)
        {
            await writer.Write("ERROR", new ApiException(410, "Expired", $"too old resource version: {from} ({revision})").ToStatus(),
                isObject: false);
            return;
        }

        await context.Response.Body.FlushAsync(until.Token);
        if (sendsInitial)
            await SendInitial(writer, type, scope, Shown, revision,
                query["allowWatchBookmarks"].ToString() is "true" or "1" && query.ContainsKey("sendInitialEvents"));
        await Follow(changes, writer, type, Shown, query["allowWatchBookmarks"].ToString() is "true" or "1", until.Token);
    }

    private async Task SendInitial(Line writer, ResourceType type, string scope, Func<JsonObject, bool> shown, long revision, bool marks)
    {
        foreach (var value in Cluster.Objects.List(type, scope).Where(shown))
            await writer.Write("ADDED", Heartbeats.Refresh(Cluster, type, value), isObject: true);
        if (marks)
            await writer.Write("BOOKMARK", Bookmark(type, revision, initialEnd: true), isObject: false);
    }

    private async Task Follow(ChannelReader<StoreEvent> changes, Line writer, ResourceType type, Func<JsonObject, bool> shown,
        bool bookmarks, CancellationToken until)
    {
        try
        {
            var wait = changes.WaitToReadAsync(until).AsTask();
            while (true)
            {
                var first = await Task.WhenAny(wait, Task.Delay(TimeSpan.FromSeconds(60), Cluster.World.Pace.Clock, until));
                if (first != wait)
                {
                    if (bookmarks && !until.IsCancellationRequested)
                        await writer.Write("BOOKMARK", Bookmark(type, Cluster.Store.Revision, initialEnd: false), isObject: false);
                }
                else if (!await wait)
                {
                    return;
                }

                while (changes.TryRead(out var change))
                    await Send(writer, type, change, shown);
                if (wait.IsCompleted)
                    wait = changes.WaitToReadAsync(until).AsTask();
                until.ThrowIfCancellationRequested();
            }
        }
        catch (OperationCanceledException) when (until.IsCancellationRequested)
        {
            // The client's timeout has passed.
        }
    }

    private async Task Send(Line writer, ResourceType type, StoreEvent change, Func<JsonObject, bool> shown)
    {
        var before = change.Before is not null && shown(change.Before.Value);
        if (change.After is { } after && shown(after.Value))
        {
            await writer.Write(before ? "MODIFIED" : "ADDED", Heartbeats.Refresh(Cluster, type, after.Value), isObject: true);
        }
        else if (before)
        {
            var gone = change.Before!.Value.Clone();
            gone.Make("metadata")["resourceVersion"] = change.Revision.ToString();
            await writer.Write("DELETED", gone, isObject: true);
        }
    }

    private static JsonObject Bookmark(ResourceType type, long revision, bool initialEnd) => Json.Of(
        ("kind", type.Kind), ("apiVersion", type.ApiVersion),
        ("metadata", Json.Of(("resourceVersion", revision.ToString()),
            ("annotations", initialEnd ? Json.Of(("k8s.io/initial-events-end", "true")) : null))));

    private sealed class Line(HttpContext context, ResourceType type, DateTimeOffset now)
    {
        public async Task Write(string kind, JsonObject value, bool isObject)
        {
            if (isObject && Representation.WantsTable(context, out var include))
                value = new TablePrinter(now)
                    .Print(type, [value], Json.Of(("resourceVersion", value.Text("metadata", "resourceVersion"))), include);
            var line = JsonSerializer.SerializeToUtf8Bytes(Json.Of(("type", kind), ("object", value.Clone())));
            await context.Response.Body.WriteAsync((ReadOnlyMemory<byte>)(byte[])[.. line, (byte)'\n'], context.RequestAborted);
            await context.Response.Body.FlushAsync(context.RequestAborted);
        }
    }
}

/// <summary>Computed when read, not stored: a connected kubelet always has a fresh heartbeat.</summary>
internal static class Heartbeats
{
    public static JsonObject Refresh(ApiCluster cluster, ResourceType type, JsonObject value)
    {
        if (type.Plural == "leases" && value.Namespace() == "kube-system")
            return cluster.Leaders.Renewed(value);

        var isNode = type.Plural == "nodes";
        if ((!isNode && (type.Plural != "leases" || value.Namespace() != "kube-node-lease")) || !cluster.Kubelets.ContainsKey(value.Name()))
            return value;
        var fresh = value.Clone();
        var now = Json.Stamp(cluster.World.Now);
        if (!isNode)
            fresh.Make("spec")["renewTime"] = cluster.World.Now.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.ffffffZ");
        foreach (var condition in fresh.Items("status", "conditions"))
            condition["lastHeartbeatTime"] = now;
        return fresh;
    }
}
