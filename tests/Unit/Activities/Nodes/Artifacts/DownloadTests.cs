using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Masterplan.Activities.Tests.Nodes.Artifacts;

/// <summary>Against a mirror on loopback, which gets every request that is meant for upstream.</summary>
public sealed class DownloadTests : IAsyncLifetime
{
    private const string Flanneld = "https://github.com/flannel-io/flannel/releases/download/v0.28.11/flanneld-amd64";
    private const int Part = 1_000_000;
    private static readonly byte[] Content = [.. Enumerable.Range(0, 3 * Part).Select(index => (byte)(index % 251))];
    private static readonly string Sha512 = Convert.ToHexStringLower(SHA512.HashData(Content));
    private readonly ConcurrentQueue<string> _requests = new();
    private WebApplication _mirror = null!;
    private HttpClient _http = null!;
    private Func<HttpContext, Task> _answer = context => context.Response.Body.WriteAsync(Content).AsTask();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _mirror = builder.Build();
        _mirror.Run(AnswerAsync);
        await _mirror.StartAsync(Token);
        _http = new(new ToMirror(new(_mirror.Urls.Single())));
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _mirror.DisposeAsync();
    }

    [Fact]
    public async Task Launches_of_23_nodes_fetch_each_binary_once()
    {
        await using var host = await TestHost.StartAsync();
        var pins = new ArtifactPins(host.Services.GetRequiredService<IDbContextFactory<ClusterDatabase>>(), new UpstreamArtifacts(_http));
        var (plan, version) = (TestPlans.Plan("workers: {count: 20}"), new KubernetesVersion(1, 36, 5));

        var launches = plan.AllNodes.Select(_ => Task.Run(() => UntilDoneAsync(() => pins.ResolveAsync(plan, version, Token))));
        var pinned = await Task.WhenAll(launches);

        pinned.Length.ShouldBe(23);
        pinned.SelectMany(checksums => checksums.Values).ShouldAllBe(checksum => checksum == Sha512);
        _requests.ShouldBe(NodeArtifacts.Urls(plan.Spec, version).Select(url => $"{new Uri(url).AbsolutePath} "), ignoreOrder: true);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Broken_download_continues_where_it_stopped(bool hasRanges)
    {
        _answer = context =>
        {
            var from = hasRanges ? (int?)context.Request.GetTypedHeaders().Range?.Ranges.Single().From ?? 0 : 0;
            if (from > 0)
                (context.Response.StatusCode, context.Response.Headers.ContentRange) = (206, $"bytes {from}-{(3 * Part) - 1}/{3 * Part}");
            return SendAsync(context, from, until: Math.Min(_requests.Count * Part, Content.Length));
        };
        using var copy = new MemoryStream();

        (await new UpstreamArtifacts(_http).CopyAsync(Flanneld, copy, Token)).ShouldBe(Sha512);

        copy.ToArray().SequenceEqual(Content).ShouldBeTrue();
        _requests.Select(request => request.Split(' ')[1]).ShouldBe(["", "bytes=1000000-", "bytes=2000000-"]);
    }

    [Fact]
    public async Task File_that_changes_between_two_parts_is_not_pinned()
    {
        _answer = context =>
        {
            context.Response.Headers.ETag = $"\"{_requests.Count}\"";
            return SendAsync(context, 0, until: _requests.Count * Part);
        };

        var fault = await Should.ThrowAsync<NodeException>(() => new UpstreamArtifacts(_http).Sha512Async(Flanneld, Token));

        fault.Message.ShouldContain("changed while it was downloaded");
    }

    [Fact]
    public async Task Step_waits_for_a_slow_download_with_its_progress_and_learns_of_its_failure()
    {
        var broken = new TaskCompletionSource();
        _answer = async context =>
        {
            await SendAsync(context, 0, until: Part);
            await broken.Task;
        };
        var (clock, source) = (new FakeTimeProvider(), new UpstreamArtifacts(_http));
        var downloads = new SharedDownloads(source, clock);

        var attempt = downloads.Sha512Async(Flanneld, Token);
        while (source.ProgressOf(Flanneld) != "1 of 3 MB")
            await Task.Yield();
        clock.Advance(TimeSpan.FromSeconds(3));

        (await Should.ThrowAsync<NotYetException>(attempt)).Message.ShouldEndWith("to pin its checksum: 1 of 3 MB");
        broken.SetResult();
        var fault = await Should.ThrowAsync<NodeException>(() => downloads.Sha512Async(Flanneld, Token));
        fault.Message.ShouldContain("stopped after 1 of 3 MB");
        _answer = context => SendAsync(context, 0, until: Content.Length);
        (await downloads.Sha512Async(Flanneld, Token)).ShouldBe(Sha512);
    }

    private static async Task<T> UntilDoneAsync<T>(Func<Task<T>> attempt)
    {
        while (true)
            try
            {
                return await attempt();
            }
            catch (NotYetException)
            {
                // As the step's next attempt does.
            }
    }

    /// <summary>Promises the whole rest. If it sends less, the server closes the connection.</summary>
    private static async Task SendAsync(HttpContext context, int from, int until)
    {
        context.Response.ContentLength = Content.Length - from;
        await context.Response.Body.WriteAsync(Content.AsMemory(from..until));
        await context.Response.Body.FlushAsync();
    }

    private Task AnswerAsync(HttpContext context)
    {
        var path = context.Request.Path.Value!;
        if (path.EndsWith(".sha512", StringComparison.Ordinal))
            return context.Response.WriteAsync(Sha512);
        if (path.EndsWith("SHA256SUMS", StringComparison.Ordinal))
            return context.Response.WriteAsync(Convert.ToHexStringLower(SHA256.HashData(Content)));
        _requests.Enqueue($"{path} {context.Request.Headers.Range}");
        return _answer(context);
    }

    private sealed class ToMirror(Uri mirror) : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.RequestUri = new(mirror, request.RequestUri!.AbsolutePath);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
