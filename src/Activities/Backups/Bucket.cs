using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Text.RegularExpressions;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Workflows.Steps;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Backups;

internal sealed partial class Bucket : IDisposable
{
    private readonly BucketAddress _address;
    private readonly BucketKey _key;
    private readonly BucketConnection _connection;
    private readonly AmazonS3Client _client;

    public Bucket(BucketAddress address, BucketKey? key)
    {
        if (key is null)
        {
            throw new BucketException(
                $"Bucket '{address}' was not opened: this host has no key for it. "
                + $"Set {BucketKey.IdSetting} and {BucketKey.SecretSetting}, restart the host, then retry.",
                isTransient: false);
        }

        _address = address;
        _key = key;
        _connection = new(address);
        _client = new(new BasicAWSCredentials(key.Id, key.Secret), new AmazonS3Config
        {
            ServiceURL = address.Endpoint.ToString(),
            AuthenticationRegion = address.Region,
            ForcePathStyle = true,
            HttpClientFactory = _connection,
            // Many servers refuse AWS' own checksums.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        });
    }

    internal TimeProvider Clock { get; init; } = Surroundings.Current.Clock;

    internal SimulatedStorage? Simulated { get; private init; }

    internal static Bucket Open(BucketAddress address, IServiceProvider services)
    {
        var key = services.GetService<BucketKey>();
        var storage = services.GetService<SimulatedStorage>();
        if (key is null && storage is not null && SimulatedStorage.Covers(address))
            return new(address, new("unused", "unused")) { Simulated = storage.Of(address) };

        return new(address, key);
    }

    public async Task<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken) =>
        await ListAsync(prefix, delimiter: null, cancellationToken);

    private async Task<List<string>> ListAsync(
        string prefix, string? delimiter, CancellationToken cancellationToken)
    {
        if (Simulated is not null)
            return Simulated.List(prefix);

        var names = new List<string>();
        var request = new ListObjectsV2Request
        {
            BucketName = _address.Name,
            Prefix = _address.Folder + prefix,
            Delimiter = delimiter,
        };
        do
        {
            var page = await AskAsync(token => _client.ListObjectsV2Async(request, token), cancellationToken);
            if (page is { Name: null, IsTruncated: null })
                throw NotS3();

            var objects = page.S3Objects ?? [];
            names.AddRange(
                objects.Select(found => found.Key).Concat(page.CommonPrefixes ?? []).Select(NameOf));
            request.ContinuationToken = page.NextContinuationToken;
        }
        while (request.ContinuationToken is { Length: > 0 });

        return names;
    }

    public Task<byte[]> ReadAsync(string name, CancellationToken cancellationToken) => AskAsync(async token =>
    {
        if (Simulated is not null)
            return Simulated.Read(name);

        return await DownloadAsync(
            new() { BucketName = _address.Name, Key = KeyOf(name) }, int.MaxValue, token);
    }, cancellationToken);

    public async Task WriteAsync(string name, byte[] content, CancellationToken cancellationToken)
    {
        var request = new PutObjectRequest
        {
            BucketName = _address.Name,
            Key = KeyOf(name),
            InputStream = new MemoryStream(content),
            UseChunkEncoding = false,
            MD5Digest = ChecksumOf(content),
        };
        if (Simulated is null)
            await AskAsync(token => _client.PutObjectAsync(request, token), cancellationToken);
        else
            Simulated.Write(name, content);
    }

    public async Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        var key = KeyOf(name);
        if (Simulated is null)
            await AskAsync(token => _client.DeleteObjectAsync(_address.Name, key, token), cancellationToken);
        else if (!Simulated.TryDelete(name, version: null))
            throw new BucketException($"Bucket '{_address}' refused to delete '{name}'.", isTransient: false);
    }

    public void Dispose()
    {
        _client.Dispose();
        _connection.Dispose();
    }

    [SuppressMessage("Security", "CA5351", Justification = "A bucket with a default retention refuses uploads without Content-MD5.")]
    private static string ChecksumOf(byte[] content) => Convert.ToBase64String(MD5.HashData(content));

    /// <summary>A request without a key would mean the bucket itself.</summary>
    private string KeyOf(string name) =>
        EmptyInputs.LacksName(name) ? throw EmptyInputs.Refusal($"{_address.Name}/{_address.Folder}{name}") : _address.Folder + name;

    private string NameOf(string key) => key[_address.Folder.Length..];

    public override string ToString() => _address.ToString();

