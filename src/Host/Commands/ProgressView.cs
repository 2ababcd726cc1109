using System.Text.Encodings.Web;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring.State;
using Spectre.Console;

namespace Masterplan.Host.Commands;

internal abstract class ProgressView
{
    public static ProgressView Create(StepTracker steps, bool json, TimeSpan? expected, bool isVerbose)
    {
        if (json)
            return new JsonView(steps);
        return AnsiConsole.Profile.Capabilities.Interactive && !Console.IsOutputRedirected ? new LiveView(steps, expected, isVerbose)
            : new PlainView(steps, isVerbose);
    }

    public abstract void Begin(bool resumed, string? cloud);

    public abstract Task ShowAsync(IAsyncEnumerable<RunEvent> events);

    public abstract void End(RunSummary summary);

    /// <summary>"0 changes" would sound like a failure after a backup or a check, which are not meant to change the cluster.</summary>
    protected static string Effort(RunSummary summary)
    {
        var isHarmless = Operation.Find(summary.Definition)?.Footprint.Reach == Footprint.Harmless.Reach;
        var changes = isHarmless && summary.Changes == 0 ? "" : $": {Plural.Of(summary.Changes, "change")}";
        return $"{changes} in {summary.Seconds:0.0} s";
    }
}

/// <summary>Prints one line if the run succeeds without a warning.</summary>
internal sealed class QuietView(StepTracker steps, string line) : ProgressView
{
    public override void Begin(bool resumed, string? cloud)
    {
    }

    public override async Task ShowAsync(IAsyncEnumerable<RunEvent> events) => await events.CountAsync();

    public override void End(RunSummary summary)
    {
        if (summary is { IsSuccess: true, Warnings: [] })
            Console.WriteLine(line);
        else
            new PlainView(steps).End(summary);
    }
}

internal sealed class JsonView(StepTracker steps) : ProgressView
{
    private static readonly JsonSerializerOptions Options =
        new(JsonSerializerDefaults.Web) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public override void Begin(bool resumed, string? cloud) =>
        Write(new { @event = resumed ? "run-resumed" : "run-started", run = steps.Run, cloud });

    public override async Task ShowAsync(IAsyncEnumerable<RunEvent> events)
    {
        await foreach (var happened in events)
        {
            if (happened.RootInstanceId != steps.Run)
                continue;
            var step = steps.Take(happened);
            Write(new
            {
                @event = happened.EventName,
                time = happened.Timestamp,
                run = steps.Run,
                instance = happened.InstanceId,
                node = step?.Node,
                activity = happened.ActivityId,
                execution = happened.ActivityInstanceId,
                step = happened.DisplayName,
                status = step?.Status,
                skipped = step?.IsSkipped,
                attempts = step?.Attempts,
                message = step?.Message is { Length: > 0 } message ? message : happened.Message,
            });
        }
    }

    public override void End(RunSummary summary) => Write(new
    {
        run = summary.Run,
        definition = summary.Definition,
        cluster = summary.Cluster,
        cloud = summary.Cloud,
        status = summary.Status,
        changes = summary.Changes,
        seconds = summary.Seconds,
        waitChainSeconds = summary.WaitChainSeconds,
        webhook = summary.Webhook?.ToString().ToLowerInvariant(),
        incidents = summary.Incidents.Select(incident => new
        {
            incident.Id, step = incident.DisplayName, incident.Message,
            remedy = RunRemedies.Of([incident], summary.FailedCluster ?? summary.Cluster).ToString(),
            remedies = RunRemedies.DataOf(incident, summary.FailedCluster ?? summary.Cluster, summary.Run),
            incident.ActivityType, incident.Subject, cause = incident.ReadCause().Code,
        }),
        retries = steps.Retried,
        warnings = summary.Warnings,
        report = summary.Report,
        next = summary.Next,
        exitCode = summary.ExitCode,
    });

    private static void Write(object line) => Console.WriteLine(JsonSerializer.Serialize(line, Options));
}
