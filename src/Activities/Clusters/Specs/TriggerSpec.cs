using System.ComponentModel;
using System.Text.Json.Serialization;
using Cronos;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed record TriggerSpec : SpecItem
{
    [Description("A name that no other trigger has: at most 30 lower-case letters, digits and dashes.")]
    public string Name { get; init; } = "";

    [Description("The id or name of a published workflow of your own, or the id of an operation.")]
    public string Workflow { get; init; } = "";

    [Description("When it starts, in maintenance.timeZone: minute, hour, day of month, month and weekday.")]
    public string Cron { get; init; } = "";

    /// <summary>The digests in approvals and plan files of earlier releases lack it.</summary>
    [Description("How many minutes late cron may start a run, as after an outage. A later run is skipped. 0: no limit.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int StartingDeadlineMinutes { get; init; }

    [Description("Instead of cron: the key of a finding or its first parts, as in pressure or check/shop.")]
    public string Finding { get; init; } = "";

    [Description("How many runs the finding may start within 24 hours, 1 to 100.")]
    public int PerDay { get; init; } = 3;

    [Description("The workflow's inputs besides the cluster.")]
    [Multiline]
    public IReadOnlyDictionary<string, string> Inputs { get; init; } = new Dictionary<string, string>();

    public override string Identity() => Name;

    internal TimeSpan? StartingDeadline() => StartingDeadlineMinutes > 0 ? TimeSpan.FromMinutes(StartingDeadlineMinutes) : null;

    /// <summary>Null for a finding, and for a date that never comes.</summary>
    internal DateTimeOffset? NextAfter(DateTimeOffset time, string timeZone)
    {
        if (Cron.Length == 0)
            return null;

        var zone = TimeZoneInfo.FindSystemTimeZoneById(timeZone);
        return CronExpression.Parse(Cron).GetNextOccurrence(time, zone)?.ToUniversalTime();
    }

    internal bool Matches(string key) => $"{key}/".StartsWith($"{Finding}/", StringComparison.Ordinal);
}
