using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs;

/// <summary>Records that last as long as their runs.</summary>
internal interface IRecordsOfRuns
{
    Task DeleteOldAsync(CancellationToken token);
}

internal sealed class RunRetention(IWorkflowInstances instances, RunDetails details, RunDeletion deletion, TimeProvider clock,
    RetentionSettings settings, FrequentBackupRuns frequent, IEnumerable<IRecordsOfRuns> records, ILogger<RunRetention> log)
    : BackgroundService
{
    private const int Batch = 100;

    /// <summary>Files without a format have format 1 too.</summary>
    private const int ArchiveFormat = 1;
    private static readonly TimeSpan Period = TimeSpan.FromHours(1);

    /// <summary>Schedules store hundreds of idle runs a day, which must not displace the others.</summary>
    public async Task DeleteOldAsync(CancellationToken cancellationToken)
    {
        await DeleteOldAsync(isIdle: true, days: 1, cancellationToken);
        foreach (var run in await frequent.ExpiredAsync(clock.GetUtcNow().AddDays(-1), cancellationToken))
            await DeleteAsync(run, cancellationToken);

        await DeleteOldAsync(isIdle: false, settings.Days, cancellationToken);
        foreach (var kind in records)
            await kind.DeleteOldAsync(cancellationToken);
    }

    private async Task DeleteOldAsync(bool isIdle, int days, CancellationToken cancellationToken)
    {
        var oldest = clock.GetUtcNow() - TimeSpan.FromDays(days);
        while (true)
        {
            var ended = await instances.ListAsync(new()
            {
                RootsOnly = true, Status = WorkflowStatus.Finished, OrderBy = InstanceOrder.Finished, Ascending = true, Take = Batch,
                Idle = new(isIdle, RunLine.MayIdle),
            }, cancellationToken);
            var old = ended.Items.Where((run, index) => run.FinishedAt < oldest || index < ended.TotalCount - settings.Most).ToList();
            if (old.Count == 0)
                return;
            foreach (var run in old)
                await DeleteAsync(run, cancellationToken);
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1), clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
            try
            {
                timer.Period = Period;
                await DeleteOldAsync(stoppingToken);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                log.LogError("Old runs are not deleted, because they cannot be archived in '{Folder}': {Message}", settings.Archive,
                    exception.Message);
            }
            catch (Exception) when (!stoppingToken.IsCancellationRequested)
            {
                // The database does not answer, which others report. Old runs can wait.
            }
    }

    private async Task DeleteAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        if (settings.Archive is { } archive)
            await WriteAsync(Path.Combine(archive, $"{run.FinishedAt:yyyy-MM}"), run, cancellationToken);
        await deletion.DeleteAsync(run, cancellationToken);
    }

    private async Task WriteAsync(string folder, WorkflowInstance run, CancellationToken cancellationToken)
    {
        var detail = await details.ReadAsync(run.Id, cancellationToken);
        var path = Path.Combine(Directory.CreateDirectory(folder).FullName, $"{run.Id}.json");
        var document = JsonSerializer.SerializeToNode(detail, JsonSerializerOptions.Web)!.AsObject();
        document.Insert(0, "format", ArchiveFormat);
        await File.WriteAllBytesAsync(path, JsonSerializer.SerializeToUtf8Bytes(document), cancellationToken);
    }
}

internal sealed class RetentionSettings
{
    public int Days { get; init; } = Read("MASTERPLAN_KEEP_RUNS_DAYS", 90, TimeSpan.FromDays(1));

    public int Most { get; init; } = Read("MASTERPLAN_KEEP_RUNS", 10_000);

    /// <summary>The folder that gets a file for each deleted run, or null.</summary>
    public string? Archive { get; init; } = Settings.Read("MASTERPLAN_ARCHIVE");

    private static int Read(string name, int standard, TimeSpan? unit = null)
    {
        var text = Settings.Read(name);
        if (text is null)
            return standard;
        if (unit is not null && DurationText.Count(text, unit.Value) is > 0 and var count)
            return count;
        return int.TryParse(text, out var number) && number > 0 ? number
            : throw new ConfigurationException($"The setting {name}", "", $"'{text}' is not a whole number above 0.");
    }
}
