using System.Diagnostics;
using System.Net;
using System.Net.ServerSentEvents;
using System.Net.Sockets;
using System.Text.Json;
using Masterplan.Lab;
using Masterplan.Lab.Linux;

namespace Masterplan.Real.Harness;

/// <summary>`masterplan serve` on a lab, with a pipeline that calls it.</summary>
internal sealed class Server(RealLab lab, Process process, HttpClient http) : IAsyncDisposable
{
    private readonly Task<(int Code, string Output, string Error)> _ended = Tool.EndAsync(process);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public Uri Address => http.BaseAddress!;

    public static async Task<Server> StartAsync(RealLab lab, string? key = null)
    {
        key ??= (await lab.PrintAsync("keys", "add", "pipeline", "--role", "operator")).Trim();
        var address = $"http://127.0.0.1:{FreePort()}";
        var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new(address) };
        http.DefaultRequestHeaders.Authorization = new("ApiKey", key);

        var server = new Server(lab, lab.Cloud.StartProcess([LabCloud.Program, "serve", "--urls", address]), http);
        await Wait.UntilAsync(server.IsReadyAsync, () => "The server did not become ready.");
        return server;
    }

    /// <summary>Starts a workflow, follows its events until it stops or ends, and returns its summary.</summary>
    public async Task<JsonElement> RunAsync(string workflow, object inputs)
    {
        lab.Timeline.Note($"POST /workflows/{workflow}");
        using var answer = await http.PostAsJsonAsync($"/workflows/{workflow}", inputs, Token);
        var body = await answer.Content.ReadFromJsonAsync<JsonElement>(Token);
        answer.StatusCode.ShouldBe(HttpStatusCode.Accepted, $"{body}");

        var run = $"/api/runs/{body.GetProperty("run")}";
        await using var events = await http.GetStreamAsync($"{run}/events", Token);
        await foreach (var item in SseParser.Create(events).EnumerateAsync(Token))
        {
            if (item.EventType is "stopped" or "end")
                break;
            lab.Timeline.AddLine(JsonSerializer.Deserialize<JsonElement>(item.Data));
        }

        return await http.GetFromJsonAsync<JsonElement>($"{run}/summary", Token);
    }

    public async Task KillAsync()
    {
        lab.Timeline.Note("kill -9");
        process.Kill();
        await _ended;
    }

    public async ValueTask DisposeAsync()
    {
        if (!process.HasExited)
            await Tool.TryAsync("kill", "-TERM", $"{process.Id}");

        var (code, _, error) = await _ended;
        lab.Timeline.Note($"The server ended with code {code}: {error}");
        process.Dispose();
        http.Dispose();
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private async Task<bool> IsReadyAsync()
    {
        if (_ended.IsCompleted)
            throw new LabException($"The server has ended: {await _ended}");

        try
        {
            using var answer = await http.GetAsync("/health/ready", Token);
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
