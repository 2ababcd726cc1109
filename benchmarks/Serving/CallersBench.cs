using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;
using Masterplan.Bench.Bootstrap;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Serving;

/// <summary><c>callers</c>: requests that each start a run, and all wait at once for its end.</summary>
internal static class CallersBench
{
    private const string Definition = "bench-awaited";

    private static readonly Option<int> Count = new("--callers") { Description = "Callers at once.", DefaultValueFactory = _ => 1_000 };

    public static Command Create()
    {
        var command = new Command("callers", "Lets many callers wait for their runs: the server's memory, threads and processor time.")
        {
            ServedProgram.Program, ServedProgram.Folder, Count, Report.Json,
        };
        command.SetAction(async parsed =>
        {
            await using var served = await ServedProgram.StartAsync(parsed.GetValue(ServedProgram.Program)!, parsed.GetValue(ServedProgram.Folder)!);
            Report.Write(await MeasureAsync(served, parsed.GetValue(Count)), parsed.GetValue(Report.Json));
        });
        return command;
    }

    private static async Task<List<Dictionary<string, object>>> MeasureAsync(ServedProgram served, int count)
    {
        await served.PublishAsync(ServedDefinitions.Awaited(Definition, "bench/awaited", "go"));
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            BaseAddress = served.Client.BaseAddress,
            Timeout = TimeSpan.FromMinutes(10),
        };
        client.DefaultRequestHeaders.Authorization = served.Client.DefaultRequestHeaders.Authorization;
        client.DefaultRequestHeaders.Add("Prefer", "wait=600");

        var answers = Enumerable.Range(0, count).Select(_ => CallAsync(client)).ToList();
        var suspended = new JsonObject { ["definitionId"] = Definition, ["subStatuses"] = new JsonArray("Suspended") };
        while (await served.CountAsync(suspended) + answers.Count(answer => answer.IsCompleted) < count)
            await Task.Delay(TimeSpan.FromMilliseconds(500), TimeProvider.System);

        var (cpu, watched) = (ProcessFacts.Cpu(served.ProcessId), TimeSpan.FromSeconds(30));
        await Task.Delay(watched, TimeProvider.System);
        cpu = ProcessFacts.Cpu(served.ProcessId) - cpu;
        var threads = Directory.GetDirectories($"/proc/{served.ProcessId}/task").Length;

        var began = Stopwatch.GetTimestamp();
        using var trigger = await served.Client.PostAsync("/elsa/api/events/go/trigger", new StringContent("{}", null, "application/json"));
        var codes = await Task.WhenAll(answers);
        return
        [
            Report.Figure($"{count} callers: answered with their run's success", codes.Count(code => code == HttpStatusCode.OK), ""),
            Report.Figure("refused, as too many", codes.Count(code => code == HttpStatusCode.ServiceUnavailable), ""),
            Report.Figure("threads while they wait", threads, ""),
            Report.Figure("processor time while they wait", 100 * cpu / watched, "% of a core"),
            Report.Figure("from the event to the last answer", Stopwatch.GetElapsedTime(began).TotalSeconds, "s"),
            Report.Figure("peak memory", ProcessFacts.PeakMemory(served.ProcessId), "MiB"),
        ];
    }

    private static async Task<HttpStatusCode> CallAsync(HttpClient client)
    {
        using var answer = await client.PostAsync("/workflows/bench/awaited", content: null);
        return answer.StatusCode;
    }
}
