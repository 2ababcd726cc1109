using System.Diagnostics.CodeAnalysis;
using System.Xml.Linq;

namespace Masterplan.Rehearsal.Virtual;

/// <summary>The part of S3 that copies of backups use. It has every bucket, and accepts every key.
/// As a bucket with object lock does, it demands the checksum of each upload.</summary>
internal sealed class MemoryBucket
{
    private const int PageLength = 1000;

    /// <summary>Oldest first, so a version's id is its index. Null is a delete marker.</summary>
    private readonly SortedDictionary<string, List<byte[]?>> _versions = new(StringComparer.Ordinal);

    /// <summary>The versions are locked, so no request destroys one.</summary>
    public bool KeepsVersions { get; set; }

    public BucketRights Denied { get; set; }

    /// <summary>By BUCKET/NAME.</summary>
    public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>Raised with an object's BUCKET/NAME after it was stored.</summary>
    public event Action<string>? Written;

    public Task HandleAsync(HttpContext context)
    {
        var (request, path) = (context.Request, context.Request.Path.Value!.Trim('/'));
        if (IsDenied(request))
            return RefuseAsync(context, StatusCodes.Status403Forbidden, "AccessDenied");
        if (HttpMethods.IsPut(request.Method))
            return PutAsync(context, path);
        if (request.Query.ContainsKey("versions"))
            return AnswerAsync(context, ListVersions(path, request.Query));
        if (!path.Contains('/', StringComparison.Ordinal))
            return AnswerAsync(context, List(path, request.Query));
        if (!HttpMethods.IsDelete(request.Method))
            return GetAsync(context, path);

        Store(path, content: null);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    public void Upload(string path, byte[] content)
    {
        Store(path, content);
        Written?.Invoke(path);
    }

    /// <summary>Null deletes the object.</summary>
    public void Store(string path, byte[]? content)
    {
        if (KeepsVersions)
        {
            _versions.TryAdd(path, Objects.TryGetValue(path, out var first) ? [first] : []);
            _versions[path].Add(content);
        }

        if (content is null)
            Objects.Remove(path);
        else
            Objects[path] = content;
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

        context.Response.Headers.ETag = TagOf(content.ToArray());
        Upload(path, content.ToArray());
    }

    private static Task RefuseAsync(HttpContext context, int status, string code)
    {
        context.Response.StatusCode = status;
        return AnswerAsync(context, new("Error", new XElement("Code", code)));
    }

    /// <summary>With a delimiter, a folder takes the place of its objects.</summary>
    private static IEnumerable<string> Keys(IEnumerable<string> paths, string bucket, IQueryCollection query)
    {
        var prefix = $"{bucket}/{query["prefix"]}";
        var keys =
            from path in paths
            where path.StartsWith(prefix, StringComparison.Ordinal)
            let slash = query.ContainsKey("delimiter") ? path.IndexOf('/', prefix.Length) : -1
            select path[(bucket.Length + 1)..(slash < 0 ? path.Length : slash + 1)];
        return keys.Distinct();
    }

    private static XElement Entry(string kind, string key, XElement? version = null) => key.EndsWith('/')
        ? new("CommonPrefixes", new XElement("Prefix", key))
        : new(kind, new XElement("Key", key), version);

    /// <summary>A marker is the number of entries before its page.</summary>
    private static List<XElement> Page(IEnumerable<XElement> entries, string? marker, string nextMarker)
    {
        var start = int.TryParse(marker, out var number) ? number : 0;
        var rest = entries.Skip(start).Take(PageLength + 1).ToList();
        return rest.Count > PageLength
            ? [new("IsTruncated", true), new(nextMarker, start + PageLength), .. rest[..PageLength]]
            : [new("IsTruncated", false), .. rest];
    }

    private bool IsDenied(HttpRequest request) => HttpMethods.IsDelete(request.Method)
        ? Denied.HasFlag(BucketRights.Delete) || request.Query.ContainsKey("versionId")
        : Denied.HasFlag(BucketRights.ListVersions) && request.Query.ContainsKey("versions");

    private List<byte[]?> VersionsOf(string path) =>
        _versions.GetValueOrDefault(path) ?? [Objects.GetValueOrDefault(path)];

    private Task GetAsync(HttpContext context, string path)
    {
        var content = int.TryParse(context.Request.Query["versionId"], out var version)
            ? VersionsOf(path).ElementAtOrDefault(version)
            : Objects.GetValueOrDefault(path);
        if (content is null)
            return RefuseAsync(context, StatusCodes.Status404NotFound, "NoSuchKey");

        (context.Response.ContentLength, context.Response.Headers.ETag) = (content.Length, TagOf(content));
        return context.Response.Body.WriteAsync(content).AsTask();
    }

    private XElement List(string bucket, IQueryCollection query)
    {
        var entries = Keys(Objects.Keys, bucket, query).Select(key => Entry("Contents", key));
        var page = Page(entries, query["continuation-token"], "NextContinuationToken");
        return new("ListBucketResult", new XElement("Name", bucket), page);
    }

    private XElement ListVersions(string bucket, IQueryCollection query)
    {
        var entries =
            from key in Keys(_versions.Keys.Concat(Objects.Keys), bucket, query)
            from version in VersionsOf($"{bucket}/{key}").Index().Reverse()
            let kind = version.Item is null ? "DeleteMarker" : "Version"
            select Entry(kind, key, new("VersionId", version.Index));
        var page = Page(entries, query["key-marker"], "NextKeyMarker");
        return new("ListVersionsResult", new XElement("Name", bucket), page);
    }
}

[Flags]
internal enum BucketRights
{
    None = 0,
    Delete = 1,
    ListVersions = 2,
}
