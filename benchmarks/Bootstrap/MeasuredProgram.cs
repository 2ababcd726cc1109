using System.Diagnostics;
using System.Text.Json;

namespace Masterplan.Bench.Bootstrap;

/// <summary>The real, precompiled program on a data folder of its own, which goes with it.</summary>
internal sealed class MeasuredProgram : IAsyncDisposable
{
    public const string Cluster = "bench";
    private readonly string program;
    private readonly string folder = Directory.CreateTempSubdirectory("masterplan-bench-").FullName;
    private readonly string spec;

    public MeasuredProgram(string program, ClusterSize size)
    {
        this.program = program;
        spec = Path.Combine(folder, "spec.yaml");
        File.WriteAllText(spec, $"masters:\n  count: {size.Masters}\nworkers:\n  count: {size.Workers}\n");
    }

    public string Data => Path.Combine(folder, "data");

    public string Keys => Path.Combine(folder, "keys");

    /// <summary>One bootstrap from the start of the process to its end. The rehearsal's start is part of the first.</summary>
    public Task<Measurement> BootstrapAsync(double speed) => MeasureAsync("bootstrap", ["--spec", spec], speed, ChangesOfRun);

    public Task<Measurement> ApplyAsync(double speed) => MeasureAsync("apply", ["--spec", spec], speed, ChangesOfRun);

    public Task<Measurement> BackUpAsync(double speed) => MeasureAsync("backup", [], speed, ChangesOfRun);

    public async Task<Measurement> FetchOnNewHostAsync(string bucket)
    {
        Array.ForEach(Directory.GetFiles(Data, "masterplan.db*"), File.Delete);
        var (measured, summary) = await WatchAsync(["backup", Cluster, "--fetch", bucket, "--data", Data, "--json"]);
        return summary.GetProperty("backup").GetString() is { Length: > 0 }
            ? measured
            : throw new InvalidOperationException($"No backup was fetched: {summary}");
    }

    public Task<Measurement> PlanAsync(double speed) => MeasureAsync("plan", ["--spec", spec], speed, summary => summary.GetProperty("steps").GetArrayLength());

    /// <summary>One reading of the cluster. A reading that gives up on nodes would look cheap, so the cluster must be healthy.</summary>
    public async Task<Measurement> StatusAsync()
    {
        var before = await RehearsalCpuAsync();
        var (measured, summary) = await WatchAsync(["status", Cluster, "--data", Data, "--json"]);
        if (summary.GetProperty("health").GetString() != "healthy")
            throw new InvalidOperationException($"The cluster is not healthy: {summary}");

        return measured with { RehearsalCpu = await RehearsalCpuAsync() - before };
    }

    /// <summary>A command that starts the host, but reads no cluster.</summary>
    public async Task<Measurement> StartOnlyAsync() => (await WatchAsync(["runs", "--data", Data, "--json"])).Measured;

    /// <summary>One history of 400 days, with the number of its events.</summary>
    public async Task<(Measurement History, int Events)> SimulateAsync(int seed)
    {
        var (measured, summary) = await WatchAsync(["simulate", "--seed", $"{seed}", "--json"]);
        return (measured, summary.GetProperty("events").GetInt32());
    }

    /// <summary>The milliseconds of a command that must succeed.</summary>
    public async Task<double> TimeAsync(params string[] arguments)
    {
        var started = Stopwatch.GetTimestamp();
        using var process = Start([.. arguments, "--data", Data]);
        var errors = process.StandardError.ReadToEndAsync();
        await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? Stopwatch.GetElapsedTime(started).TotalMilliseconds : throw new InvalidOperationException(await errors);
    }

    public Task PublishAsync(string id, string definition)
    {
        var workflows = Directory.CreateDirectory(Path.Combine(folder, "workflows")).FullName;
        File.WriteAllText(Path.Combine(workflows, $"{id}.json"), definition);
        return TimeAsync("workflows", "apply", workflows);
    }

    public async Task<Measurement> CheckAsync(string definition)
    {
        var workflows = Directory.CreateDirectory(Path.Combine(folder, "checked")).FullName;
        await File.WriteAllTextAsync(Path.Combine(workflows, "workflow.json"), definition);
        return (await WatchAsync(["workflows", "check", workflows, "--data", Data, "--json"])).Measured;
    }

    public async Task<Measurement> RunWorkflowAsync(string id) =>
        (await WatchAsync(["run", id, Cluster, "--data", Data, "--json"])).Measured;

