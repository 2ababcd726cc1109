using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Triggers;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Store;

namespace Masterplan.Server.Takeovers;

/// <summary>
/// Users and their API keys stay behind: a fetch must not give anybody a role on this host.
/// </summary>
internal sealed class HostRecords(
    IServiceProvider services, ISecretStore secrets, AccessStore access, ISharedStore store) : IHostRecords
{
    private const string Channels = "notifications/";
    private const string Server = "server/";

    private SavedWorkflows Workflows => services.GetRequiredService<SavedWorkflows>();

    private IScheduleControl Schedules => services.GetRequiredService<IScheduleControl>();

    private SpecTriggers Triggers => services.GetRequiredService<SpecTriggers>();

    public async Task<string> ReadAsync(string cluster, CancellationToken token)
    {
        var workflows = await Workflows.ReadAsync(token);
        var keys =
            from key in access.Read().Keys
            where key.Workflow is not null
            from secret in Readable([Accounts.SecretOf(key)]).Values
            select new WebhookKey(key, secret);
        return JsonSerializer.Serialize(new Content
        {
            Workflows = workflows,
            Secrets = Readable([.. secrets.List(Channels), .. secrets.List(Server)]),
            WebhookKeys = [.. keys],
            PausedSchedules = await PausesAsync(),
            OfCluster = await OfClusterAsync(cluster, token),
        });
    }

    public async Task RestoreAsync(
        string cluster, string saved, string before, Restored report, CancellationToken token)
    {
        var content = JsonSerializer.Deserialize<Content>(saved)!;
        var had = JsonSerializer.Deserialize<Content>(before)!;
        var has = await OfClusterAsync(cluster, token);
        foreach (var item in content.OfCluster.Except(had.OfCluster))
        {
            if (has.Contains(item))
                report.Add(item.Title);
            else if (has.Exists(own => own.Title == item.Title))
                report.Keep(item.Title);
        }

        foreach (var (name, secret) in content.Secrets)
            RestoreSecret(name, secret, report);

        // A schedule is paused before its workflow is published, so that it starts no run.
        await RestorePausesAsync(content.PausedSchedules.Except(had.PausedSchedules), report);
        await Workflows.RestoreAsync(content.Workflows, report, token);
        foreach (var key in content.WebhookKeys)
            await RestoreKeyAsync(key, report);
    }

    /// <summary>
    /// The cluster's records carry these. They are listed so that a change is noticed and named.
    /// </summary>
    private async Task<List<Item>> OfClusterAsync(string cluster, CancellationToken token) =>
    [
        .. from name in secrets.List($"clusters/{cluster}/").Order(StringComparer.Ordinal)
           where ClusterSecrets.IsUsers(cluster, name)
           from secret in Readable([name]).Values
           let hash = Convert.ToHexString(SHA256.HashData(secret))
           select new Item($"secret '{Path.GetFileName(name)}'", hash),
        .. from trigger in await Triggers.ListAsync(token)
           where trigger.Plan.Name == cluster && trigger.State.PausedAt is not null
           select new Item($"the pause of schedule '{trigger.Id}'"),
    ];

    /// <summary>Also those of shipped workflows that a new host has not published yet.</summary>
    private Task<List<Pause>> PausesAsync() => store.WriteAsync(session => session.Rows(
        "SELECT DefinitionId, ActivityId FROM PausedSchedules ORDER BY DefinitionId, ActivityId",
        row => new Pause(row.GetString(0), row.GetString(1))));

    private Dictionary<string, byte[]> Readable(IEnumerable<string> names)
    {
        var readable = new Dictionary<string, byte[]>();
        foreach (var name in names.Order(StringComparer.Ordinal))
        {
            try
            {
                if (secrets.Read(name) is { } secret)
                    readable[name] = secret;
            }
            catch (SecretException)
            {
                // A damaged channel must not keep the cluster's keys from the bucket.
            }
        }

        return readable;
    }

    private void RestoreSecret(string name, byte[] secret, Restored report)
    {
        var isChannel = name.StartsWith(Channels, StringComparison.Ordinal);
        var item = isChannel ? $"channel '{name[Channels.Length..]}'" : "CA for autoscalers";
        var isNew = secrets.Read(name) is null;
        if (!secrets.ReadOrAdd(name, () => secret).SequenceEqual(secret))
            report.Keep(item);
        else if (isNew)
            report.Add(item);
    }

    private async Task RestorePausesAsync(IEnumerable<Pause> pauses, Restored report)
    {
        foreach (var (workflow, step) in pauses)
        {
            await Schedules.SetPausedAsync(new(workflow, VersionId: "", step, Rule: ""), isPaused: true);
            report.Add($"the pause of schedule '{workflow}'");
        }
    }

    private async Task RestoreKeyAsync(WebhookKey saved, Restored report)
    {
        var item = $"webhook key '{saved.Key.Name}'";
        var own = access.Read().Keys
            .FirstOrDefault(key => key.Name.Equals(saved.Key.Name, StringComparison.OrdinalIgnoreCase));
        if (own is null)
        {
            secrets.Write(Accounts.SecretOf(saved.Key), saved.Secret);
            await access.ChangeAsync(list => list with { Keys = [.. list.Keys.UnionBy([saved.Key], key => key.Hash)] });
            report.Add(item);
        }
        else if (own.Hash != saved.Key.Hash)
        {
            report.Keep(item);
        }
    }

    private sealed record Content
    {
        public IReadOnlyList<SavedWorkflow> Workflows { get; init; } = [];

        public Dictionary<string, byte[]> Secrets { get; init; } = [];

        public IReadOnlyList<WebhookKey> WebhookKeys { get; init; } = [];

        public IReadOnlyList<Pause> PausedSchedules { get; init; } = [];

        public IReadOnlyList<Item> OfCluster { get; init; } = [];
    }

    private sealed record Item(string Title, string Hash = "");

    /// <summary>An API key that can only start one workflow.</summary>
    private sealed record WebhookKey(ApiKey Key, byte[] Secret);

    private sealed record Pause(string Workflow, string Step);
}
