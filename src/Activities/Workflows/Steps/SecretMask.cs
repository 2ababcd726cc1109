namespace Masterplan.Activities.Workflows.Steps;

/// <summary>
/// Replaces known secrets in a text, in their usual encodings.
/// It also finds long parts of them, because another program may have cut or wrapped a quote.
/// </summary>
internal sealed class SecretMask
{
    private const int ShortestSecret = 4;
    private const int ShortestPart = 16;

    /// <summary>A longer form has fewer of its parts indexed, to save memory.</summary>
    private const int LongForm = 8192;

    private readonly string _mark;
    private readonly List<string> _forms;
    private readonly HashSet<string> _parts = new(StringComparer.Ordinal);

    public SecretMask(IEnumerable<string> secrets, string mark)
    {
        _mark = mark;
        var forms = secrets.Where(secret => secret.Length >= ShortestSecret).SelectMany(FormsOf);

        // One secret may contain another.
        _forms = [.. forms.Distinct().OrderByDescending(form => form.Length)];
        foreach (var form in _forms)
        {
            var stride = form.Length > LongForm ? ShortestPart / 2 : 1;
            for (var start = 0; start + ShortestPart <= form.Length; start += stride)
                _parts.Add(form.Substring(start, ShortestPart));
        }
    }

    public string Hide(string text)
    {
        foreach (var form in _forms)
            text = text.Replace(form, _mark, StringComparison.Ordinal);

        return HideParts(text);
    }

    private static IEnumerable<string> FormsOf(string secret) =>
    [
        secret,
        Convert.ToBase64String(Encoding.UTF8.GetBytes(secret)).TrimEnd('='),
        Uri.EscapeDataString(secret),
        JsonEncodedText.Encode(secret).Value,
        YamlText.DoubleQuoted(secret)[1..^1],
    ];

    private string HideParts(string text)
    {
        var parts = _parts.GetAlternateLookup<ReadOnlySpan<char>>();
        var result = new StringBuilder();
        var copied = 0;
        for (var at = 0; at + ShortestPart <= text.Length; at++)
        {
            if (!parts.Contains(text.AsSpan(at, ShortestPart)))
                continue;

            // Parts that overlap get one mark.
            if (at >= copied)
                result.Append(text, copied, at - copied).Append(_mark);
            copied = at + ShortestPart;
        }

        return result.Append(text, copied, text.Length - copied).ToString();
    }
}
