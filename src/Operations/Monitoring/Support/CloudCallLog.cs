using System.Text.RegularExpressions;
using Masterplan.Exoscale.Http;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Monitoring.Support;

/// <summary>The recent calls to Exoscale, without secrets. They are in a file, because each command is a process of its own.</summary>
internal sealed partial class CloudCallLog(DataFolder folder, TimeProvider clock)
{
    private const int LongestText = 3_000;
    private const int MostBytes = 2 << 20;
    private const int MostPaths = 1_000;

    private static readonly FileStreamOptions Appending = new()
    {
        Mode = FileMode.Append,
        Access = FileAccess.Write,
        Share = FileShare.ReadWrite,
        BufferSize = 0,
        UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
    };

    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _lastAnswers = new(StringComparer.Ordinal);

    private string All => Path.Combine(folder.Root, "exoscale-calls.log");

    /// <summary>The usual calls of an hour would displace these.</summary>
    private string Unexpected => Path.Combine(folder.Root, "exoscale-unexpected.log");

    public void Add(ExoscaleCall call)
    {
        lock (_gate)
        {
            if (IsRepeated(call))
                return;

            var line = Encoding.UTF8.GetBytes(LineOf(call).ToJsonString() + "\n");
            Append(All, line);
            if (call.Unexpected is not null)
                Append(Unexpected, line);
        }
    }

    /// <summary>The oldest first. A line that a crash has cut is left out.</summary>
    public IReadOnlyList<JsonNode> Read() => Read(All);

    public IReadOnlyList<JsonNode> ReadUnexpected() => Read(Unexpected);

    private static void Append(string path, byte[] line)
    {
        try
        {
            using var file = new FileStream(path, Appending);
            file.Write(line);
            if (file.Position > MostBytes)
                File.Move(path, $"{path}.1", overwrite: true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The call has taken effect, so its caller must get the answer.
        }
    }

    private List<JsonNode> Read(string path)
    {
        lock (_gate)
            return [.. new[] { $"{path}.1", path }.Where(File.Exists).SelectMany(File.ReadLines).Select(Parse).OfType<JsonNode>()];
    }

    /// <summary>Polls would displace everything else.</summary>
    private bool IsRepeated(ExoscaleCall call)
    {
        if (call.Method != "GET")
            return false;
        if (_lastAnswers.Count > MostPaths)
            _lastAnswers.Clear();

        var answer = HashCode.Combine(Shorten(call.Answer), call.Unexpected);
        var isRepeated = _lastAnswers.TryGetValue(call.Path, out var last) && last == answer;
        _lastAnswers[call.Path] = answer;
        return isRepeated;
    }

    private JsonObject LineOf(ExoscaleCall call) => new()
    {
        ["at"] = $"{clock.GetUtcNow():O}",
        ["call"] = $"{call.Method} {call.Path}",
        ["status"] = call.Status,
        ["unexpected"] = call.Unexpected,
        ["request"] = call.Request is { } request ? Clean(request) : null,
        ["answer"] = Clean(call.Answer),
    };

    private static string Clean(string text) => Shorten(SecretFields().Replace(text, $"$1{Redactor.Mark}"));

    private static string Shorten(string text) => text.Length > LongestText ? $"{text[..LongestText]}…" : text;

    private static JsonNode? Parse(string line)
    {
        try
        {
            return JsonNode.Parse(line);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The addresses of consoles and of images may be signed.</summary>
    [GeneratedRegex("""("(?:secret|password|user-data|url|path)"\s*:\s*")(?:[^"\\]+|\\.)*""")]
    private static partial Regex SecretFields();
}
