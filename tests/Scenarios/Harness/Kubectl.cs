using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Rehearsal.Virtual;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Masterplan.Rehearsals.Harness;

/// <summary>
/// The real kubectl against a cluster on the virtual clock. A proxy on loopback carries its requests, with the kubeconfig's certificates.
/// The clock moves only while the cluster has a request, so the speed of this machine decides nothing.
/// </summary>
internal sealed class Kubectl(VirtualClock clock, VirtualProcess client, string cache) : IAsyncDisposable
{
    private const string DeletedEvent = """{"type":"DELETED",""";

    /// <summary>In the cluster's time. The tests' own timeouts are meant for a real clock.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);
    private static readonly string[] RequestHeaders = ["Accept", "User-Agent"];

    private readonly HashSet<string> _deleted = [];
    private WebApplication? _proxy;
    private HttpClient _cluster = null!;
    private IDisposable? _hold;
    private int _requests;
    private bool _isRunning;
    private string[] _arguments = [];

    public async Task<Ended> RunAsync(string kubeconfig, string[] arguments)
    {
        if (arguments is ["--kubeconfig", var other, .. var rest])
            (kubeconfig, arguments) = (other, rest);
        return arguments switch
        {
            ["config", ..] => await ExecuteAsync(["--kubeconfig", kubeconfig, .. arguments]),
            ["wait", ..] => await WaitAsync(kubeconfig, [.. arguments, "--timeout=0"], ended => ended.ExitCode == 0),
            ["rollout", "status", ..] => await WaitAsync(kubeconfig, [.. arguments, "--watch=false"], IsRolledOut),
            _ => await SendAsync(kubeconfig, arguments),
        };
    }

    public async ValueTask DisposeAsync()
    {
        if (_proxy is null)
            return;
        // Kestrel's disposal would block the only thread until it has stopped.
        await _proxy.StopAsync();
        await _proxy.DisposeAsync();
    }

    private static bool IsRolledOut(Ended ended) => ended.ExitCode == 0 && !ended.Output.StartsWith("Waiting", StringComparison.Ordinal);

    private static bool IsWatch(HttpRequestMessage request) =>
        request.RequestUri!.OriginalString.Contains("watch=true", StringComparison.Ordinal);

    private static string Field(string kubeconfig, string name) => Regex.Match(kubeconfig, $@"\b{name}""?: ""?([^\s"",]+)").Groups[1].Value;

    private static string Pem(string kubeconfig, string name) => Encoding.UTF8.GetString(Convert.FromBase64String(Field(kubeconfig, name)));

    /// <summary>A watch would let the clock run on while kubectl reads an event, so kubectl checks once, and the clock moves between its checks.</summary>
    private async Task<Ended> WaitAsync(string kubeconfig, string[] check, Func<Ended, bool> isMet)
    {
        var began = clock.GetTimestamp();
        for (var pause = FirstPause; ; pause = pause * 2 < LongestPause ? pause * 2 : LongestPause)
        {
            await Task.Delay(pause, clock);
            var ended = await SendAsync(kubeconfig, check);
            if (isMet(ended))
                return ended;
            if (clock.GetElapsedTime(began) > Patience)
                throw new TimeoutException($"The condition did not come true within {Patience}: {ended}");
        }
    }

    private async Task<Ended> SendAsync(string kubeconfig, string[] arguments)
    {
        using (clock.Hold())
            _proxy ??= await StartProxyAsync();
        using var cluster = _cluster = Connect(File.ReadAllText(kubeconfig));
        _arguments = arguments;
        _deleted.Clear();
        return await ExecuteAsync(["--kubeconfig", WriteKubeconfig(_proxy.Urls.Single()), "--cache-dir", cache, .. arguments]);
    }

    private string WriteKubeconfig(string server)
    {
        var path = Path.Combine(Directory.CreateDirectory(cache).FullName, "proxy.kubeconfig");
        File.WriteAllText(path, $$$"""
            apiVersion: v1
            kind: Config
            current-context: proxy
            clusters: [{name: proxy, cluster: {server: "{{{server}}}"}}]
            contexts: [{name: proxy, context: {cluster: proxy}}]
            """);
        return path;
    }

    private async Task<Ended> ExecuteAsync(string[] arguments)
    {
        Update(() => _isRunning = true);
        try
        {
            using var running = new ChildProcess("kubectl", arguments, new Dictionary<string, string?>());
            return await running.EndAsync();
        }
        finally
        {
            Update(() => _isRunning = false);
        }
    }

