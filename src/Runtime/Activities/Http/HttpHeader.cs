using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities.Http;

/// <summary>Headers have no escapes (RFC 9110, section 5.5). Their text travels as UTF-8.</summary>
internal static partial class HttpHeader
{
    public const string ContentType = "Content-Type";

    /// <summary>Never quotes the value, which may be a secret.</summary>
    public static void Check(string name, string value)
    {
        if (!Name().IsMatch(name))
            throw Refusal($"'{name.ReplaceLineEndings(" ")}' is no name for a header. Use letters, digits and dashes.");
        if (Control().IsMatch(value))
            throw Refusal($"The header '{name}' has a line break or a control character. Send such a value in the body.");
    }

    private static FaultException Refusal(string message) => new("BadHeader", "HTTP", "Header", message);

    [GeneratedRegex(@"\A[A-Za-z0-9!#$%&'*+.^_`|~-]+\z")]
    private static partial Regex Name();

    [GeneratedRegex(@"[\x00-\x08\x0A-\x1F\x7F]")]
    private static partial Regex Control();
}
