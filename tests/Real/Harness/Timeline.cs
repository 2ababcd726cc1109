using System.Collections.Concurrent;
using System.Text.Json;

namespace Masterplan.Real.Harness;

/// <summary>The commands, steps and requests of a test, by the machine's clock.</summary>
internal sealed class Timeline
{
    private readonly ConcurrentQueue<(DateTimeOffset Time, string Kind, string Text)> _entries = new();

    public void Add(DateTimeOffset time, string kind, string text) => _entries.Enqueue((time, kind, text));

    public void Note(string text) => Add(TimeProvider.System.GetUtcNow(), "test", text);

    /// <summary>Takes a line of a command with --json, or an event of the HTTP API.</summary>
    public void AddLine(JsonElement line)
    {
        if (!line.TryGetProperty("time", out var time) && !line.TryGetProperty("timestamp", out time))
        {
            Add(TimeProvider.System.GetUtcNow(), "output", $"{line}");
            return;
        }

        string[] fields = ["node", "activity", "activityId", "event", "message"];
        var words = fields.Select(field => line.TryGetProperty(field, out var value) ? $"{value}" : "");
        Add(time.GetDateTimeOffset(), "step", string.Join("  ", words.Where(word => word.Length > 0)));
    }

    public Task SaveAsync(string file) => File.WriteAllLinesAsync(
        file, _entries.OrderBy(entry => entry.Time).Select(entry => $"{entry.Time:HH:mm:ss.fff}  {entry.Kind,-8}{entry.Text}"));
}
