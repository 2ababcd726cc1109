using System.CommandLine;
using System.Diagnostics;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Runtime;

/// <summary><c>runtime</c>: checkpoints, resumptions and short waits on SQLite.</summary>
internal static class RuntimeBench
{
    private const int Instances = 8;
    /// <summary>Shorter runs would measure the compiler.</summary>
    private const int StepsEach = 2_000;
    private const int EventsEach = 250;
    private const int Waits = 200;
    private static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(10);
    public static readonly Option<string> Folder = new("--folder") { Description = "Where the database goes; a real disk.", DefaultValueFactory = _ => Environment.CurrentDirectory };

    public static Command Create()
    {
        var command = new Command("runtime", "Runs small workflows: checkpointed activities and bookmark resumes a second, and how late a short wait ends.") { Folder, Report.Json };
        command.SetAction(async parsed =>
        {
            await using var runtime = await BenchRuntime.StartAsync(parsed.GetValue(Folder)!);
            await runtime.PublishAsync(BenchDefinitions.ManySteps(StepsEach));
            await runtime.PublishAsync(BenchDefinitions.ManyEvents(EventsEach));
            await runtime.PublishAsync(BenchDefinitions.ManyWaits(Waits, Wait));
            await StepsAsync(runtime, Instances);
            Report.Write([await BestAsync(() => StepsAsync(runtime, Instances)), await BestAsync(() => StepsAsync(runtime, 4 * Instances)), await EventsAsync(runtime), .. await WaitsAsync(runtime)], parsed.GetValue(Report.Json));
        });
        return command;
    }

    /// <summary>The best of three: what others do on the machine only ever slows it down.</summary>
    private static async Task<IReadOnlyDictionary<string, object>> BestAsync(Func<Task<IReadOnlyDictionary<string, object>>> measure)
    {
        var results = new List<IReadOnlyDictionary<string, object>>();
        for (var i = 0; i < 3; i++)
            results.Add(await measure());
        return results.MaxBy(result => (double)result["figure"])!;
    }

    private static async Task<IReadOnlyDictionary<string, object>> StepsAsync(BenchRuntime runtime, int instances)
    {
        var (started, cpu) = (Stopwatch.GetTimestamp(), Cpu());
        await runtime.WaitAsync(await runtime.StartAsync(BenchDefinitions.Steps, instances));
        var count = instances * (StepsEach + 1);
        return Row($"checkpointed activities, {instances} instances at once", count / Stopwatch.GetElapsedTime(started).TotalSeconds, "per second", (Cpu() - cpu) / count);
    }

    /// <summary>Publishes the event again as soon as every instance waits for it.</summary>
    private static async Task<IReadOnlyDictionary<string, object>> EventsAsync(BenchRuntime runtime)
    {
        using var happenings = runtime.Happenings.Subscribe();
        var runs = await runtime.StartAsync(BenchDefinitions.Events, Instances);
        var (started, cpu, waiting) = (Stopwatch.GetTimestamp(), Cpu(), 0);
        await foreach (var happened in happenings.ReadAllAsync(CancellationToken.None))
        {
            if (happened.EventName == "Suspended" && ++waiting % Instances == 0)
                await runtime.Runs.PublishEventAsync(BenchDefinitions.EventName);
            if (waiting == Instances * EventsEach)
                break;
        }

        await runtime.WaitAsync(runs);
        return Row($"bookmark resumes, {Instances} instances at once", waiting / Stopwatch.GetElapsedTime(started).TotalSeconds, "per second", (Cpu() - cpu) / waiting);
    }

    private static async Task<IReadOnlyList<IReadOnlyDictionary<string, object>>> WaitsAsync(BenchRuntime runtime)
    {
        using var happenings = runtime.Happenings.Subscribe();
        var cpu = Cpu();
        var run = await runtime.StartAsync(BenchDefinitions.Waits, 1);
        var late = new List<double>();
        DateTimeOffset? suspended = null;
        await foreach (var happened in happenings.ReadAllAsync(CancellationToken.None))
        {
            if (happened.EventName == "Suspended")
                suspended = happened.Timestamp;
            else if (happened.EventName == "Resumed" && suspended is { } since)
                late.Add((happened.Timestamp - since - Wait).TotalMilliseconds);
            else if (happened.EventName == "WorkflowFinished" && happened.InstanceId == run[0])
                break;
        }

        await runtime.WaitAsync(run);
        late.Sort();
        var each = (Cpu() - cpu) / Waits;
        return [Row("lateness of a 10 ms wait, p50", late[late.Count / 2], "ms", each), Row("lateness of a 10 ms wait, p99", late[late.Count * 99 / 100], "ms", each)];
    }

    private static TimeSpan Cpu()
    {
        using var self = Process.GetCurrentProcess();
        return self.TotalProcessorTime;
    }

    private static Dictionary<string, object> Row(string what, double figure, string unit, TimeSpan cpu) =>
        new() { ["what"] = what, ["figure"] = figure, ["unit"] = unit, ["cpu ms each"] = cpu.TotalMilliseconds };
}
