using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Masterplan.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Masterplan.Browser;

/// <summary>The service of samples/Inventory. It stores the first registration, but never answers it.</summary>
internal sealed class Inventory : IAsyncDisposable
{
    private readonly TaskCompletionSource _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WebApplication _server;

    private Inventory()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        _server = builder.Build();
        _server.MapGet("/nodes/{name}", (string name) =>
            Registrations.LastOrDefault(one => one.Key == name).Value is { } entry ? Results.Text(entry) : Results.NotFound());
        _server.MapPut("/nodes/{name}", RegisterAsync);
    }

    public ConcurrentQueue<KeyValuePair<string, string>> Registrations { get; } = new();

    public Task FirstRegistration => _first.Task;

    public static async Task<Inventory> StartAsync()
    {
        var inventory = new Inventory();
        await inventory._server.StartAsync();
        return inventory;
    }

    /// <summary>The workflow that worker-add runs for each new worker, with the sample's step before its end.</summary>
    public string InWorkerAdd()
    {
        var file = Directory.GetFiles(Repository.PathOf("workflows"), "worker-configure.json", SearchOption.AllDirectories).Single();
        var flow = JsonNode.Parse(File.ReadAllText(file))!["root"]!;
        flow["activities"]!.AsArray().Add(JsonNode.Parse($$"""
            {"id": "Register", "type": "Acme.RegisterNode",
             "node": {"expression": {"type": "Literal", "value": "${input:Node}"} },
             "url": {"expression": {"type": "Literal", "value": "{{_server.Urls.Single()}}"} } }
            """));
        var lines = flow["connections"]!.AsArray();
        lines.Single(line => $"{line!["target"]!["activity"]}" == "End")!["target"]!["activity"] = "Register";
        lines.Add(JsonNode.Parse("""{"source": {"activity": "Register", "port": "Done"}, "target": {"activity": "End", "port": "In"}}"""));
        return flow.Root.ToJsonString();
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task RegisterAsync(string name, JsonObject node, CancellationToken disconnected)
    {
        Registrations.Enqueue(new(name, node.ToJsonString()));
        if (_first.TrySetResult())
            await new TaskCompletionSource().Task.WaitAsync(disconnected);
    }
}