    private void Update(Action change)
    {
        change();
        _hold?.Dispose();
        _hold = _isRunning && _requests == 0 ? clock.Hold() : null;
    }

    private HttpClient Connect(string kubeconfig)
    {
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(Pem(kubeconfig, "certificate-authority-data"));
        var sockets = new SocketsHttpHandler();
        sockets.SslOptions.ClientCertificates = [X509Certificate2.CreateFromPem(Pem(kubeconfig, "client-certificate-data"), Pem(kubeconfig, "client-key-data"))];
        sockets.SslOptions.RemoteCertificateValidationCallback = (_, presented, _, errors) =>
            !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch) && authorities.Any(authority => CertificateTrust.IsOf(authority, presented!));
        return new(client.Transport(sockets)) { BaseAddress = new(Field(kubeconfig, "server")), Timeout = Timeout.InfiniteTimeSpan };
    }

    private async Task<WebApplication> StartProxyAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var proxy = builder.Build();
        proxy.Run(ForwardAsync);
        await proxy.StartAsync();
        return proxy;
    }

    private async Task ForwardAsync(HttpContext context)
    {
        using var request = await ReadAsync(context);
        // `rollout status` opens a watch although it checks once. It ends at once, or the clock would run on meanwhile.
        // So do the watches that `delete` opens again and again, until it has read the event of the deletion.
        var watched = $"{context.Request.Path} {context.Request.Query["fieldSelector"]}";
        if (IsWatch(request) && (_arguments is not ["delete", ..] || _deleted.Contains(watched)))
        {
            context.Response.ContentType = "application/json";
            return;
        }

        Update(() => _requests++);
        (HttpResponseMessage Head, byte[] Body) answer;
        try
        {
            answer = await client.RunAsync(() => AskAsync(request));
        }
        catch (HttpRequestException unreachable)
        {
            // kubectl would repeat a request on a broken connection for a minute of real time.
            context.Response.StatusCode = StatusCodes.Status502BadGateway;
            await context.Response.WriteAsync(unreachable.Message);
            return;
        }
        finally
        {
            Update(() => _requests--);
        }

        if (IsWatch(request) && Encoding.UTF8.GetString(answer.Body).Contains(DeletedEvent, StringComparison.Ordinal))
            _deleted.Add(watched);
        context.Response.StatusCode = (int)answer.Head.StatusCode;
        foreach (var (name, values) in answer.Head.Headers.NonValidated.Concat(answer.Head.Content.Headers.NonValidated))
            context.Response.Headers[name] = values.ToArray();
        await context.Response.Body.WriteAsync(answer.Body);
    }

    private static async Task<HttpRequestMessage> ReadAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        var request = new HttpRequestMessage(new(context.Request.Method), context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        foreach (var name in RequestHeaders)
            request.Headers.TryAddWithoutValidation(name, context.Request.Headers[name].AsEnumerable());
        if (body.Length == 0)
            return request;
        request.Content = new ByteArrayContent(body.ToArray());
        request.Content.Headers.TryAddWithoutValidation("Content-Type", context.Request.ContentType);
        return request;
    }

    private async Task<(HttpResponseMessage Head, byte[] Body)> AskAsync(HttpRequestMessage request)
    {
        // `drain` sleeps on the real clock until each pod has gone.
        if (_arguments is ["drain", ..] && request.RequestUri!.OriginalString.Contains("/pods/", StringComparison.Ordinal))
            await Task.Delay(FirstPause, clock);
        using var answer = await _cluster.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var body = IsWatch(request) ? UntilDeletedAsync(answer).WaitAsync(Patience, clock) : answer.Content.ReadAsByteArrayAsync();
        return (answer, await body);
    }

    /// <summary>The watch of `delete` ends at this event.</summary>
    private static async Task<byte[]> UntilDeletedAsync(HttpResponseMessage watch)
    {
        using var reader = new StreamReader(await watch.Content.ReadAsStreamAsync());
        var events = new StringBuilder();
        while (await reader.ReadLineAsync() is { } line)
        {
            events.AppendLine(line);
            if (line.StartsWith(DeletedEvent, StringComparison.Ordinal))
                break;
        }

        return Encoding.UTF8.GetBytes(events.ToString());
    }
}
