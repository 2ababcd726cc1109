namespace Masterplan.Simulator.Actors;

/// <summary>Lists of the cloud or the bucket that come back empty, although each item still answers to its ID.</summary>
internal static class ShortLists
{
    public const string Bucket = "bucket";

    /// <summary>The lists of the account's own resources, by the last part of their path.</summary>
    public static IReadOnlyList<string> OfCloud { get; } =
    [
        "instance", "block-storage", "block-storage-snapshot", "elastic-ip", "security-group", "anti-affinity-group", "template",
        "private-network", "iam-role", "api-key",
    ];

    /// <summary>Null unless the request asks for a list.</summary>
    public static string? KindOf(HttpRequestMessage request)
    {
        var url = request.RequestUri!;
        if (request.Method != HttpMethod.Get)
            return null;
        if (url.Query.Contains("prefix=", StringComparison.Ordinal))
            return Bucket;

        return OfCloud.FirstOrDefault(kind => url.AbsolutePath.EndsWith($"/v2/{kind}", StringComparison.Ordinal));
    }

    public static HttpResponseMessage Empty(HttpRequestMessage request)
    {
        var content = KindOf(request) switch
        {
            Bucket when request.RequestUri!.Query.Contains("versions", StringComparison.Ordinal) => Xml("ListVersionsResult"),
            Bucket => Xml("ListBucketResult"),
            "block-storage" => Json("block-storage-volumes"),
            var kind => Json($"{kind}s"),
        };
        return new(HttpStatusCode.OK) { Content = content, RequestMessage = request };
    }

    private static StringContent Xml(string root) =>
        new($"<{root}><IsTruncated>false</IsTruncated></{root}>", Encoding.UTF8, "application/xml");

    private static StringContent Json(string list) => new($$"""{"{{list}}": []}""", Encoding.UTF8, "application/json");
}