    public async Task<Measurement> SelftestAsync(double speed)
    {
        var report = Path.Combine(folder, "report.json");
        return (await WatchAsync(["selftest", "--data", Data, "--speed", $"{speed}", "--report", report, "--json"])).Measured;
    }

    /// <summary>Any command that must succeed. A spec gets a file.</summary>
    public async Task<Measurement> CommandAsync(string line, string? withSpec = null)
    {
        if (withSpec is not null)
            await File.WriteAllTextAsync(spec, withSpec);

        string[] options = withSpec is null ? [] : ["--spec", spec];
        return (await WatchAsync([.. line.Split(' '), .. options, "--data", Data, "--json"])).Measured;
    }

    public void AddToSpec(IEnumerable<string> lines) => File.AppendAllLines(spec, lines);

    public Task StopRehearsalAsync() => RunAsync("rehearsal", "stop", "--data", Data);

    private static int ChangesOfRun(JsonElement summary) => summary.GetProperty("changes").GetInt32();

    private async Task<Measurement> MeasureAsync(string command, string[] options, double speed, Func<JsonElement, int> countChanges)
    {
        var before = await RehearsalCpuAsync();
        var (measured, summary) = await WatchAsync([command, Cluster, "--data", Data, .. options, "--speed", speed.ToString("0.###"), "--json"]);
        var chain = TimeSpan.FromSeconds(summary.GetProperty("waitChainSeconds").GetDouble() / speed);
        return measured with { Chain = chain, Changes = countChanges(summary), RehearsalCpu = await RehearsalCpuAsync() - before };
    }

    /// <summary>Runs a command that must succeed, and returns its last line too.</summary>
    private async Task<(Measurement Measured, JsonElement Summary)> WatchAsync(string[] arguments)
    {
        var started = Stopwatch.GetTimestamp();
        using var process = Start(arguments);
        TimeSpan? start = null;
        var output = LastLineAsync(process.StandardOutput, onLine: () => start ??= Stopwatch.GetElapsedTime(started));
        var errors = process.StandardError.ReadToEndAsync();
        var (peak, cpu) = await ProcessFacts.WatchAsync(process);
        var wall = Stopwatch.GetElapsedTime(started);
        var summary = JsonElement.Parse(await output is { Length: > 0 } line ? line : "{}");
        if (process.ExitCode != 0)
            throw new InvalidOperationException($"The {arguments[0]} ended with code {process.ExitCode}: {summary} {await errors}");
        return (new(wall, TimeSpan.Zero, 0, peak, cpu, TimeSpan.Zero) { Start = start ?? wall }, summary);
    }

    /// <summary>Stops the rehearsal at a new speed, so that the next measurement does not pay for it.</summary>
    public Task SetSpeedAsync(double speed) => RunAsync("rehearsal", "start", "--data", Data, "--speed", speed.ToString("0.###"));

    public async ValueTask DisposeAsync()
    {
        await RunAsync("teardown", Cluster, "--yes", "--data", Data, "--speed", "600", "--json");
        await StopRehearsalAsync();
        Directory.Delete(folder, recursive: true);
    }

    private async Task<TimeSpan> RehearsalCpuAsync()
    {
        var status = await RunAsync("rehearsal", "status", "--data", Data, "--json");
        using var document = JsonDocument.Parse(status is { Length: > 0 } ? status : "{}");
        return document.RootElement.TryGetProperty("pid", out var pid) && pid.ValueKind == JsonValueKind.Number ? ProcessFacts.Cpu(pid.GetInt32()) : TimeSpan.Zero;
    }

    private async Task<string?> RunAsync(params string[] arguments)
    {
        using var process = Start(arguments);
        var errors = process.StandardError.ReadToEndAsync();
        var line = await LastLineAsync(process.StandardOutput);
        await errors;
        await process.WaitForExitAsync();
        return line;
    }

    private Process Start(params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["MASTERPLAN_KEYS"] = Keys;
        foreach (var credential in new[] { "EXOSCALE_API_KEY", "EXOSCALE_API_SECRET", "EXO_API_KEY", "EXO_API_SECRET" })
            start.Environment.Remove(credential);
        return Process.Start(start)!;
    }

    private static async Task<string?> LastLineAsync(StreamReader reader, Action? onLine = null)
    {
        string? last = null;
        while (await reader.ReadLineAsync() is { } line)
        {
            onLine?.Invoke();
            last = line;
        }

        return last;
    }
}