    private async Task<byte[]> DownloadAsync(GetObjectRequest request, int largest, CancellationToken token)
    {
        using var response = await _client.GetObjectAsync(request, token);
        if (response.ContentLength > largest)
            return [];

        using var content = new MemoryStream((int)Math.Max(0, response.ContentLength));
        await response.ResponseStream.CopyToAsync(content, token);
        return content.ToArray();
    }

    /// <summary>The limit includes the SDK's retries and the content, which is a megabyte at most.</summary>
    private async Task<T> AskAsync<T>(Func<CancellationToken, Task<T>> ask, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(AnswerDeadline.Limit, Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            // The SDK reads the content of a list without the token.
            return await ask(either.Token).WaitAsync(either.Token);
        }
        catch (Exception exception) when (limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new BucketException(
                $"Bucket '{_address}' did not answer within {AnswerDeadline.Limit.TotalSeconds:0} s. "
                + "Check its address, and any firewall or proxy on the way.",
                isTransient: true,
                exception);
        }
        catch (Exception exception) when (exception is AmazonUnmarshallingException or System.Xml.XmlException)
        {
            throw NotS3(exception);
        }
        catch (AmazonServiceException exception)
        {
            throw Explain(exception);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or AmazonClientException)
        {
            throw Unreachable(exception);
        }
    }

    private BucketException Unreachable(Exception cause) =>
        new($"Bucket '{_address}' could not be reached: {cause.Message}", isTransient: true, cause);

    private BucketException NotS3(Exception? cause = null)
    {
        var message = $"Bucket '{_address}' answered with something other than the S3 protocol. "
            + "Check its address, and any proxy on the way.";
        var isTransient = cause is AmazonServiceException fault && Transience.IsTransient(fault.StatusCode);
        return new(message, isTransient, cause);
    }

    private BucketException Explain(AmazonServiceException fault) => fault.StatusCode switch
    {
        HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => new(
            $"Bucket '{_address}' refused the key '{_key.Id}' ({fault.ErrorCode}). "
            + $"Check {BucketKey.IdSetting} and {BucketKey.SecretSetting} of this host, and whether the key's role allows this bucket. "
            + "If another customer has a bucket of this name, choose another name.",
            isTransient: false,
            fault),
        HttpStatusCode.NotFound => new(
            $"Bucket '{_address}' or an object of it does not exist ({fault.ErrorCode}). "
            + "Create the bucket, or correct its name.",
            isTransient: false,
            fault),
        0 => Unreachable(fault),
        var status => new(
            $"Bucket '{_address}' answered with {(int)status} ({fault.ErrorCode}): {fault.Message}",
            Transience.IsTransient(status),
            fault),
    };
}

internal sealed record BucketAddress(Uri Endpoint, string Name, bool IsRehearsal = false)
{
    private static readonly Regex RegionPattern =
        new(@"^(sos-(?<region>[a-z0-9-]+)\.exo\.io|s3\.(?<region>[a-z0-9-]+)\.amazonaws\.com)\z");

    /// <summary>Servers other than Exoscale's and AWS' accept the default.</summary>
    public string Region
    {
        get
        {
            var match = RegionPattern.Match(Endpoint.Host);
            return match.Success ? match.Groups["region"].Value : "us-east-1";
        }
    }

    /// <summary>A rehearsal must not replace the backups of a real cluster with the same spec.</summary>
    public string Folder => IsRehearsal ? "rehearsal/" : "";

    public static BucketAddress? Of(ClusterSpec spec, bool isRehearsal)
    {
        var backup = spec.Backup;
        if (backup.Bucket.Length == 0)
            return null;

        var endpoint = backup.Endpoint.Length > 0 ? backup.Endpoint : $"https://sos-{spec.Zone}.exo.io";
        return new(new Uri(endpoint), backup.Bucket, isRehearsal);
    }

    /// <summary>Reads https://SERVER/BUCKET and https://SERVER/BUCKET/rehearsal.</summary>
    public static BucketAddress? Parse(string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var uri))
            return null;

        if (uri is not { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" })
            return null;

        if (uri.Segments is not [_, var name, .. var rest] || rest is not ([] or ["rehearsal"]))
            return null;

        return new(new Uri(uri, "/"), name.TrimEnd('/'), IsRehearsal: rest.Length > 0);
    }

    public override string ToString() => $"{Endpoint}{Name}/{Folder}".TrimEnd('/');
}

internal sealed class BucketException(string message, bool isTransient, Exception? inner = null)
    : MasterplanException(message, isTransient, inner, exitCode: 4)
{
    private protected override Cause UsualCause => new Cause.BucketFails();
}
