using Masterplan.Activities.Backups;
using Masterplan.Activities.Records;
using Masterplan.Host.Access;
using Masterplan.Host.Clusters.Triggers;
using Masterplan.Runtime.Execution.Triggers;

namespace Masterplan.Host.Takeovers;

/// <summary>Users and their API keys stay behind: a fetch must not give anybody a role on this host.</summary>
internal sealed class HostRecords(IServiceProvider services, ISecretStore secrets, AccessStore access) : IHostRecords
{
    private const string Channels = "notifications/";
    private const string Server = "server/";

    private SavedWorkflows Workflows => services.GetRequiredService<SavedWorkflows>();

    private IScheduleControl Schedules => services.GetRequiredService<IScheduleControl>();

    private SpecTriggers Triggers => services.GetRequiredService<SpecTriggers>();

    public async Task<string> ReadAsync(string cluster, CancellationToken token)
    {
        var names = secrets.List(Channels).Concat(secrets.List(Server)).Order(StringComparer.Ordinal);
        var workflows = await Workflows.ReadAsync(token);
        var schedules = await Schedules.ListAsync(token);
        var triggers = await TriggersAsync(cluster, token);
        var keys = access.Read().Keys.Where(key => key.Workflow is not null);
        return JsonSerializer.Serialize(new Content
        {
            Workflows = workflows,
            Secrets = names.ToDictionary(name => name, name => secrets.Read(name) ?? []),
            WebhookKeys = [.. keys.Select(key => new WebhookKey(key, secrets.Read(Accounts.SecretOf(key)) ?? []))],
            PausedSchedules = [.. schedules.Where(one => one.PausedAt is not null).Select(Pause.Of)],
            PausedTriggers = [.. triggers.Where(one => one.State.PausedAt is not null).Select(one => one.Id)],
        });
    }

    public async Task<Restored> RestoreAsync(string cluster, string? saved, CancellationToken token)
    {
        var (content, report) = (JsonSerializer.Deserialize<Content>(saved ?? "{}")!, new Restored());
        foreach (var (name, secret) in content.Secrets)
            RestoreSecret(name, secret, report);

        // A schedule is paused before its workflow is published, so that it starts no run.
        await RestorePausesAsync(cluster, content, report, token);
        await Workflows.RestoreAsync(content.Workflows, report, token);
        foreach (var key in content.WebhookKeys)
            await RestoreKeyAsync(key, report);

        return report;
    }

    private async Task<List<ClusterTrigger>> TriggersAsync(string cluster, CancellationToken token) =>
        (await Triggers.ListAsync(token)).FindAll(trigger => trigger.Plan.Name == cluster);

    private void RestoreSecret(string name, byte[] secret, Restored report)
    {
        var isChannel = name.StartsWith(Channels, StringComparison.Ordinal);
        var item = isChannel ? $"channel '{name[Channels.Length..]}'" : "authority for autoscalers";
        var isNew = secrets.Read(name) is null;
        if (!secrets.ReadOrAdd(name, () => secret).SequenceEqual(secret))
            report.Keep(item);
        else if (isNew)
            report.Add(item);
    }

    private async Task RestorePausesAsync(string cluster, Content content, Restored report, CancellationToken token)
    {
        var paused = (await Schedules.ListAsync(token)).Where(one => one.PausedAt is not null).Select(Pause.Of);
        foreach (var (workflow, step) in content.PausedSchedules.Except(paused))
        {
            await Schedules.SetPausedAsync(new(workflow, VersionId: "", step, Rule: ""), isPaused: true);
            report.Add($"the pause of schedule '{workflow}'");
        }

        var running = (await TriggersAsync(cluster, token)).Where(one => one.State.PausedAt is null);
        foreach (var trigger in running.IntersectBy(content.PausedTriggers, one => one.Id))
        {
            await Triggers.SetPausedAsync(trigger, isPaused: true, token);
            report.Add($"the pause of schedule '{trigger.Id}'");
        }
    }

    private async Task RestoreKeyAsync(WebhookKey saved, Restored report)
    {
        var item = $"webhook key '{saved.Key.Name}'";
        var own = access.Read().Keys
            .FirstOrDefault(key => string.Equals(key.Name, saved.Key.Name, StringComparison.OrdinalIgnoreCase));
        if (own is null)
        {
            secrets.Write(Accounts.SecretOf(saved.Key), saved.Secret);
            await access.ChangeAsync(list => list with { Keys = [.. list.Keys.Union([saved.Key])] });
            report.Add(item);
        }
        else if (own != saved.Key)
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

        public IReadOnlyList<string> PausedTriggers { get; init; } = [];
    }

    /// <summary>An API key that can only start one workflow.</summary>
    private sealed record WebhookKey(ApiKey Key, byte[] Secret);

    private sealed record Pause(string Workflow, string Step)
    {
        public static Pause Of(WorkflowSchedule schedule) => new(schedule.DefinitionId, schedule.ActivityId);
    }
}
