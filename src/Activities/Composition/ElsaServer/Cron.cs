using Cronos;
using Elsa.Common;
using Elsa.Scheduling;
using Elsa.Scheduling.Bookmarks;
using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Composition.ElsaServer;

/// <summary>Elsa's scheduler passes only the expression on, so the time zone becomes part of it.</summary>
[Activity("Elsa", "Scheduling", "Start the workflow at the times of a cron expression, or wait for the next time.")]
public sealed class Cron : Elsa.Scheduling.Activities.Cron
{
    [Input(Description = "The time zone of the expression, such as Europe/Zurich. Default: UTC.")]
    public Input<string?>? TimeZone { get; set; }

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var expression = ZonedCronParser.Join(context.Get(TimeZone), context.Get(CronExpression)!);
        context.Set(CronExpression.MemoryBlockReference(), expression);
        return base.ExecuteAsync(context);
    }

    protected override object GetTriggerPayload(TriggerIndexingContext context)
    {
        var values = context.ExpressionExecutionContext;
        return new CronTriggerPayload(ZonedCronParser.Join(values.Get(TimeZone), values.Get(CronExpression)!));
    }
}

/// <summary>Reads an expression that may begin with CRON_TZ=ZONE, as in a crontab.</summary>
internal sealed class ZonedCronParser(ISystemClock clock) : ICronParser
{
    private const string Prefix = "CRON_TZ=";

    public static string Join(string? zone, string expression) =>
        string.IsNullOrWhiteSpace(zone) ? expression : $"{Prefix}{zone.Trim()} {expression}";

    public DateTimeOffset GetNextOccurrence(string expression)
    {
        var zone = TimeZoneInfo.Utc;
        var fields = expression.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (expression.StartsWith(Prefix, StringComparison.Ordinal))
        {
            zone = TimeZoneInfo.FindSystemTimeZoneById(TimeZoneName.Canonical(fields[0][Prefix.Length..]));
            fields = fields[1..];
        }

        var format = fields.Length == 5 ? CronFormat.Standard : CronFormat.IncludeSeconds;
        var parsed = CronExpression.Parse(string.Join(' ', fields), format);
        return parsed.GetNextOccurrence(clock.UtcNow, zone).GetValueOrDefault();
    }
}
