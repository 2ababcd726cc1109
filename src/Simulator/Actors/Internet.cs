using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Simulator.Actors;

/// <summary>
/// Answers for every address outside the cluster: the bucket, the application, the operator's inbox, and
/// any other.
/// </summary>
internal sealed class Internet(Scene scene)
{
    public const string Shop = "https://shop.example.org/healthz";
    public const string InboxUrl = "https://operator.example.org/inbox";
    private readonly MemoryBucket _bucket = new();
    private readonly HashSet<string> _copies = new(StringComparer.Ordinal);

    public Releases Releases { get; } =
        new(KubernetesVersion.Parse(scene.History.Spec.Kubernetes.Version), scene.Clock);

    public Checks.Silences Silences { get; } = new(scene);

    public Checks.Copies Copies => field ??= new(scene, _bucket);

    public List<NoticeLine> Inbox { get; } = [];

    /// <summary>The problems whose end has not been reported.</summary>
    public IEnumerable<NoticeLine> OpenProblems => Inbox
        .Where(notice => notice.Cause is not null)
        .GroupBy(notice => notice.Cause)
        .Select(notices => notices.Last())
        .Where(notice => notice.Kind == "problem");

    public BucketAddress? Bucket => BucketAddress.Of(scene.History.Spec, isRehearsal: true);

    /// <summary>When the bucket last got a complete backup that it did not have.</summary>
    public DateTimeOffset? LastCopy { get; private set; }

    /// <summary>When the bucket last got the cluster's records.</summary>
    public DateTimeOffset? LastRecords { get; private set; }

    public bool HasWorkingBucket =>
        Bucket is { } bucket && !scene.Network.Unreachable.Contains(MemoryNetwork.AddressOf(bucket.Endpoint));

    /// <summary>The bucket was away, and has got no records since. Runs do not wait for it.</summary>
    public bool MayLackRecords { get; set; }

    public bool HasCurrentBucket => HasWorkingBucket && !MayLackRecords;

    public bool IsCloudAway =>
        scene.Network.Unreachable.Contains(MemoryNetwork.AddressOf(scene.World.Description.BaseAddress));

    public bool IsShopBroken { get; set; }

    /// <summary>The application fails on nodes with these versions.</summary>
    public HashSet<string> VersionsThatBreakShop { get; } = new(StringComparer.Ordinal);

    public bool IsShopDown => IsShopBroken || RunsBadVersion;

    private bool RunsBadVersion => VersionsThatBreakShop.Count > 0
        && scene.World.Nodes().Any(node => VersionsThatBreakShop.Contains(node.Kubelet ?? ""));

    public void Open()
    {
        _bucket.Written += Copies.NoteUpload;
        var anywhere = scene.Network.Listen("internet", AnswerAsync);
        var cloud = scene.World.Description.BaseAddress.Host;
        var block = cloud[..(cloud.LastIndexOf('.') + 1)];
        scene.Network.Elsewhere = address =>
            Path.IsPathRooted(address) || address.StartsWith(block, StringComparison.Ordinal) ? null : anywhere;
        _bucket.Written += path =>
        {
            if (path.Contains("/records/", StringComparison.Ordinal))
                (LastRecords, MayLackRecords) = (scene.Now, false);
            else if (path.EndsWith("/manifest", StringComparison.Ordinal) && _copies.Add(path))
                LastCopy = scene.Now;
        };
    }

    private static bool IsFor(HttpRequest request, Uri url)
    {
        var path = Uri.UnescapeDataString(url.AbsolutePath).TrimEnd('/');
        return string.Equals(request.Host.Value, url.Authority, StringComparison.OrdinalIgnoreCase)
            && request.Path.Value!.StartsWith(path, StringComparison.Ordinal);
    }

    private static object Sample(PrometheusCheckSpec check)
    {
        object[] value = [0, check.Min.Length > 0 ? check.Min : check.Max];
        var result = new[] { new { metric = new { }, value } };
        return new { status = "success", data = new { resultType = "vector", result } };
    }

    private RequestCheckSpec? CheckOf(HttpRequest request)
    {
        var health = scene.History.Spec.Health;
        return health.Prometheus
            .Where(check => check.Query == request.Query["query"])
            .Concat<RequestCheckSpec>(health.Http)
            .Where(check => IsFor(request, new(check.Url)))
            .MaxBy(check => check.Url.Length);
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var request = context.Request;
        if (IsFor(request, new(InboxUrl)))
            Receive((await request.ReadFromJsonAsync<NoticeLine>())!);
        else if (IsFor(request, new(Checks.Silences.Url)))
            Silences.Receive(request.Query);
        else if (Bucket is { } bucket && IsFor(request, new(bucket.Endpoint, bucket.Name)))
            await _bucket.HandleAsync(context);
        else if (CheckOf(request) is { } check)
            await AnswerAsync(context.Response, check);
        else
            await context.Response.WriteAsJsonAsync(new { });
    }

    private Task AnswerAsync(HttpResponse response, RequestCheckSpec check)
    {
        if (IsShopDown)
        {
            response.StatusCode = StatusCodes.Status500InternalServerError;
            return Task.CompletedTask;
        }

        if (check is PrometheusCheckSpec query)
            return response.WriteAsJsonAsync(Sample(query));
        var page = (HttpCheckSpec)check;
        response.StatusCode = page.Status == 0 ? StatusCodes.Status200OK : page.Status;
        return response.WriteAsync(page.Contains);
    }

    private void Receive(NoticeLine notice)
    {
        // After each sleep, the backup is overdue for a moment. If it stays so, the status has the same remedy.
        if (notice.Cause == $"cluster/{scene.Name}/backup")
            return;
        Inbox.Add(notice);
        if (notice.Kind != "resolved")
            scene.Story.Note($"Notification: {notice.Subject}.");
        else
            Checks.Illness.CheckResolved(scene, notice.Cause);
    }
}
