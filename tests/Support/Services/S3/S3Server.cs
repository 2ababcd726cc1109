using Amazon.Runtime;
using Amazon.S3;
using Masterplan.Tests.Support;

namespace Masterplan.Services;

/// <summary>Debian's OpenStack Swift with its S3 interface, on loopback. It keeps objects in memory, and ends with this process, however that ends.</summary>
public sealed class S3Server : IAsyncDisposable
{
    public const string Key = "test:tester";
    public const string Secret = "for-tests-only";

    // Swift needs extended attributes, which a temporary folder in memory may lack.
    private readonly string _folder = Directory.CreateDirectory($"/var/tmp/s3-{Guid.NewGuid():n}").FullName;
    private readonly int _port = ServerProcess.FreePort();
    private ServerProcess? _process;

    private S3Server()
    {
    }

    public string Address => $"http://127.0.0.1:{_port}";

    public static async Task<S3Server> StartAsync(CancellationToken cancellationToken = default)
    {
        var server = new S3Server();
        try
        {
            server._process = ServerProcess.Start(["/usr/bin/python3", Repository.PathOf("tests/Support/Services/S3/swift-s3.py"), server._folder, $"{server._port}", Key, Secret], "TERM");
            await server._process.UntilAsync(server.IsAnsweringAsync, cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>A new bucket; its name.</summary>
    public async Task<string> CreateBucketAsync(CancellationToken cancellationToken = default)
    {
        var name = $"backups-{Guid.NewGuid():n}";
        using var client = Client();
        await client.PutBucketAsync(name, cancellationToken);
        return name;
    }

    public async Task KeepVersionsAsync(string bucket, CancellationToken cancellationToken)
    {
        using var client = Client();
        await client.PutBucketVersioningAsync(
            new() { BucketName = bucket, VersioningConfig = new() { Status = VersionStatus.Enabled } }, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is { } process)
            await process.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private AmazonS3Client Client() => new(
        new BasicAWSCredentials(Key, Secret),
        new AmazonS3Config { ServiceURL = Address, ForcePathStyle = true, AuthenticationRegion = "us-east-1" });

    private async Task<bool> IsAnsweringAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var http = new HttpClient();
            using var response = await http.GetAsync(new Uri(Address), cancellationToken);
            return true;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
