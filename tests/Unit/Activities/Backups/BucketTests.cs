using System.Net;
using System.Net.Sockets;
using System.Text;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Services;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Activities.Tests.Backups;

public sealed class BucketTests
{
    private static readonly BucketKey Key = new("key", "secret");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_silent_bucket_fails_after_a_minute()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var clock = new FakeTimeProvider();
        using var bucket = new Bucket(new(new($"http://{listener.LocalEndpoint}"), "backups"), Key) { Clock = clock };
        var listing = bucket.ListAsync("", Token);
        using var connection = await listener.AcceptTcpClientAsync(Token);
        clock.Advance(TimeSpan.FromMinutes(1));
        var fault = await Should.ThrowAsync<BucketException>(listing);
        fault.Message.ShouldContain("did not answer within 60 s");
        (fault.ExitCode, fault.IsTransient).ShouldBe((4, true));
    }

    [Fact]
    public async Task An_upload_has_a_checksum_and_a_refusal_quotes_the_server()
    {
        const string Refusal = "<Error><Code>InvalidRequest</Code><Message>The object is locked.</Message></Error>";
        var address = $"http://127.0.0.1:{ServerProcess.FreePort()}/";
        using var listener = new HttpListener { Prefixes = { address } };
        listener.Start();
        using var bucket = new Bucket(new(new(address), "backups"), Key);

        var writing = bucket.WriteAsync("name", "abc"u8.ToArray(), Token);
        var context = await listener.GetContextAsync().WaitAsync(Token);
        var checksum = context.Request.Headers["Content-MD5"];
        (context.Response.StatusCode, context.Response.ContentType) = (400, "application/xml");
        context.Response.Close(Encoding.UTF8.GetBytes(Refusal), willBlock: true);

        checksum.ShouldBe("kAFQmDzST7DWlj99KOF/cg==");
        (await Should.ThrowAsync<BucketException>(writing)).Message.ShouldEndWith("400 (InvalidRequest): The object is locked.");
    }

    [Theory]
    [InlineData("PUT", 200, "text/html", "<html><body>Sign in</body></html>")]
    [InlineData("GET", 200, "text/html", "<!DOCTYPE html><p>Sign in<br>")]
    [InlineData("GET", 404, "text/html", "<!DOCTYPE html><p>Not found<br>")]
    [InlineData("GET", 200, "text/plain", "<html><body>Sign in</body></html>")]
    [InlineData("GET", 200, "application/json", "{}")]
    public async Task An_answer_in_another_protocol_is_named(string method, int status, string type, string content)
    {
        var address = $"http://127.0.0.1:{ServerProcess.FreePort()}/";
        using var listener = new HttpListener { Prefixes = { address } };
        listener.Start();
        using var bucket = new Bucket(new(new(address), "backups"), Key);
        var asking = method == "PUT" ? bucket.WriteAsync("name", [1], Token) : bucket.ListAsync("", Token);
        var response = (await listener.GetContextAsync().WaitAsync(Token)).Response;
        (response.StatusCode, response.ContentType) = (status, type);
        response.Close(Encoding.UTF8.GetBytes(content), willBlock: true);
        (await Should.ThrowAsync<BucketException>(asking)).Message.ShouldContain("the S3 protocol");
    }
}
