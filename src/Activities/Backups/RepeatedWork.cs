using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Kubernetes.Marks;

namespace Masterplan.Activities.Backups;

/// <summary>Names what a restore repeats or undoes, beyond the loss of later objects.</summary>
internal sealed class RepeatedWork(KubernetesApi api, CancellationToken cancellationToken)
{
    public const string Rule =
        "Jobs, CronJobs and the hooks of charts may repeat the work that they have done since the backup.";

    private static readonly ApiPath Jobs = ApiPath.List<V1Job>();
    private static readonly ApiPath CronJobs = ApiPath.List<V1CronJob>();
    private const int MostNamed = 20;

    private readonly List<string> _warnings = [];

    public async Task<List<string>> BeforeRestoreAsync(DateTimeOffset backup)
    {
        // Kubernetes writes whole seconds.
        var since = backup.AddTicks(-(backup.Ticks % TimeSpan.TicksPerSecond));

        await AddAsync("These Jobs have run since the backup, and may run again", Jobs,
            job => RunsAgain(job, since));
        await AddAsync("These CronJobs may repeat their last run", CronJobs,
            one => CreationOf(one) <= since && TimeOf(one["status"]?["lastScheduleTime"]) >= since);
        await AddAsync("These CronJobs resume, if they were suspended after the backup", CronJobs,
            one => CreationOf(one) <= since && IsSuspended(one));
        await AddCordonsAsync("These nodes lose their cordon, if it is newer than the backup");
        return _warnings;
    }

    public async Task<List<string>> AfterRestoreAsync()
    {
        await AddAsync("These Jobs are unfinished in the restored data, and may run again", Jobs,
            job => EndOf(job) is null && !IsSuspended(job));
        await AddCordonsAsync("These nodes are cordoned, as they were in the backup");
        return _warnings;
    }

    /// <summary>The backup has it unfinished, or the spec creates it again.</summary>
    private static bool RunsAgain(JsonObject job, DateTimeOffset since)
    {
        var annotations = job["metadata"]!["annotations"];
        var owner = annotations?[ManifestInstaller.Annotation] ?? annotations?[HelmRelease.NameAnnotation];
        var hadEnded = TimeOf(EndOf(job)?["lastTransitionTime"]) < since;
        return !hadEnded && (CreationOf(job) <= since || owner is not null);
    }

    private static JsonNode? EndOf(JsonObject job) =>
        (job["status"]?["conditions"] as JsonArray ?? [])
            .Where(one => $"{one?["status"]}" == "True")
            .FirstOrDefault(one => $"{one?["type"]}" is "Complete" or "Failed");

    private static bool IsSuspended(JsonObject item) => (bool?)item["spec"]?["suspend"] == true;

    private static DateTimeOffset? CreationOf(JsonObject item) =>
        TimeOf(item["metadata"]!["creationTimestamp"]);

    private static DateTimeOffset? TimeOf(JsonNode? time) => (DateTimeOffset?)time;

    private async Task AddAsync(string heading, string path, Func<JsonObject, bool> isAffected)
    {
        var names = api.PagesAsync(path, cancellationToken)
            .Where(isAffected)
            .Select(item => $"{item["metadata"]!["namespace"]}/{item["metadata"]!["name"]}");
        Add(heading, await names.ToListAsync(cancellationToken));
    }

    private async Task AddCordonsAsync(string heading)
    {
        var nodes = await api.NodesAsync(cancellationToken);
        var cordoned =
            nodes.Where(node => node.IsCordoned() && node.GetAnnotation(Cordon.Annotation) is null);
        Add(heading, [.. cordoned.Select(node => node.Name())]);
    }

    private void Add(string heading, List<string> names)
    {
        var listed = string.Join(", ", names.Take(MostNamed));
        if (names.Count > MostNamed)
            listed += $", and {names.Count - MostNamed} more";
        if (names.Count > 0)
            _warnings.Add($"{heading}: {listed}.");
    }
}
