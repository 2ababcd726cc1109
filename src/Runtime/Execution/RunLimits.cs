using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

/// <summary>
/// Stops endless loops and recursions. A host counts in memory, so the runs of one start share no row that each checkpoint writes.
/// After each hundredth of a limit, it reads the stored totals, which include the work of other hosts.
/// </summary>
internal sealed class RunLimits(RuntimeStore store, RuntimeOptions options)
{
    /// <summary>A part of the first run, with the totals at the last retry.</summary>
    private const string RenewalKey = "b";
    private const string Renew = """
        INSERT INTO InstanceParts (InstanceId, Key, Json) SELECT Id, @p1, @p2 FROM Instances WHERE Id=@p0
        ON CONFLICT (InstanceId, Key) DO UPDATE SET Json=excluded.Json
        """;

    private const int MostRemembered = 10_000;
    private readonly Dictionary<string, Usage> _starts = [];

    /// <summary>Counts a step that is about to run. Returns the limit that stops it, or null. A retry renews the limits.</summary>
    public async ValueTask<RunLimitException?> CountAsync(ActivityExecutionContext step)
    {
        var workflow = step.WorkflowExecutionContext;
        var origin = workflow.Lineage.Origin;
        var isRoot = step.ParentActivityExecutionContext is null;
        var usage = Update(origin, known => known with { Runs = known.Runs + (isRoot ? 1 : 0), Steps = known.Steps + 1 });
        var isDue = IsHundredth(usage.Steps, options.MaxSteps) || (isRoot && IsHundredth(usage.Runs, options.MaxRuns));
        if (isDue || Exceeded(usage) is not null)
            usage = await RefreshAsync(origin, usage);

        if (isRoot || (Exceeded(usage) ?? TooDeep(step)) is not { } cause)
            return null;
        if (step.State.Retries == 0)
            return new($"{cause} Cancel the run if it would never end. To continue with a new allowance, retry it.");
        await RenewAsync(workflow);
        return null;
    }

    private static bool IsHundredth(long count, int limit) => count % Math.Max(1, limit / 100) == 0;

    private string? Exceeded(Usage usage)
    {
        if (usage.Runs > options.MaxRuns)
            return $"The limit of {options.MaxRuns:N0} runs from one start is reached.";
        return usage.Steps > options.MaxSteps ? $"The limit of {options.MaxSteps:N0} steps from one start is reached." : null;
    }

    private string? TooDeep(ActivityExecutionContext step) =>
        step.WorkflowExecutionContext.Lineage.Depth > options.MaxDepth && step.Activity is not IScope
            ? $"The limit of {options.MaxDepth} levels of workflows that start each other is reached."
            : null;

    private async Task<Usage> RefreshAsync(string origin, Usage usage)
    {
        await using var context = store.Read();
        var json = await context.Parts
            .Where(part => part.InstanceId == origin && part.Key == RenewalKey)
            .Select(part => part.Json)
            .FirstOrDefaultAsync();
        var renewal = json is null ? default : RuntimeJson.Deserialize<Totals>(json);
        if (renewal == usage.Since && Exceeded(usage) is not null)
            return usage;

        var totals = await TotalsAsync(context, origin);
        var stored = new Usage(totals.Runs - renewal.Runs, totals.Steps - renewal.Steps, renewal);
        // Only the count in memory includes runs that events have started, and children that nobody waits for.
        return Update(origin, known => known.Since == renewal
            ? new(Math.Max(known.Runs, stored.Runs), Math.Max(known.Steps, stored.Steps), renewal)
            : stored);
    }

    private async Task RenewAsync(WorkflowExecutionContext workflow)
    {
        var origin = workflow.Lineage.Origin;
        workflow.Lineage = new(origin, Depth: 0);
        workflow.Checkpoint.Parts[Lineage.PartKey] = RuntimeJson.Serialize(workflow.Lineage);
        await using var context = store.Read();
        var totals = await TotalsAsync(context, origin);
        await store.WriteAsync(session => session.Execute(Renew, origin, RenewalKey, RuntimeJson.Serialize(totals)));
        Update(origin, _ => new(0, 0, totals));
    }

    /// <summary>Runs that have not begun are left out, because they count when they do.</summary>
    private static async Task<Totals> TotalsAsync(RuntimeDbContext context, string origin)
    {
        var runs = context.Instances.Where(row => row.RootInstanceId == origin && row.Revision > 0);
        return new(await runs.CountAsync(), await runs.SumAsync(row => row.WorkSequence));
    }

    private Usage Update(string origin, Func<Usage, Usage> change)
    {
        lock (_starts)
        {
            if (_starts.Count > MostRemembered)
                foreach (var small in _starts.OrderBy(start => start.Value.Steps).Take(MostRemembered / 2).ToList())
                    _starts.Remove(small.Key);
            return _starts[origin] = change(_starts.GetValueOrDefault(origin));
        }
    }

    private readonly record struct Totals(long Runs, long Steps);

    private readonly record struct Usage(long Runs, long Steps, Totals Since);
}

/// <summary>Suspends the run, whatever its incident strategy is.</summary>
public sealed class RunLimitException(string message) : RuntimeException(message);
