using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Api;

/// <summary>Rehearsed nodes, but the download code of a real cloud. A mirror on loopback gets every request for upstream.</summary>
public sealed class BootstrapDownloadsTests
{
    private const string Spec = """{"masters": {"count": 3}, "workers": {"count": 20}}""";
    private static readonly byte[] Binary = Encoding.UTF8.GetBytes("a binary");
    private readonly ConcurrentQueue<string> _downloads = new();
    private readonly TaskCompletionSource _stepHasWaited = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Timeout = 600_000)]
    [Trait("Length", "long")]
    public async Task Bootstrap_of_3_and_20_nodes_fetches_each_binary_once()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using var mirror = builder.Build();
        mirror.Run(AnswerAsync);
        await mirror.StartAsync(Token);
        using var http = new HttpClient(new ToMirror(new(mirror.Urls.Single())));
        var source = new Watched(new UpstreamArtifacts(http), _stepHasWaited);
        await using var server = await TestServer.StartWithCloudAsync(speed: 60, services => services.AddSingleton<IArtifactSource>(source));

        using var answer = await server.SendAsync(HttpMethod.Post, "/workflows/cluster-bootstrap",
            $$"""{"cluster": "demo", "spec": {{Spec}} }""", await server.TokenAsync(AccessRole.Operator));
        var run = (string)JsonNode.Parse(await answer.Content.ReadAsStringAsync(Token))!["run"]!;
        var ended = await server.Services.GetRequiredService<IWorkflowRuntime>().WaitAsync(run, TestContext.Current.CancellationToken);

        ended.SubStatus.ShouldBe(WorkflowSubStatus.Finished);
        var spec = ClusterSpecReader.Read(Spec, "demo");
        _downloads.ShouldBe(NodeArtifacts.Urls(spec, KubernetesVersion.Parse(spec.Kubernetes.Version)), ignoreOrder: true);
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var url = $"https:/{context.Request.Path}";
        var checksum = Path.GetFileName(url).Split('.')[^1] switch
        {
            "sha512" => Convert.ToHexStringLower(SHA512.HashData(Binary)),
            "SHA256SUMS" => Convert.ToHexStringLower(SHA256.HashData(Binary)),
            "DIGESTS" => $"# MD5 HASH\n{new string('0', 32)}",
            _ => null,
        };
        if (checksum is not null)
        {
            await context.Response.WriteAsync(checksum, context.RequestAborted);
            return;
        }

        _downloads.Enqueue(url);
        // As a real one does, the first download outlasts an attempt of the launches that need it.
        await _stepHasWaited.Task.WaitAsync(context.RequestAborted);
        await context.Response.Body.WriteAsync(Binary, context.RequestAborted);
    }

    private sealed class ToMirror(Uri mirror) : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.RequestUri = new(mirror, $"/{request.RequestUri!.Host}{request.RequestUri.AbsolutePath}");
            return base.SendAsync(request, cancellationToken);
        }
    }

    /// <summary>A step asks for the progress when it ends an attempt without the checksum.</summary>
    private sealed class Watched(IArtifactSource source, TaskCompletionSource stepHasWaited) : IArtifactSource
    {
        public string? ProgressOf(string url)
        {
            stepHasWaited.TrySetResult();
            return source.ProgressOf(url);
        }

        public Task<string> Sha512Async(string url, CancellationToken cancellationToken) => source.Sha512Async(url, cancellationToken);

        public Task<bool> IsPublishedAsync(string url, CancellationToken cancellationToken) => source.IsPublishedAsync(url, cancellationToken);

        public Task<string> ImageMd5Async(string url, CancellationToken cancellationToken) => source.ImageMd5Async(url, cancellationToken);
    }
}
