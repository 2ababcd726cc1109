using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities.Http;

/// <summary>Puts values into a URL, so that each stays in its part. Faults quote no value, which may be a secret.</summary>
internal static partial class HttpAddress
{
    public static Uri Expand(string template, Func<ValueReference, string> textOf)
    {
        var (address, copied) = ("", 0);
        foreach (var reference in ValueReference.In(template))
        {
            address += template[copied..reference.Start];
            address += Encode(textOf(reference), reference, address);
            copied = reference.End;
        }

        address += template[copied..];
        // Uri drops a final %20 if the address has characters beyond ASCII. An empty fragment keeps it, and is never sent.
        if (address.EndsWith("%20", StringComparison.Ordinal))
            address += '#';

        return Uri.TryCreate(address, UriKind.RelativeOrAbsolute, out var url)
            ? url
            : throw Refusal("With the values of its references, the address is no URL.");
    }

    /// <summary>For a query or a form. A secret in the place of a whole parameter is encoded already, as a signed query is.</summary>
    public static string EncodeParameter(string value, ValueReference reference)
    {
        var isWhole = reference.Before is [] or [.., '?' or '&'] && reference.After is [] or ['&', ..];
        return reference.IsSecret && isWhole ? value : Uri.EscapeDataString(value);
    }

    private static string Encode(string value, ValueReference reference, string before)
    {
        if (string.IsNullOrWhiteSpace(before))
            return value;
        if (before.Contains('?'))
            return EncodeParameter(value, reference);
        if (PathStart().IsMatch(before))
            return EncodeInPath(value, reference);
        if (EndOfUser().IsMatch(reference.After))
            return Uri.EscapeDataString(value);

        return reference.IsSecret || Host().IsMatch(value)
            ? value
            : throw Refusal($"The value of {reference} is no host or port. Put a slash before a part of the path.");
    }

    /// <summary>A secret keeps its slashes and colons, because the webhooks of chat services have such secrets.</summary>
    private static string EncodeInPath(string value, ValueReference reference)
    {
        if (value is "." or "..")
            throw Refusal($"The value of {reference} has only dots, so it would lead to another path.");

        var encoded = Uri.EscapeDataString(value);
        return reference.IsSecret ? encoded.Replace("%2F", "/").Replace("%3A", ":").Replace("%40", "@") : encoded;
    }

    private static FaultException Refusal(string message) => new("BadUrl", "HTTP", "Request", message);

    [GeneratedRegex("://[^/]*/")]
    private static partial Regex PathStart();

    [GeneratedRegex(@"\A[^/?#]*@")]
    private static partial Regex EndOfUser();

    [GeneratedRegex(@"\A[\w.:\[\]-]*\z")]
    private static partial Regex Host();
}
