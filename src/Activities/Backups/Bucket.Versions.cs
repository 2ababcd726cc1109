using System.Net;
using Amazon.Runtime;
using Amazon.S3.Model;

namespace Masterplan.Activities.Backups;

// Requests that a server may lack, and that a key's policy or a lock may refuse.
internal sealed partial class Bucket
{
    /// <summary>Bytes. Masterplan's own objects are far smaller.</summary>
    private const int LargestObject = 64 << 20;

    /// <summary>Newest first for each name, without delete markers. Null if the list is refused.</summary>
    internal Task<List<ObjectVersion>?> VersionsAsync(string prefix, CancellationToken token) =>
        VersionsAsync(prefix, delimiter: null, token);

    /// <summary>The next segment of each name. Its cost does not depend on the objects below.</summary>
    internal async Task<List<string>> ChildrenAsync(string folder, bool withDeleted, CancellationToken token)
    {
        var names = await ListAsync(folder, "/", token);
        if (withDeleted && await VersionsAsync(folder, "/", token) is { } versions)
            names.AddRange(versions.Select(version => version.Name));

        var children = names.Select(name => name[folder.Length..].Split('/')[0]);
        return [.. children.Where(child => child.Length > 0).Distinct()];
    }

    /// <summary>
    /// Null if it does not exist. An oversized object is not downloaded, and appears empty.
    /// </summary>
    internal async Task<byte[]?> FindAsync(string name, string? version, CancellationToken token)
    {
        if (Simulated is not null)
            return Simulated.Find(name, version);

        var request =
            new GetObjectRequest { BucketName = _address.Name, Key = KeyOf(name), VersionId = version };
        try
        {
            return await AskAsync(limited => DownloadAsync(request, LargestObject, limited), token);
        }
        catch (BucketException fault) when (IsMissing(fault))
        {
            return null;
        }
    }

    /// <summary>False if it is refused. A bucket with versions only hides the object.</summary>
    internal Task<bool> TryDeleteAsync(string name, CancellationToken token) =>
        TryDeleteAsync(name, version: null, token);

    /// <summary>Only the self-test names a version, that of its own trial.</summary>
    internal async Task<bool> TryDeleteAsync(string name, string? version, CancellationToken token)
    {
        var key = KeyOf(name);
        if (Simulated is not null)
            return Simulated.TryDelete(name, version);

        try
        {
            await AskAsync(limited => _client.DeleteObjectAsync(_address.Name, key, version, limited), token);
            return true;
        }
        catch (BucketException fault) when (IsRefusal(fault))
        {
            return false;
        }
    }

    private static bool IsMissing(BucketException fault) => fault.InnerException
        is AmazonServiceException { StatusCode: HttpStatusCode.NotFound, ErrorCode: not "NoSuchBucket" };

    private static bool IsRefusal(BucketException fault) =>
        (fault.InnerException as AmazonServiceException)?.StatusCode
            is HttpStatusCode.Forbidden
            or HttpStatusCode.BadRequest
            or HttpStatusCode.MethodNotAllowed
            or HttpStatusCode.NotImplemented;

    private async Task<List<ObjectVersion>?> VersionsAsync(
        string prefix, string? delimiter, CancellationToken token)
    {
        if (Simulated is not null)
            return Simulated.Versions(prefix);

        var found = new List<ObjectVersion>();
        var request = new ListVersionsRequest
        {
            BucketName = _address.Name,
            Prefix = _address.Folder + prefix,
            Delimiter = delimiter,
        };
        try
        {
            while (true)
            {
                var page = await AskAsync(limited => _client.ListVersionsAsync(request, limited), token);
                found.AddRange(VersionsOf(page));
                if (page is not { IsTruncated: true, NextKeyMarker.Length: > 0 })
                    return found;

                request.KeyMarker = page.NextKeyMarker;
                request.VersionIdMarker = page.NextVersionIdMarker is { Length: > 0 } next ? next : null;
            }
        }
        catch (BucketException fault) when (IsRefusal(fault))
        {
            return null;
        }
    }

    private IEnumerable<ObjectVersion> VersionsOf(ListVersionsResponse page)
    {
        foreach (var version in page.Versions ?? [])
        {
            if (version.IsDeleteMarker != true)
                yield return new(NameOf(version.Key), version.VersionId);
        }

        foreach (var folder in page.CommonPrefixes ?? [])
            yield return new(NameOf(folder), Id: null);
    }
}
