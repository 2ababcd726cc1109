using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Runbooks;
using Microsoft.AspNetCore.Http;

namespace Masterplan.Scenarios.OwnActivities;

/// <summary>A stage whose host has the activities of tests/Support/OwnActivities, and a service that they can call.</summary>
internal sealed class Own
{
    private readonly Stage _stage;
    private readonly string _file;

    public Own(Stage stage)
    {
        _stage = stage;
        _file = Path.Combine(Directory.CreateDirectory($"{stage.Data}-activities").FullName, "Acme.dll");
        stage.Environment["MASTERPLAN_ACTIVITIES"] = Path.GetDirectoryName(_file);
        Url = stage.Listen(AnswerAsync).TrimEnd('/');
        Install();
    }

    public string Url { get; }

    /// <summary>The requests that may change something.</summary>
    public List<string> Writes { get; } = [];

    public Dictionary<string, string> Entries { get; } = [];

    /// <summary>The statuses with which the next writes are refused.</summary>
    public Queue<int> Refusals { get; } = new();

    public void Install() => File.Copy(Path.Combine(AppContext.BaseDirectory, "own/Acme.dll"), _file, overwrite: true);

    public void Remove() => File.Delete(_file);

    public void Damage() => File.WriteAllText(_file, "half a file");

    public JsonObject Step(string act, string? target = null) => Runbook.Step("Acme.Trial", new { act, target = target ?? Url });

    public async Task PublishAsync(params JsonObject[] steps)
    {
        var folder = Directory.CreateDirectory($"{_stage.Data}-workflows").FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "mine.json"), Runbook.Definition(steps));
        (await _stage.RunPlainAsync("workflows", "apply", folder)).ShouldSucceed();
    }

    private async Task AnswerAsync(HttpContext http)
    {
        var path = $"{http.Request.Path}";
        if (http.Request.Method == "GET")
        {
            http.Response.StatusCode = Entries.ContainsKey(path) ? 200 : 404;
            await http.Response.WriteAsync(Entries.GetValueOrDefault(path, ""));
            return;
        }

        Writes.Add($"{http.Request.Method} {path}");
        if (Refusals.TryDequeue(out var status))
        {
            http.Response.StatusCode = status;
            return;
        }

        using var body = new StreamReader(http.Request.Body);
        Entries[path] = await body.ReadToEndAsync();
        await http.Response.WriteAsync("7");
    }
}
