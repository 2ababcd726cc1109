using System.Diagnostics.CodeAnalysis;
using System.Xml.Linq;

namespace Masterplan.Rehearsal.Virtual;

/// <summary>The part of S3 that copies of backups use. It has every bucket, and accepts every key.
/// As a bucket with object lock does, it demands the checksum of each upload.</summary>
public sealed class MemoryBucket
{
    /// <summary>By BUCKET/NAME.</summary>
    public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>Raised with an object's BUCKET/NAME after it was stored.</summary>
    public event Action<string>? Written;

    public async Task HandleAsync(HttpContext context)
    {
        var path = context.Request.Path.Value!.Trim('/');
        if (HttpMethods.IsPut(context.Request.Method))
        {
            await PutAsync(context, path);
        }
        else if (HttpMethods.IsDelete(context.Request.Method))
        {
            Objects.Remove(path);
            context.Response.StatusCode = StatusCodes.Status204NoContent;
        }
        else if (!path.Contains('/', StringComparison.Ordinal))
        {
            await AnswerAsync(context, List(path, context.Request.Query["prefix"].ToString()));
        }
        else if (Objects.TryGetValue(path, out var content))
        {
            (context.Response.ContentLength, context.Response.Headers.ETag) = (content.Length, TagOf(content));
            await context.Response.Body.WriteAsync(content);
        }
        else
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            await AnswerAsync(context, new("Error", new XElement("Code", "NoSuchKey")));
        }
    }

    [SuppressMessage("Security", "CA5351", Justification = "S3 defines the tag as MD5, and its client compares it.")]
    private static string TagOf(byte[] content) => $"\"{Convert.ToHexStringLower(MD5.HashData(content))}\"";

    private static bool HasChecksum(HttpRequest request, byte[] content) =>
        request.Headers.ContentMD5 == Convert.ToBase64String(Convert.FromHexString(TagOf(content).Trim('"')));

    private static Task AnswerAsync(HttpContext context, XElement document)
    {
        context.Response.ContentType = "application/xml";
        return context.Response.WriteAsync(document.ToString(SaveOptions.DisableFormatting));
    }

    private async Task PutAsync(HttpContext context, string path)
    {
        using var content = new MemoryStream();
        await context.Request.Body.CopyToAsync(content);
        if (!HasChecksum(context.Request, content.ToArray()))
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            var message = new XElement("Message", "Content-MD5 is missing or wrong.");
            await AnswerAsync(context, new("Error", new XElement("Code", "InvalidRequest"), message));
            return;
        }

        Objects[path] = content.ToArray();
        context.Response.Headers.ETag = TagOf(Objects[path]);
        Written?.Invoke(path);
    }

    private XElement List(string bucket, string prefix)
    {
        var found = Objects.Keys.Where(path => path.StartsWith($"{bucket}/{prefix}", StringComparison.Ordinal))
            .Select(path => new XElement("Contents", new XElement("Key", path[(bucket.Length + 1)..])));
        return new("ListBucketResult", new XElement("Name", bucket), new XElement("IsTruncated", false), found);
    }
}
