using System.Text.RegularExpressions;
using Masterplan.Exoscale.Http;
using Masterplan.Host.Setup;

namespace Masterplan.Host.Clusters.Support;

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

    private string Newer => Path.Combine(folder.Root, "exoscale-calls.log");

    private string Older => $"{Newer}.1";

    public void Add(ExoscaleCall call)
    {
        lock (_gate)
        {
            if (IsRepeated(call))
                return;
            try
            {
                using var file = new FileStream(Newer, Appending);
                file.Write(Encoding.UTF8.GetBytes(LineOf(call).ToJsonString() + "\n"));
                if (file.Position > MostBytes)
                    File.Move(Newer, Older, overwrite: true);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // The call has taken effect, so its caller must get the answer.
            }
        }
    }

    /// <summary>The oldest first. A line that a crash has cut is left out.</summary>
    public IReadOnlyList<JsonNode> Read()
    {
        lock (_gate)
            return [.. new[] { Older, Newer }.Where(File.Exists).SelectMany(File.ReadLines).Select(Parse).OfType<JsonNode>()];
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
